// Type-checks filter expressions and evaluates them for one object. See filter.hpp.
#include "engine/state/query/filter.hpp"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>
#include <re2/re2.h>

#include <algorithm>
#include <list>

#include "engine/base/text.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/field_plan.hpp"
#include "engine/schema/value.pb.h"
#include "engine/state/query/filter_literals.hpp"
#include "engine/state/query/filter_reader.hpp"

namespace drover::state {
namespace {

namespace pb = google::protobuf;
using schema::JsonValue;
using Kind = Filter::Expression::Kind;

// The kind of value that a part of a selector leads to.
struct Shape {
    const pb::Descriptor* object{};   // set for an object
    const schema::FieldPlan* list{};  // set for a list
    const schema::FieldPlan* map{};   // set for a map
    bool open{};                      // a free-form value from the user
    const schema::FieldPlan* scalar{};
    bool is_member{};  // a member of an object, which unlike a map key cannot be missing
};

Shape shape_of_one(const schema::FieldPlan& plan) {
    const pb::Descriptor* const type = plan.field->message_type();
    if (type == nullptr) return {.scalar = &plan};
    if (type == schema::Value::descriptor() || type == schema::ObjectValue::descriptor())
        return {.open = true};
    return {.object = type};
}

Shape shape_of(const schema::FieldPlan& plan) {
    if (plan.map_key != nullptr) return {.map = &plan};
    return plan.field->is_repeated() ? Shape{.list = &plan} : shape_of_one(plan);
}

Shape value_shape(const schema::FieldPlan& map) {
    const pb::Descriptor& row = *map.field->message_type();
    if (map.map_value == nullptr) return {.object = &row};
    for (const schema::FieldPlan& plan : schema::plan_of(row).fields) {
        if (plan.field == map.map_value) return shape_of(plan);
    }
    return {.open = true};
}

bool is_list_index(const std::string& text) {
    return !text.empty() && text.size() < 10 &&
           std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
}

// A linked list of the variables bound by `any` and `all`, innermost first.
struct NamedShape {
    const std::string& name;
    Shape shape;
    const NamedShape* outer;
};

[[noreturn]] void refuse(const std::string& what) {
    throw fail(Errc::invalid_argument, "the filter cannot be read: " + what);
}

Shape descend(const Shape& from, const std::string& part, const std::string& before) {
    if (from.open) return from;
    if (from.map != nullptr) return value_shape(*from.map);
    if (from.list != nullptr) {
        if (is_list_index(part)) return shape_of_one(*from.list);
        refuse("\"" + part + "\" cannot follow " + before +
               ", which is a list: name a place in it, as in " + before + ".0, or write any " +
               before + " as one { one." + part + " == … }");
    }
    if (from.object == nullptr) refuse("\"" + part + "\" cannot follow " + before);
    const schema::FieldPlan* const known = schema::plan_of(*from.object).find(part);
    const bool is_exact = before.empty() || (known != nullptr && known->json_name == part);
    if (known == nullptr || known->hidden || !is_exact) {
        refuse("\"" + part + "\" is no member of " + from.object->name() +
               "; names are those of its JSON");
    }
    Shape shape = shape_of(*known);
    shape.is_member = true;
    return shape;
}

Shape shape_at(const std::vector<std::string>& selector, const pb::Descriptor& type,
               const NamedShape* names) {
    while (names != nullptr && names->name != selector.front()) names = names->outer;
    Shape shape = names != nullptr ? names->shape : descend({.object = &type}, selector[0], "");
    for (std::size_t i = 1; i < selector.size(); ++i)
        shape = descend(shape, selector[i], selector[i - 1]);
    return shape;
}

bool can_be_nil(const Shape& shape) {
    if (shape.scalar == nullptr || !shape.is_member) return true;
    const schema::FieldPlan& plan = *shape.scalar;
    return plan.field->has_presence() || plan.omit_empty ||
           (plan.field->type() == pb::FieldDescriptor::TYPE_BYTES && !plan.uuid);
}

// Returns null if `text` is a valid literal for the field, and otherwise describes a valid one.
const char* expected_literal(const schema::FieldPlan& plan, const std::string& text) {
    using Field = pb::FieldDescriptor;
    if (text.empty() || plan.rfc3339) return nullptr;
    switch (plan.field->cpp_type()) {
        case Field::CPPTYPE_BOOL:
            return filter_boolean(text).has_value() ? nullptr : "true or false";
        case Field::CPPTYPE_INT32:
        case Field::CPPTYPE_INT64:
        case Field::CPPTYPE_UINT32:
        case Field::CPPTYPE_UINT64:
            return filter_integer(text) ? nullptr : "a whole number (a time in nanoseconds)";
        case Field::CPPTYPE_FLOAT:
        case Field::CPPTYPE_DOUBLE:
            return filter_real(text) ? nullptr : "a number";
        default:
            return nullptr;
    }
}

// Rejects a comparison that no value of this shape can satisfy.
void check_comparison(const Filter::Expression& expression, const Shape& shape) {
    if (expression.kind == Kind::nil && !can_be_nil(shape))
        refuse(expression.selector.back() + " is never nil; use is empty, or ==");
    if (expression.kind != Kind::equals || shape.scalar == nullptr) return;
    if (const char* const expected = expected_literal(*shape.scalar, expression.value)) {
        refuse(expression.selector.back() + " cannot be \"" + clean_text(expression.value, 64) +
               "\"; compare it with " + expected);
    }
}

// Rejects selectors that do not exist in the type.
void check(const Filter::Expression& expression, const pb::Descriptor& type,
           const NamedShape* names) {
    Shape shape;
    if (!expression.selector.empty()) shape = shape_at(expression.selector, type, names);
    check_comparison(expression, shape);
    if (expression.kind != Kind::some && expression.kind != Kind::every) {
        for (const ExpressionPtr& part : expression.parts) check(*part, type, names);
        return;
    }
    if (shape.list == nullptr && shape.map == nullptr && !shape.open)
        refuse("any and all are for lists and maps, and " + expression.selector.back() +
               " is none");
    Shape value = shape.open              ? shape
                  : shape.list != nullptr ? shape_of_one(*shape.list)
                  : expression.names_one  ? Shape{}
                                          : value_shape(*shape.map);
    const NamedShape key{expression.key_name, {}, names};
    const NamedShape both{expression.value_name, value, &key};
    check(*expression.parts.front(), type, &both);
}

std::uint64_t values_in(const JsonValue& value) {
    std::uint64_t count = 1;
    if (const auto* items = value.array()) {
        for (const JsonValue& item : *items) count += values_in(item);
    } else if (const auto* members = value.object()) {
        for (const auto& member : *members) count += values_in(member.second);
    }
    return count;
}

bool is_empty(const JsonValue& value) {
    return value.is_null() || (value.text() != nullptr && value.text()->empty()) ||
           (value.array() != nullptr && value.array()->empty()) ||
           (value.object() != nullptr && value.object()->empty());
}

struct NamedValue {
    const std::string& name;
    const JsonValue& value;
    const NamedValue* outer;
};

// Evaluates expressions for one object. The results are meaningless once the budget is exhausted.
class Evaluator {
public:
    // Exactly one of `message` and `json` must be non-null.
    Evaluator(const pb::Message* message, const JsonValue* json, QueryBudget& budget)
        : message_{message}, json_{json}, budget_{budget} {}

