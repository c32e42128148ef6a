// The parser: builds the syntax tree of parts.hpp from the text of a template.
#include <algorithm>
#include <cstdint>
#include <utility>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/lexer.hpp"
#include "agent/go_template/parts.hpp"
#include "agent/go_template/shared.hpp"
#include "engine/base/near.hpp"

namespace drover::agent::go_template {
namespace {

constexpr int depth_max = 100;
// Limits the pipeline stages in one action, including those in parentheses, because each stage
// deepens the expression tree.
constexpr int stages_of_action_max = 300;

bool is_name(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           static_cast<unsigned char>(c) >= 0x80;
}

struct Targets {
    std::vector<std::string> names;
    bool assigns{};
};

// Parses the content of one action.
class Reader {
public:
    Reader(const Piece& piece, const Functions& functions, Template& whole)
        : place_{&piece.place}, left_{piece.text}, functions_{&functions}, whole_{&whole} {}

    [[nodiscard]] bool done() {
        left_ = trimmed_left(left_);
        return left_.empty();
    }
    bool take(std::string_view token) {
        left_ = trimmed_left(left_);
        if (!left_.starts_with(token)) return false;
        left_.remove_prefix(token.size());
        return true;
    }
    bool take_word(std::string_view word) {
        left_ = trimmed_left(left_);
        if (!left_.starts_with(word)) return false;
        if (left_.size() > word.size() && is_name(left_[word.size()])) return false;
        left_.remove_prefix(word.size());
        return true;
    }
    [[noreturn]] void fail(const std::string& what) const { refuse(*place_ + ": " + what); }
    void finish() {
        if (!done()) fail("there is unexpected text after the value");
    }

    // Parses "$i, $one := ", "$one := " or "$one = ". Returns no names if the action sets no
    // variable.
    Targets targets() {
        const std::string_view before = left_;
        std::vector<std::string> names;
        do {
            if (!take("$")) break;
            names.push_back("$" + name());
        } while (names.size() < 3 && take(","));
        if (!names.empty() && take(":=")) return {std::move(names), false};
        if (!names.empty() && take("=")) return {std::move(names), true};
        left_ = before;
        return {};
    }

    // Parses a pipeline. The result of each stage becomes the last argument of the next stage.
    Expression pipeline() {
        Expression value = command(false);
        for (int stages = 0; take("|");) {
            if (++stages > depth_max || ++stages_ > stages_of_action_max)
                fail("too many stages: a pipeline may have 100, and an action 300");
            Expression next = command(true);
            if (!takes_arguments(next)) fail("only a function can follow a |");
            next.arguments.push_back(std::move(value));
            value = std::move(next);
        }
        return value;
    }

    std::string template_name() {
        if (done() || (left_[0] != '"' && left_[0] != '`'))
            fail("the name of a template must be in quotes");
        return *quoted().literal.text();
    }

private:
    std::string name() {
        std::size_t size = 0;
        while (size < left_.size() && is_name(left_[size])) ++size;
        std::string name{left_.substr(0, size)};
        left_.remove_prefix(size);
        return name;
    }

    void follow_fields(Expression& from) {
        while (left_.size() > 1 && left_[0] == '.' && is_name(left_[1])) {
            left_.remove_prefix(1);
            spend_memory(sizeof(std::string));
            from.fields.push_back(name());
        }
    }

    static bool takes_arguments(const Expression& one) {
        return one.fields.empty() &&
               (one.kind == Expression::Kind::call || one.kind == Expression::Kind::method);
    }

    Expression command(bool follows_pipe) {
        Expression first = operand();
        if ((follows_pipe || has_operand()) && !first.fields.empty())
            first = method_call(std::move(first));
        if (!takes_arguments(first)) return first;
        while (has_operand()) first.arguments.push_back(operand());
        return first;
    }

    bool has_operand() { return !done() && left_[0] != ')' && left_[0] != '|'; }

    // Turns the last field access into a method call if any type has a method of that name. Lists
    // have no type, so `.Tags.Contains "a"` is rewritten to `in .Tags "a"`.
    [[nodiscard]] Expression method_call(Expression value) const {
        Expression call;
        call.kind = Expression::Kind::method;
        call.name = value.fields.back();
        const std::string suffix = "." + call.name;
        const auto is_it = [&](const auto& one) {
            return one.second.refusal.empty() &&
                   (call.name == "Contains" ? one.first == "in" : one.first.ends_with(suffix));
        };
        spend_steps(functions_->size() / 8);
        const auto found = std::ranges::find_if(*functions_, is_it);
        if (found == functions_->end()) return value;
        if (call.name == "Contains") {
            call.kind = Expression::Kind::call;
            call.function = &found->second;
        }
        value.fields.pop_back();
        call.arguments.push_back(std::move(value));
        return call;
    }

