// Runs the parts of a template. See go_template.hpp.
#include <algorithm>
#include <memory>
#include <utility>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/parts.hpp"
#include "agent/go_template/values.hpp"
#include "engine/base/text.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

// Values never change, so variables, arguments and parts of values share them. What outlives the
// run, as its data and constants do, has no owner.
using Shared = std::shared_ptr<const JsonValue>;

constexpr std::size_t output_bytes_max = 64UL << 20U, message_bytes_max = 2048;
constexpr std::size_t variables_max = 100'000;
constexpr int depth_max = 500;

Shared borrowed(const JsonValue& value) { return {Shared{}, &value}; }

const JsonValue& null_value() {
    static const JsonValue nothing;
    return nothing;
}

// A copy only where there are fields to drop.
Shared without_fields(Shared value, bool for_printing) {
    if (!holds_fields(*value)) return value;
    auto copy = std::make_shared<JsonValue>(*value);
    drop_fields(*copy, for_printing);
    return copy;
}

enum class Flow : std::uint8_t { on, leave, next };

class Run {
public:
    Run(const Template& whole, const JsonValue& data, const Options& options)
        : template_{&whole}, options_{&options}, variables_{{"$", borrowed(data)}} {}

    Flow nodes(const std::vector<Node>& nodes, const Shared& dot) {
        if (++depth_ > depth_max)
            refuse("templates are too deep within each other: the limit is 500 levels");
        const std::size_t known = variables_.size();
        Flow flow = Flow::on;
        for (auto node = nodes.begin(); node != nodes.end() && flow == Flow::on; ++node) {
            flow = one(*node, dot);
        }
        variables_.resize(known);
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
        const Flow flow =
            is_true(content_of(*value)) ? nodes(node.body, inner) : nodes(node.otherwise, dot);
        variables_.resize(known);
        return flow;
    }