    bool holds(const Filter::Expression& expression, const NamedValue* names) {
        if (!budget_.spend(1)) return false;
        const auto part_holds = [&](const ExpressionPtr& part) { return holds(*part, names); };
        const auto& parts = expression.parts;
        if (expression.kind == Kind::any_of) return std::ranges::any_of(parts, part_holds);
        if (expression.kind == Kind::all_of) return std::ranges::all_of(parts, part_holds);
        if (expression.kind == Kind::negation) return !part_holds(parts.front());
        const JsonValue* value = start_of(expression.selector.front(), names);
        for (std::size_t i = 1; i < expression.selector.size() && value != nullptr; ++i)
            value = part_of(*value, expression.selector[i]);
        // A missing map key equals nothing, not even "". Only a missing JWT claim counts as empty.
        if (value == nullptr && message_ != nullptr && expression.kind == Kind::equals)
            return false;
        const JsonValue nothing;
        if (value == nullptr) value = &nothing;
        if (expression.kind == Kind::some || expression.kind == Kind::every)
            return holds_within(expression, *value, names);
        if (expression.kind == Kind::equals) return equals(*value, expression.value);
        if (expression.kind == Kind::contains) return contains(*value, expression.value);
        if (expression.kind == Kind::empty) return is_empty(*value);
        if (expression.kind == Kind::nil) return value->is_null();
        return value->text() != nullptr && matches(*value->text(), *expression.pattern);
    }

private:
    const JsonValue* start_of(const std::string& name, const NamedValue* names) {
        for (; names != nullptr; names = names->outer) {
            budget_.spend(1 + name.size() / 256);
            if (names->name == name) return &names->value;
        }
        if (json_ != nullptr) return part_of(*json_, name);
        const schema::FieldPlan* const plan =
            schema::plan_of(*message_->GetDescriptor()).find(name);
        for (const auto& [known, value] : members_) {
            if (known == plan) return &value;
        }
        // Secret fields are converted to blanks, so a filter cannot guess them character by
        // character.
        const JsonValue& value =
            members_.emplace_back(plan, schema::to_json_member(*message_, name)).second;
        budget_.count(4 * values_in(value));
        return &value;
    }

