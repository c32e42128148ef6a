// The evaluator: runs a template's syntax tree, and implements render() of go_template.hpp.
#include <algorithm>
#include <span>
#include <utility>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/parts.hpp"
#include "agent/go_template/shared.hpp"
#include "agent/go_template/values.hpp"
#include "engine/base/text.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

constexpr std::size_t output_bytes_max = 64UL << 20U, message_bytes_max = 2048;
constexpr std::size_t variables_max = 100'000;
constexpr int call_depth_max = 500;

const JsonValue& null_value() {
    static const JsonValue nothing;
    return nothing;
}

// Returns the value without fields. The value is copied only if it has fields to drop.
Shared without_fields(Shared value, bool for_printing) {
    if (!holds_fields(*value)) return value;
    JsonValue copy = *value;
    drop_fields(copy, for_printing);
    return Shared{std::move(copy)};
}

enum class Flow : std::uint8_t { on, leave, next };

class Run {
public:
    Run(const Template& whole, const Shared& data, const Functions& functions,
        const Options& options)
        : template_{&whole}, functions_{&functions}, options_{&options}, variables_{{"$", data}} {}

    Flow nodes(const std::vector<Node>& nodes, const Shared& dot) {
        if (++depth_ > call_depth_max)
            refuse("templates are nested too deeply: the limit is 500 levels");
        const std::size_t known = variables_.size();
        Flow flow = Flow::on;
        for (auto node = nodes.begin(); node != nodes.end() && flow == Flow::on; ++node) {
            flow = one(*node, dot);
        }
        forget_variables(known);
        --depth_;
        return flow;
    }
    [[nodiscard]] std::string take() { return std::move(out_); }

private:
    using Kind = Node::Kind;

    Flow one(const Node& node, const Shared& dot) {
        spend_steps();
        if (node.kind == Kind::text) return write(node.text);
        if (node.kind == Kind::leave) return Flow::leave;
        if (node.kind == Kind::next) return Flow::next;
        Shared value = value_of(node, dot);
        switch (node.kind) {
            case Kind::show:
                return show(std::move(value), *node.expression);
            case Kind::declare:
                declare(node.name, std::move(value));
                return Flow::on;
            case Kind::assign:
                variable(node.name, node.text) = std::move(value);
                return Flow::on;
            case Kind::include:
                return include(node, value);
            case Kind::range:
                return range(node, value, dot);
            default:
                return branch(node, value, dot);
        }
    }

    Flow write(std::string_view text) {
        if (out_.size() + text.size() > output_bytes_max)
            refuse("the text becomes longer than 64 MiB");
        out_ += text;
        return Flow::on;
    }

    Flow show(Shared value, const Expression& from) {
        spend_reading(size_of(*value));
        value = without_fields(std::move(value), true);
        if (value->is_null()) return write(options_->style.nothing);
        if (value->text() != nullptr) return write(*value->text());
        return write(shown(*value, options_->style, last_name(from)));
    }

    Flow branch(const Node& node, const Shared& value, const Shared& dot) {
        const std::size_t known = variables_.size();
        set(node, node.name, value);
        const Shared& inner = node.kind == Kind::branch_with ? value : dot;
        const Flow flow = is_true(*value) ? nodes(node.body, inner) : nodes(node.otherwise, dot);
        forget_variables(known);
        return flow;
    }

    // Executes a named template, which sees its argument but not the caller's variables.
    Flow include(const Node& node, const Shared& value) {
        spend_reading({0, node.name.size()}, 8);
        const auto found = template_->defined.find(node.name);
        if (found == template_->defined.end())
            refuse(node.text + ": no template of that name is defined");
        const std::size_t hidden = std::exchange(first_visible_, variables_.size());
        declare("$", value);
        (void)nodes(found->second, value);
        variables_.pop_back();
        first_visible_ = hidden;
        return Flow::on;
    }

    Shared value_of(const Node& node, const Shared& dot) {
        if (!node.expression) return Shared::borrowed(null_value());
        try {
            return evaluate(*node.expression, dot);
        } catch (Problem& problem) {
            if (problem.message.starts_with(node.text)) throw;
            refuse(node.text + ": " + problem.message);
        }
    }

