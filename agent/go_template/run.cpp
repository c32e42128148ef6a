// Runs the parts of a template. See go_template.hpp.
#include <algorithm>
#include <utility>

#include "agent/go_template/fields.hpp"
#include "agent/go_template/parts.hpp"
#include "agent/go_template/values.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

constexpr std::size_t steps_max = 2'000'000;    // about a second
constexpr std::size_t members_max = 1'000'000;  // of a value that a function makes
constexpr std::size_t bytes_max = 64UL << 20U;  // of such a value, and of what is written
constexpr int value_depth_max = 128, depth_max = 500;

// How much there is in a value; throws where that is too much.
struct Measure {
    std::size_t members = 0, bytes = 0;

    void add(const JsonValue& value, int depth = 0) {
        if (value.text() != nullptr) bytes += value.text()->size();
        if (depth > value_depth_max || ++members > members_max || bytes > bytes_max)
            refuse("the value becomes too large");
        if (value.array() != nullptr) {
            for (const auto& one : *value.array()) add(one, depth + 1);
        } else if (value.object() != nullptr) {
            for (const auto& [key, one] : *value.object()) {
                bytes += key.size();
                add(one, depth + 1);
            }
        }
    }
};

enum class Flow : std::uint8_t { on, leave, next };

class Run {
public:
    Run(const Template& whole, const JsonValue& data, const Options& options)
        : template_{&whole}, options_{&options}, variables_{{"$", data}} {}