    const JsonValue* part_of(const JsonValue& value, const std::string& part) {
        if (const auto* items = value.array()) {
            budget_.spend(1);
            const std::size_t index = is_list_index(part) ? std::stoul(part) : items->size();
            return index < items->size() ? &(*items)[index] : nullptr;
        }
        if (value.object() == nullptr) return nullptr;
        budget_.spend(1 + value.object()->size() * (16 + part.size() / 8) / 128);
        return value.find(part);
    }

    // Evaluates `any` or `all` over the elements of `value`.
    bool holds_within(const Filter::Expression& expression, const JsonValue& value,
                      const NamedValue* names) {
        const bool wanted = expression.kind == Kind::some;
        const auto decides = [&](const JsonValue& key, const JsonValue& one) {
            const NamedValue index{expression.key_name, key, names};
            const NamedValue both{expression.value_name, one, &index};
            return holds(*expression.parts.front(), &both) == wanted || budget_.is_over();
        };
        if (const auto* items = value.array()) {
            for (std::size_t i = 0; i < items->size(); ++i) {
                if (decides(JsonValue{std::uint64_t{i}}, (*items)[i])) return wanted;
            }
        } else if (const auto* members = value.object()) {
            for (const auto& [name, one] : *members) {
                budget_.spend(1 + name.size() / 256);
                const JsonValue key{name};
                if (decides(key, expression.names_one ? key : one)) return wanted;
            }
        }
        return !wanted;
    }

    bool equals(const JsonValue& value, const std::string& text) {
        if (!budget_.spend(1 + text.size() / 256)) return false;
        if (value.is_null()) return text.empty();
        if (const std::string* own = value.text()) return *own == text;
        if (const bool* own = value.boolean()) return filter_boolean(text) == *own;
        const std::string printed = print_json(value);
        budget_.spend(1 + printed.size() / 8);
        if (value.integer() != nullptr || value.large() != nullptr)
            return filter_integer(text) == printed;
        if (const double* own = value.real()) return filter_real(text) == *own;
        return printed == text;
    }

    bool contains(const JsonValue& value, const std::string& text) {
        if (const std::string* own = value.text()) {
            return budget_.spend_on_search(own->size(), text.size()) && own->contains(text);
        }
        if (const auto* items = value.array()) {
            return std::ranges::any_of(*items,
                                       [&](const auto& item) { return equals(item, text); });
        }
        return part_of(value, text) != nullptr;
    }

    // The charge assumes RE2's worst case, in which every instruction runs for every byte.
    bool matches(const std::string& text, const re2::RE2& pattern) {
        const auto instructions = static_cast<std::uint64_t>(pattern.ProgramSize());
        return budget_.spend(4 + text.size() * instructions / 16) &&
               re2::RE2::PartialMatch(text, pattern);
    }

    const pb::Message* message_;
    const JsonValue* json_;
    QueryBudget& budget_;
    // Caches each member's JSON form. Running loops hold references to the values.
    std::list<std::pair<const schema::FieldPlan*, JsonValue>> members_;
};

}  // namespace

Result<Filter> Filter::parse(std::string_view text, const google::protobuf::Descriptor& type,
                             QueryBudget& budget) {
    auto root = read_filter(text, budget);
    if (!root) return tl::unexpected{root.error()};
    try {
        check(**root, type, nullptr);
    } catch (const tl::unexpected<Error>& refused) {
        return refused;
    }
    return Filter{std::move(*root), budget};
}

bool Filter::matches(const google::protobuf::Message& object) const {
    return Evaluator{&object, nullptr, *budget_}.holds(*root_, nullptr) && !budget_->is_over();
}

Result<bool> holds_for_json(const Filter::Expression& expression, const JsonValue& object) {
    QueryBudget budget;
    const bool holds = Evaluator{nullptr, &object, budget}.holds(expression, nullptr);
    if (budget.is_over()) return tl::unexpected{budget.error()};
    return holds;
}

}  // namespace drover::state