    // Iterates over a list, a map, or the integers from 0 to below a given integer.
    Flow range(const Node& node, const Shared& whole, const Shared& dot) {
        const JsonValue& over = content_of(*whole);
        const auto* const count = over.integer();
        if (over.array() == nullptr && over.object() == nullptr && count == nullptr &&
            !over.is_null())
            refuse(node.text + ": range needs a list, a map or a whole number, not " + over.kind());
        if (count != nullptr && !node.key.empty())
            refuse(node.text + ": a range over a number sets one variable");
        if (!is_true(over) || (count != nullptr && *count < 0)) {
            const std::size_t known = variables_.size();
            if (!node.assigns) set(node, node.name, whole);
            const Flow flow = nodes(node.otherwise, dot);
            forget_variables(known);
            return flow;
        }
        if (count != nullptr) {
            for (std::int64_t i = 0, end = *count; i < end && round(node, {}, Shared{i});) ++i;
        } else if (over.array() != nullptr) {
            // The span stays valid if a map change moves the list, because the elements are on the
            // heap.
            std::int64_t i = 0;
            for (const JsonValue& one : std::span{*over.array()}) {
                if (!round(node, i++, {whole, one, 1})) break;
            }
        } else {
            range_over_map(node, whole);
        }
        return Flow::on;
    }

    void range_over_map(const Node& node, const Shared& whole) {
        const bool has_numbers = field_of(*whole, number_keys_field) != nullptr;
        const auto key_of = [&](const std::string& key) -> JsonValue {
            if (node.key.empty()) return {};
            spend_memory(key.size());  // a variable may keep this copy of the key
            return has_numbers ? JsonValue{parse_whole(key, 10).value_or(0)} : JsonValue{key};
        };
        const JsonValue::Object& members = *content_of(*whole).object();
        if (!template_->changes_maps) {
            for (const auto& [key, value] : members) {
                if (!round(node, key_of(key), {whole, value, 1})) break;
            }
            return;
        }
        // The loop body may modify the map, so iterate over a snapshot of its current entries.
        std::vector<std::pair<JsonValue, Shared>> rounds;
        spend_memory(members.size() * sizeof rounds[0]);
        rounds.reserve(members.size());
        for (const auto& [key, value] : members)
            rounds.emplace_back(key_of(key), Shared{whole, value, 1});
        for (auto& [key, value] : rounds) {
            if (!round(node, std::move(key), value)) break;
        }
    }

    // Runs one iteration of a range. Returns false after {{break}}.
    bool round(const Node& node, JsonValue key, const Shared& element) {
        spend_steps();
        const std::size_t known = variables_.size();
        if (!node.key.empty()) set(node, node.key, Shared{std::move(key)});
        set(node, node.name, element);
        const Flow flow = nodes(node.body, element);
        forget_variables(known);
        return flow != Flow::leave;
    }

    void forget_variables(std::size_t keep) {
        while (variables_.size() > keep) variables_.pop_back();
    }

    void set(const Node& node, const std::string& name, Shared value) {
        if (name.empty()) return;
        if (node.assigns)
            variable(name, node.text) = std::move(value);
        else
            declare(name, std::move(value));
    }

    void declare(std::string_view name, Shared value) {
        if (variables_.size() >= variables_max)
            refuse("more than 100,000 variables exist at once; assign with = instead of :=");
        variables_.emplace_back(name, std::move(value));
    }

    Shared& variable(const std::string& name, const std::string& place) {
        for (std::size_t i = variables_.size(); i-- > first_visible_;) {
            if (variables_[i].first != name) continue;
            spend_reading({1, name.size()}, variables_.size() - i);
            return variables_[i].second;
        }
        refuse((place.empty() ? "" : place + ": ") + name + " was never set");
    }

    Shared evaluate(const Expression& expression, const Shared& dot) {
        spend_steps(1 + expression.fields.size());
        Shared value = start_of(expression, dot);
        for (const std::string& field : expression.fields) {
            if (const Function* const method = method_of(*value, field))
                value = run(field, *method, {value}, 1, false);
            else
                value = Shared{value, member(*value, field), 1};
        }
        return value;
    }