    Flow nodes(const std::vector<Node>& nodes, const JsonValue& dot) {
        if (++depth_ > depth_max) refuse("templates are too deep within each other");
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

    Flow one(const Node& node, const JsonValue& dot) {
        step();
        if (node.kind == Kind::text) return write(node.text);
        if (node.kind == Kind::leave) return Flow::leave;
        if (node.kind == Kind::next) return Flow::next;
        JsonValue value = value_of(node, dot);
        switch (node.kind) {
            case Kind::show:
                return write(text_of(std::move(value), *node.expression));
            case Kind::declare:
                variables_.emplace_back(node.name, std::move(value));
                return Flow::on;
            case Kind::assign:
                variable(node.name, node.text) = std::move(value);
                return Flow::on;
            case Kind::include:
                return include(node, std::move(value));
            case Kind::range:
                return range(node, content_of(value), dot);
            default:
                return branch(node, value, dot);
        }
    }

    Flow write(std::string_view text) {
        if (out_.size() + text.size() > bytes_max) refuse("the text becomes longer than 64 MiB");
        out_ += text;
        return Flow::on;
    }

    [[nodiscard]] std::string text_of(JsonValue value, const Expression& from) const {
        drop_fields(value, true);
        if (value.is_null()) return std::string{options_->style.nothing};
        return shown(value, options_->style, last_name(from));
    }

    void step(std::size_t steps = 1) {
        steps_ += steps;
        if (steps_ > steps_max) refuse("the template takes too long: it repeats too much");
    }

    Flow branch(const Node& node, const JsonValue& value, const JsonValue& dot) {
        const std::size_t known = variables_.size();
        set(node, node.name, value);
        const JsonValue& inner = node.kind == Kind::branch_with ? value : dot;
        const Flow flow =
            is_true(content_of(value)) ? nodes(node.body, inner) : nodes(node.otherwise, dot);
        variables_.resize(known);
        return flow;
    }

    // Another template sees what it is given, and no variable.
    Flow include(const Node& node, JsonValue value) {
        const auto found = template_->defined.find(node.name);
        if (found == template_->defined.end())
            refuse(node.text + ": no template of that name is defined");
        auto mine = std::exchange(variables_, {{"$", value}});
        (void)nodes(found->second, value);
        variables_ = std::move(mine);
        return Flow::on;
    }

    JsonValue value_of(const Node& node, const JsonValue& dot) {
        if (!node.expression) return {};
        try {
            return evaluate(*node.expression, dot);
        } catch (Problem& problem) {
            if (problem.message.starts_with(node.text)) throw;
            refuse(node.text + ": " + problem.message);
        }
    }

    // Over the elements of a list, or over the members of an object, which have a key each.
    Flow range(const Node& node, const JsonValue& over, const JsonValue& dot) {
        const auto* const list = over.array();
        const auto* const members = over.object();
        if (list == nullptr && members == nullptr && !over.is_null())
            refuse(node.text + ": no field can be read from " + over.kind());
        if (!is_true(over)) return nodes(node.otherwise, dot);
        const std::size_t count = list != nullptr ? list->size() : members->size();
        for (std::size_t i = 0; i < count; ++i) {
            step();
            const std::size_t known = variables_.size();
            const JsonValue& element = list != nullptr ? (*list)[i] : (*members)[i].second;
            if (!node.key.empty())
                set(node, node.key,
                    list != nullptr ? JsonValue{static_cast<std::int64_t>(i)}
                                    : JsonValue{(*members)[i].first});
            set(node, node.name, element);
            const Flow flow = nodes(node.body, element);
            variables_.resize(known);
            if (flow == Flow::leave) break;
        }
        return Flow::on;
    }

    void set(const Node& node, const std::string& name, JsonValue value) {
        if (name.empty()) return;
        if (node.assigns)
            variable(name, node.text) = std::move(value);
        else
            variables_.emplace_back(name, std::move(value));
    }

    JsonValue& variable(const std::string& name, const std::string& place) {
        const auto known = std::find_if(variables_.rbegin(), variables_.rend(),
                                        [&](const auto& one) { return one.first == name; });
        if (known == variables_.rend())
            refuse((place.empty() ? "" : place + ": ") + name + " was never set");
        return known->second;
    }

    JsonValue evaluate(const Expression& expression, const JsonValue& dot) {
        step();
        JsonValue room;
        const JsonValue* value = &start_of(expression, dot, room);
        for (const std::string& field : expression.fields) value = &member(*value, field);
        return *value;
    }

    // What has a place already is not copied.
    const JsonValue& start_of(const Expression& expression, const JsonValue& dot, JsonValue& room) {
        switch (expression.kind) {
            case Expression::Kind::dot:
                return dot;
            case Expression::Kind::literal:
                return expression.literal;
            case Expression::Kind::variable:
                return variable(expression.name, "");
            case Expression::Kind::group:
                return room = evaluate(expression.arguments[0], dot);
            case Expression::Kind::call:
                break;
        }
        return room = call(expression, dot);
    }

    JsonValue call(const Expression& expression, const JsonValue& dot) {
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
        Arguments arguments;
        for (const auto& one : expression.arguments) arguments.push_back(evaluate(one, dot));
        if (function.takes != Function::Takes::fields) {
            for (JsonValue& one : arguments)
                drop_fields(one, function.takes == Function::Takes::printed);
        }
        JsonValue value = run(expression, arguments);
        Measure measure;
        measure.add(value);
        step(measure.members + measure.bytes / 16);
        return value;
    }

    JsonValue run(const Expression& call, const Arguments& arguments) const {
        try {
            return call.function->run(arguments);
        } catch (const Problem& problem) {
            const bool is_written = std::ranges::all_of(call.arguments, [](const Expression& one) {
                return one.kind == Expression::Kind::literal;
            });
            if (is_written || !options_->has_read_secrets || !options_->has_read_secrets())
                refuse(call.name + ": " + problem.message);
            refuse(call.name + ": it cannot use its arguments, which may be secrets");
        }
    }

    // Arguments behind the one that decides are not evaluated: they may name fields that are
    // missing.
    JsonValue first_that_decides(const Expression& expression, const JsonValue& dot) {
        JsonValue value;
        for (const auto& one : expression.arguments) {
            value = evaluate(one, dot);
            if (is_true(content_of(value)) == (expression.name == "or")) break;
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
        static const JsonValue nothing;
        if (const JsonValue* const found = field_of(whole, field)) return *found;
        const JsonValue& of = content_of(whole);
        // An item of a variable that has passed through a function has lost its fields.
        if (of.text() != nullptr && field == "Value") return of;
        const bool lenient = options_->missing == Options::Missing::null;
        if (lenient && of.is_null()) return nothing;
        if (of.object() == nullptr) refuse("." + field + " cannot be found in " + of.kind());
        if (const JsonValue* const found = of.find(field)) return *found;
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
    std::vector<std::pair<std::string, JsonValue>> variables_;
    std::string out_;
    std::size_t steps_ = 0;
    int depth_ = 0;
};

}  // namespace

Result<std::string> render(std::string_view text, const schema::JsonValue& data,
                           const Functions& functions, const Options& options) {
    Errc code = Errc::unsupported;
    try {
        const Template whole = read(text, functions, options.left, options.right);
        code = Errc::invalid_argument;
        Run run{whole, data, options};
        (void)run.nodes(whole.nodes, data);
        return run.take();
    } catch (const Problem& problem) {
        return fail(code, problem.message);
    }
}

}  // namespace drover::agent::go_template