    Expression operand() {
        if (done()) fail("a value is missing");
        if (++depth_ > depth_max) fail("too many parentheses");
        spend_memory(sizeof(Expression));
        Expression value;
        const char c = left_[0];
        if (c == '.' && (left_.size() == 1 || left_[1] < '0' || left_[1] > '9')) {
            value.kind = Expression::Kind::dot;
            if (left_.size() == 1 || !is_name(left_[1])) left_.remove_prefix(1);
        } else if (c == '$') {
            left_.remove_prefix(1);
            value.kind = Expression::Kind::variable;
            value.name = "$" + name();
        } else if (c == '(') {
            left_.remove_prefix(1);
            const Targets set = targets();
            if (set.names.size() > 1) fail("too many variables");
            value.kind = set.names.empty() ? Expression::Kind::group
                         : set.assigns     ? Expression::Kind::assign
                                           : Expression::Kind::declare;
            if (!set.names.empty()) value.name = set.names[0];
            value.arguments.push_back(pipeline());
            if (!take(")")) fail("a parenthesis is not closed");
        } else if (c == '"' || c == '`' || c == '\'') {
            value = quoted();
        } else {
            value = word();
        }
        follow_fields(value);
        --depth_;
        return value;
    }

    static Expression literal(schema::JsonValue value) {
        Expression out;
        out.kind = Expression::Kind::literal;
        out.literal = std::move(value);
        return out;
    }

    Expression quoted() {
        const std::size_t end = end_of_quoted(left_, 0);
        const std::string_view text = left_.substr(0, end);
        left_.remove_prefix(end);
        return literal(read_quoted(text));
    }

    Expression word() {
        std::size_t size = 0;
        while (size < left_.size() && !is_space(left_[size]) &&
               !std::string_view{"()|,"}.contains(left_[size])) {
            ++size;
        }
        // A field access may follow a function name, as in sprig_now.Year.
        const std::size_t dot = left_.substr(0, size).find('.');
        if (dot != std::string_view::npos && !functions_->contains(left_.substr(0, size)) &&
            functions_->contains(left_.substr(0, dot)))
            size = dot;
        const std::string word{left_.substr(0, size)};
        left_.remove_prefix(size);
        if (word == "nil") return literal({});
        if (const auto found = functions_->find(word); found != functions_->end()) {
            if (!found->second.refusal.empty()) fail(word + " " + found->second.refusal);
            if (changes_map(found->second)) whole_->changes_maps = true;
            Expression call;
            call.kind = Expression::Kind::call;
            call.name = word;
            call.function = &found->second;
            return call;
        }
        auto constant = read_constant(word);
        if (!constant) unknown(word);
        return literal(std::move(*constant));
    }

    [[noreturn]] void unknown(const std::string& word) const {
        std::vector<std::string> known;
        for (const auto& [name, function] : *functions_) {
            if (function.refusal.empty()) known.push_back(name);
        }
        const auto meant = closest(word, known);
        fail("\"" + word + "\" is neither a value nor a function that is known here" +
             (meant ? "; did you mean " + *meant + "?" : ""));
    }

    const std::string* place_;
    std::string_view left_;
    const Functions* functions_;
    Template* whole_;
    int depth_ = 0, stages_ = 0;
};

class Blocks {
public:
    Blocks(std::vector<Piece> pieces, const Functions& functions)
        : pieces_{std::move(pieces)}, functions_{&functions} {}

    Template all() {
        template_.nodes = until_end();
        if (at_ < pieces_.size()) refuse(place() + " does not belong to any block");
        return std::move(template_);
    }

private:
    using Kind = Node::Kind;

    [[nodiscard]] const std::string& place() const { return pieces_[at_].place; }
    [[nodiscard]] Reader reader() { return {pieces_[at_], *functions_, template_}; }
    [[nodiscard]] bool at_word(std::string_view word) {
        return at_ < pieces_.size() && pieces_[at_].action && reader().take_word(word);
    }