    Shared start_of(const Expression& expression, const Shared& dot) {
        switch (expression.kind) {
            case Expression::Kind::dot:
                return dot;
            case Expression::Kind::literal:
                return Shared::borrowed(expression.literal);
            case Expression::Kind::variable:
                return variable(expression.name, "");
            case Expression::Kind::group:
                return evaluate(expression.arguments[0], dot);
            case Expression::Kind::declare:
            case Expression::Kind::assign:
                return set_in_group(expression, dot);
            case Expression::Kind::call:
            case Expression::Kind::method:
                break;
        }
        return call(expression, dot);
    }

    Shared set_in_group(const Expression& expression, const Shared& dot) {
        Shared value = evaluate(expression.arguments[0], dot);
        if (expression.kind == Expression::Kind::assign)
            variable(expression.name, "") = value;
        else
            declare(expression.name, value);
        return value;
    }

    [[nodiscard]] const Function* method_of(const JsonValue& value, const std::string& name) const {
        const JsonValue* const type = field_of(value, type_field);
        if (type == nullptr || type->text() == nullptr) return nullptr;
        spend_reading({8, type->text()->size() + name.size()});
        const auto found = functions_->find(*type->text() + '.' + name);
        const bool is_usable = found != functions_->end() && found->second.refusal.empty();
        return is_usable ? &found->second : nullptr;
    }

    Shared call(const Expression& expression, const Shared& dot) {
        if (expression.name == "and" || expression.name == "or")
            return first_that_decides(expression, dot);
        std::vector<Shared> values;
        values.reserve(expression.arguments.size());
        for (const auto& one : expression.arguments) values.push_back(evaluate(one, dot));
        if (expression.kind == Expression::Kind::method) {
            const Function* const method = method_of(*values[0], expression.name);
            if (method == nullptr)
                refuse(content_of(*values[0]).kind() + (" has no method ." + expression.name));
            return run(expression.name, *method, std::move(values), 1, false);
        }
        const bool is_written = std::ranges::all_of(expression.arguments, [](const auto& one) {
            return one.kind == Expression::Kind::literal;
        });
        return run(expression.name, *expression.function, std::move(values), 0, is_written);
    }

    // Checks the number of arguments. `implied` is 1 for a method's receiver, which the error
    // message does not count.
    static void check_count(const std::string& name, const Function& function, std::size_t count,
                            std::size_t implied) {
        if (count >= function.least && count <= function.most) return;
        const bool few = count < function.least;
        const std::size_t bound = (few ? function.least : function.most) - implied;
        refuse(name + ": takes " + (few ? "at least " : "at most ") + std::to_string(bound) +
               (bound == 1 ? " argument" : " arguments") + ", and has " +
               std::to_string(count - implied));
    }

    // Charges for the arguments and drops their fields if needed. Their total size is limited,
    // because a template can pass the same large value any number of times.
    static void prepare(const Function& function, std::vector<Shared>& values) {
        const bool keeps_fields = function.takes == Function::Takes::fields;
        if (function.is_shallow) {
            if (keeps_fields) return;
            for (Shared& one : values) one = Shared{one, content_of(*one), 0};
            return;
        }
        Size all;
        for (Shared& one : values) {
            const Size size = size_of(*one);
            spend_reading(size);
            all += size;
            // The check is lenient, because the CLI's input data may exceed the size limit for
            // values that a template creates.
            if (values.size() > 2) check_size({all.values / 2, all.bytes / 2});
            if (!keeps_fields)
                one = without_fields(std::move(one), function.takes == Function::Takes::printed);
        }
    }