    // Another template sees what it is given, and no variable.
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
        if (!node.expression) return borrowed(null_value());
        try {
            return evaluate(*node.expression, dot);
        } catch (Problem& problem) {
            if (problem.message.starts_with(node.text)) throw;
            refuse(node.text + ": " + problem.message);
        }
    }

    // Over the elements of a list, or over the members of an object, which have a key each.
    Flow range(const Node& node, const Shared& whole, const Shared& dot) {
        const JsonValue& over = content_of(*whole);
        const auto* const list = over.array();
        const auto* const members = over.object();
        if (list == nullptr && members == nullptr && !over.is_null())
            refuse(node.text + ": no field can be read from " + over.kind());
        if (!is_true(over)) return nodes(node.otherwise, dot);
        const std::size_t count = list != nullptr ? list->size() : members->size();
        for (std::size_t i = 0; i < count; ++i) {
            spend_steps();
            const std::size_t known = variables_.size();
            const Shared element{whole, list != nullptr ? &(*list)[i] : &(*members)[i].second};
            if (!node.key.empty()) {
                // Unlike a number, a copy of a key may be large, and a variable may keep it.
                if (list == nullptr) spend_memory((*members)[i].first.size());
                set(node, node.key,
                    list != nullptr ? std::make_shared<JsonValue>(static_cast<std::int64_t>(i))
                                    : std::make_shared<JsonValue>((*members)[i].first));
            }
            set(node, node.name, element);
            const Flow flow = nodes(node.body, element);
            variables_.resize(known);
            if (flow == Flow::leave) break;
        }
        return Flow::on;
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
        Shared start = start_of(expression, dot);
        if (expression.fields.empty()) return start;
        const JsonValue* value = start.get();
        for (const std::string& field : expression.fields) value = &member(*value, field);
        return {start, value};
    }

    Shared start_of(const Expression& expression, const Shared& dot) {
        switch (expression.kind) {
            case Expression::Kind::dot:
                return dot;
            case Expression::Kind::literal:
                return borrowed(expression.literal);
            case Expression::Kind::variable:
                return variable(expression.name, "");
            case Expression::Kind::group:
                return evaluate(expression.arguments[0], dot);
            case Expression::Kind::call:
                break;
        }
        return call(expression, dot);
    }

    Shared call(const Expression& expression, const Shared& dot) {
        const Function& function = *expression.function;
        const std::size_t count = expression.arguments.size();
        if (count < function.least || count > function.most) {
            const bool few = count < function.least;
            const std::size_t bound = few ? function.least : function.most;
            refuse(expression.name + ": takes " + (few ? "at least " : "at most ") +
                   std::to_string(bound) + (bound == 1 ? " argument" : " arguments") +
                   ", and has " + std::to_string(count));
        }
        if (expression.name == "and" || expression.name == "or")
            return first_that_decides(expression, dot);
        std::vector<Shared> values;
        values.reserve(count);
        for (const auto& one : expression.arguments) values.push_back(evaluate(one, dot));
        prepare(function, values);
        return run(expression, values);
    }

    // The same value may be named any number of times, so the sum of all has a limit.
    static void prepare(const Function& function, std::vector<Shared>& values) {
        const bool keeps_fields = function.takes == Function::Takes::fields;
        if (function.is_shallow) {
            if (keeps_fields) return;
            for (Shared& one : values) one = Shared{one, &content_of(*one)};
            return;
        }
        Size all;
        for (Shared& one : values) {
            const Size size = size_of(*one);
            spend_reading(size);
            all += size;
            // Data of the command line may be larger than anything that a template makes.
            if (values.size() > 2) check_size({all.values / 2, all.bytes / 2});
            if (!keeps_fields)
                one = without_fields(std::move(one), function.takes == Function::Takes::printed);
        }
    }

    static Shared result_of(const Function& function, const std::vector<Shared>& values) {
        Arguments::Pointers pointers;
        pointers.reserve(values.size());
        for (const Shared& one : values) pointers.push_back(one.get());
        const Arguments arguments{std::move(pointers)};
        if (function.pick == nullptr) {
            auto made = std::make_shared<JsonValue>(function.run(arguments));
            spend_memory_for(*made);
            return made;
        }
        Shared part{values.front(), &function.pick(arguments)};
        if (function.takes == Function::Takes::fields) return part;
        spend_reading({size_of(*part).values, 0});
        if (holds_fields(*part)) spend_memory_for(*part);
        return without_fields(std::move(part), false);
    }

    Shared run(const Expression& call, const std::vector<Shared>& values) const {
        try {
            return result_of(*call.function, values);
        } catch (const Problem& problem) {
            const bool is_written = std::ranges::all_of(call.arguments, [](const Expression& one) {
                return one.kind == Expression::Kind::literal;
            });
            if (is_written || problem.is_limit || !options_->has_read_secrets ||
                !options_->has_read_secrets())
                refuse(call.name + ": " + problem.message);
            refuse(call.name + ": it cannot use its arguments, which may be secrets");
        }
    }

    // Arguments behind the one that decides are not evaluated: they may name fields that are
    // missing.
    Shared first_that_decides(const Expression& expression, const Shared& dot) {
        Shared value;
        for (const auto& one : expression.arguments) {
            value = evaluate(one, dot);
            if (is_true(content_of(*value)) == (expression.name == "or")) break;
        }
        return value;
    }

    // The name of the field that the expression ends with; empty where it ends with none.
    static std::string_view last_name(const Expression& expression) {
        if (!expression.fields.empty()) return expression.fields.back();
        const bool is_group = expression.kind == Expression::Kind::group;
        return is_group ? last_name(expression.arguments[0]) : std::string_view{};
    }

    [[nodiscard]] const JsonValue& member(const JsonValue& whole, const std::string& field) const {
        const JsonValue& nothing = null_value();
        if (const JsonValue* const found = field_of(whole, field)) return *found;
        const JsonValue& of = content_of(whole);
        // An item of a variable that has passed through a function has lost its fields.
        if (of.text() != nullptr && field == "Value") return of;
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
    const Options* options_;
    std::vector<std::pair<std::string_view, Shared>> variables_;
    std::size_t first_visible_ = 0;  // those before belong to the templates that include this one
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
        Run run{whole, data, options};
        (void)run.nodes(whole.nodes, borrowed(data));
        return run.take();
    } catch (const Problem& problem) {
        return fail(code, clean_text(problem.message, message_bytes_max));
    }
}

}  // namespace drover::agent::go_template