    // Parses nodes up to, but not including, the next {{end}} or {{else}} of this block.
    std::vector<Node> until_end() {
        std::vector<Node> nodes;
        for (; at_ < pieces_.size() && !at_word("end") && !at_word("else"); ++at_) {
            spend_memory(sizeof(Node) + pieces_[at_].text.size());
            if (!pieces_[at_].action) {
                nodes.push_back({.kind = Kind::text, .text = std::string{pieces_[at_].text}});
            } else if (auto one = action(reader())) {
                nodes.push_back(std::move(*one));
            }
        }
        return nodes;
    }

    // Parses one action. Returns nullopt for {{define}}, which produces no output.
    std::optional<Node> action(Reader reader) {
        Node node{.kind = Kind::show, .text = place()};
        for (const auto& [word, kind] :
             {std::pair{"if", Kind::branch_if}, std::pair{"with", Kind::branch_with},
              std::pair{"range", Kind::range}}) {
            if (reader.take_word(word)) return branch(std::move(node), kind, reader);
        }
        if (reader.take_word("define")) return define(reader);
        if (reader.take_word("block")) return block(std::move(node), reader);
        if (reader.take_word("template")) {
            node.kind = Kind::include;
            node.name = reader.template_name();
            if (!reader.done()) node.expression = reader.pipeline();
        } else if (reader.take_word("break") || reader.take_word("continue")) {
            if (loops_ == 0) reader.fail("there is no range that it could belong to");
            node.kind = at_word("break") ? Kind::leave : Kind::next;
        } else {
            read_value(node, reader);
        }
        reader.finish();
        return node;
    }

    static void read_value(Node& node, Reader& reader) {
        const Targets targets = reader.targets();
        const auto& names = targets.names;
        if (names.size() > (node.kind == Kind::range ? 2U : 1U)) reader.fail("too many variables");
        if (!names.empty()) node.name = names.back();
        if (names.size() > 1) node.key = names.front();
        node.assigns = targets.assigns;
        if (!names.empty() && node.kind == Kind::show)
            node.kind = targets.assigns ? Kind::assign : Kind::declare;
        node.expression = reader.pipeline();
    }

    std::vector<Node> body(const Node& of) {
        if (++depth_ > depth_max) refuse(of.text + ": too many nested blocks");
        ++at_;
        std::vector<Node> nodes = until_end();
        --depth_;
        return nodes;
    }

    void expect_end(const Node& of) {
        if (!at_word("end")) refuse(of.text + " has no {{end}}");
    }

    // Parses an if, with or range block, and stops at its {{end}}.
    Node branch(Node node, Kind kind, Reader& reader) {
        node.kind = kind;
        read_value(node, reader);
        reader.finish();
        loops_ += kind == Kind::range ? 1 : 0;
        node.body = body(node);
        loops_ -= kind == Kind::range ? 1 : 0;
        if (at_word("else")) {
            Reader rest = this->reader();
            (void)rest.take_word("else");
            if (rest.done()) {
                node.otherwise = body(node);
            } else {  // "else if" is a nested block that shares this {{end}}
                if (++depth_ > depth_max) rest.fail("too many nested blocks");
                if (auto next = action(rest)) node.otherwise.push_back(std::move(*next));
                --depth_;
            }
        }
        expect_end(node);
        return node;
    }

    std::optional<Node> define(Reader& reader) {
        const Node node{.kind = Kind::include, .text = place(), .name = reader.template_name()};
        reader.finish();
        if (depth_ > 0) reader.fail("a template must be defined outside of all blocks");
        template_.defined[node.name] = body_of_template(node);
        return std::nullopt;
    }

    // Parses {{block}}, which defines a template and also executes it in place.
    Node block(Node node, Reader& reader) {
        node.kind = Kind::include;
        node.name = reader.template_name();
        node.expression = reader.pipeline();
        reader.finish();
        template_.defined[node.name] = body_of_template(node);
        return node;
    }

    std::vector<Node> body_of_template(const Node& node) {
        const int loops = std::exchange(loops_, 0);
        std::vector<Node> nodes = body(node);
        expect_end(node);
        loops_ = loops;
        return nodes;
    }

    std::vector<Piece> pieces_;
    const Functions* functions_;
    Template template_{};
    std::size_t at_ = 0;
    int depth_ = 0, loops_ = 0;
};

}  // namespace

Template read(std::string_view text, const Functions& functions, std::string_view left,
              std::string_view right) {
    return Blocks{pieces_of(text, left, right), functions}.all();
}

}  // namespace drover::agent::go_template