    static Shared result_of(const Function& function, const std::vector<Shared>& values) {
        Arguments::Pointers pointers;
        pointers.reserve(values.size());
        for (const Shared& one : values) pointers.push_back(&*one);
        const Arguments arguments{std::move(pointers)};
        if (function.pick == nullptr) {
            Shared made{function.run(arguments)};
            spend_memory_for(*made);
            return made;
        }
        // Limit the depth here, because repeated map changes could otherwise nest maps without any
        // size check on the whole value.
        constexpr std::size_t changed_depth_max = 128;
        if (changes_map(function) && values.front().depth() > changed_depth_max)
            refuse_at_limit("a value is nested more than 128 levels deep");
        const JsonValue& picked = function.pick(arguments);
        for (const Shared& one : values) {
            if (&*one == &picked) return one;
        }
        if (values.empty()) return Shared::borrowed(picked);
        return {values.front(), picked, std::max<std::size_t>(values.size() - 1, 1)};
    }

    // Calls a function. `all_literals` is true if all arguments are literals, which an error
    // message can safely quote.
    Shared run(const std::string& name, const Function& function, std::vector<Shared> values,
               std::size_t implied, bool is_written) const {
        check_count(name, function, values.size(), implied);
        prepare(function, values);
        try {
            return result_of(function, values);
        } catch (const Problem& problem) {
            if (is_written || problem.is_limit || !options_->has_read_secrets ||
                !options_->has_read_secrets())
                refuse(name + ": " + problem.message);
            refuse(name + ": it cannot use its arguments, which may be secrets");
        }
    }

    // Implements `and` and `or` with short-circuiting, because later arguments may refer to missing
    // fields.
    Shared first_that_decides(const Expression& expression, const Shared& dot) {
        Shared value = dot;
        check_count(expression.name, *expression.function, expression.arguments.size(), 0);
        for (const auto& one : expression.arguments) {
            value = evaluate(one, dot);
            if (is_true(*value) == (expression.name == "or")) break;
        }
        return value;
    }

    // Returns the name of the expression's last field access, or an empty string if it has none.
    static std::string_view last_name(const Expression& expression) {
        if (!expression.fields.empty()) return expression.fields.back();
        const bool is_group = expression.kind == Expression::Kind::group;
        return is_group ? last_name(expression.arguments[0]) : std::string_view{};
    }

    [[nodiscard]] const JsonValue& member(const JsonValue& whole, const std::string& field) const {
        const JsonValue& nothing = null_value();
        if (const JsonValue* const found = field_of(whole, field)) return *found;
        const JsonValue& of = content_of(whole);
        // A variable's item loses its fields when it passes through a function, so .Value and
        // .String of a plain string return the string.
        if (of.text() != nullptr && (field == "Value" || field == "String")) return of;
        const bool lenient = options_->missing == Options::Missing::null;
        if (lenient && of.is_null()) return nothing;
        if (of.object() == nullptr) refuse("." + field + " cannot be found in " + of.kind());
        if (const JsonValue* const found = member_named(of, field)) return *found;
        if (lenient) {
            const JsonValue* const instead = field_of(whole, missing_field);
            return instead != nullptr ? *instead : nothing;
        }
        if (options_->missing == Options::Missing::refused_short) refuse("there is no ." + field);
        std::string known;
        for (const auto& [name, value] : *of.object()) known += " ." + name;
        refuse("there is no ." + field + "; there is" + (known.empty() ? " nothing" : known));
    }

    const Template* template_;
    const Functions* functions_;
    const Options* options_;
    std::vector<std::pair<std::string_view, Shared>> variables_;
    std::size_t first_visible_ = 0;  // earlier variables belong to the calling templates
    std::string out_;
    int depth_ = 0;
};

}  // namespace

Result<std::string> render(std::string_view text, const schema::JsonValue& data,
                           const Functions& functions, const Options& options) {
    Errc code = Errc::unsupported;
    const Budget budget{options.is_cancelled};
    try {
        const Template whole = read(text, functions, options.left, options.right);
        code = Errc::invalid_argument;
        const Shared dot = whole.changes_maps ? Shared{data} : Shared::borrowed(data);
        Run run{whole, dot, functions, options};
        (void)run.nodes(whole.nodes, dot);
        return run.take();
    } catch (const Problem& problem) {
        return fail(code, clean_text(problem.message, message_bytes_max));
    }
}

}  // namespace drover::agent::go_template
