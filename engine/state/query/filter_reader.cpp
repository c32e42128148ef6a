#include "engine/state/query/filter_reader.hpp"

#include <utility>

#include "engine/base/pattern.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/state/query/filter_literals.hpp"

namespace drover::state {
namespace {

using Kind = Filter::Expression::Kind;

constexpr int depth_max = 64;  // nesting of parentheses and `not`
constexpr std::size_t filter_bytes_max = std::size_t{64} << 10;
constexpr int patterns_max = 100;
constexpr std::int64_t pattern_steps_max = 87'381;  // 1 MiB
constexpr std::size_t error_bytes_max = 1024;

struct Token {
    enum class Kind : std::uint8_t { word, text, symbol, end };
    Kind kind{};
    std::string value;
    std::size_t at{};
    // For a string: like `value`, but an escape that Go does not have keeps its backslash, as in
    // "\d".
    std::string pattern{};
};

struct FilterError {
    std::string message;
};

bool is_letter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           c == '-' || c == '/' || c == ':';
}

class Lexer {
public:
    explicit Lexer(std::string_view text) : text_{text} {}

    Token next() {
        while (at_ < text_.size() && (text_[at_] == ' ' || text_[at_] == '\t' ||
                                      text_[at_] == '\n' || text_[at_] == '\r')) {
            ++at_;
        }
        const std::size_t begin = at_;
        if (at_ == text_.size()) return {Token::Kind::end, "", begin};
        const char first = text_[at_];
        if (first == '"' || first == '`') return quoted(first);
        if (is_letter(first)) {
            while (at_ < text_.size() && is_letter(text_[at_])) ++at_;
            return {Token::Kind::word, std::string{text_.substr(begin, at_ - begin)}, begin};
        }
        const std::string_view two = text_.substr(at_, 2);
        at_ += two == "==" || two == "!=" ? 2 : 1;
        while (at_ < text_.size() && (text_[at_] & 0xc0) == 0x80) ++at_;  // rest of the character
        return {Token::Kind::symbol, std::string{text_.substr(begin, at_ - begin)}, begin};
    }

private:
    Token quoted(char quote) {
        const std::size_t begin = at_++;
        Token token{Token::Kind::text, "", begin};
        for (; at_ < text_.size(); ++at_) {
            if (text_[at_] == quote) {
                ++at_;
                if (is_utf8(token.value)) return token;
                throw FilterError{"the text at character " + std::to_string(begin + 1) +
                                  " is not UTF-8; write characters as \\u00e9"};
            }
            if (text_[at_] != '\\' || quote != '"') {
                token.value += text_[at_];
                token.pattern += text_[at_];
            } else if (const auto escape = filter_escape(text_.substr(at_ + 1))) {
                token.value += escape->bytes;
                token.pattern += escape->bytes;
                at_ += escape->length;
            } else {
                token.pattern += '\\';
            }
        }
        throw FilterError{"the text at character " + std::to_string(begin + 1) +
                          " has no end: close it with " + quote};
    }

    std::string_view text_;
    std::size_t at_ = 0;
};

class Reader {
public:
    Reader(std::string_view text, QueryBudget& budget)
        : budget_{budget}, lexer_{text}, token_{lexer_.next()} {}

    ExpressionPtr whole() {
        ExpressionPtr root = any_of();
        if (token_.kind != Token::Kind::end) refuse("and, or, or the end");
        return root;
    }

private:
    [[noreturn]] void refuse(const std::string& expected) const {
        const std::string found =
            token_.kind == Token::Kind::end ? "the end" : "\"" + token_.value + "\"";
        throw FilterError{"expected " + expected + " at character " +
                          std::to_string(token_.at + 1) + ", found " + found};
    }

    [[nodiscard]] bool sees(std::string_view word) const {
        return token_.kind != Token::Kind::text && token_.value == word;
    }
    bool takes(std::string_view word) {
        if (!sees(word)) return false;
        token_ = lexer_.next();
        return true;
    }
    std::string take_value(const char* what) {
        if (token_.kind != Token::Kind::word && token_.kind != Token::Kind::text) refuse(what);
        std::string value = std::move(token_.value);
        token_ = lexer_.next();
        return value;
    }

    static ExpressionPtr make(Filter::Expression expression) {
        return std::make_shared<const Filter::Expression>(std::move(expression));
    }

    template <class Part>
    ExpressionPtr joined(Kind kind, std::string_view word, Part part) {
        std::vector<ExpressionPtr> parts{part()};
        while (takes(word)) parts.push_back(part());
        return parts.size() == 1 ? parts.front() : make({kind, std::move(parts)});
    }
    ExpressionPtr any_of() {
        return joined(Kind::any_of, "or", [this] { return all_of(); });
    }
    ExpressionPtr all_of() {
        return joined(Kind::all_of, "and", [this] { return one(); });
    }

    ExpressionPtr one() {
        if (++depth_ > depth_max) throw FilterError{"it is nested deeper than 64 levels"};
        ExpressionPtr read;
        if (takes("not")) {
            read = negated(one());
        } else if (takes("(")) {
            read = any_of();
            if (!takes(")")) refuse("a closing parenthesis");
        } else if (sees_quantifier()) {
            read = each();
        } else {
            read = comparison();
        }
        --depth_;
        return read;
    }
    static ExpressionPtr negated(ExpressionPtr part) {
        return make({Kind::negation, {std::move(part)}});
    }

    // `any` and `all` may also be values or names: all in Datacenters, any.Count == 1.
    [[nodiscard]] bool sees_quantifier() const {
        if (!sees("any") && !sees("all")) return false;
        const Token next = Lexer{lexer_}.next();
        if (next.kind != Token::Kind::word) return next.kind != Token::Kind::symbol;
        for (const std::string_view word : {"in", "is", "not", "contains", "matches"}) {
            if (next.value == word) return false;
        }
        return true;
    }

    // Parses a quantifier such as: any TaskGroups as group { group.Name == "web" }
    ExpressionPtr each() {
        Filter::Expression read;
        read.kind = takes("any") ? Kind::some : Kind::every;
        if (read.kind == Kind::every) takes("all");
        read.selector = take_selector();
        if (!takes("as")) refuse("as, and a name for each of them");
        read.value_name = take_value("a name");
        read.names_one = !takes(",");
        if (!read.names_one) {
            read.key_name = std::exchange(read.value_name, take_value("a name"));
            if (read.key_name == "_") read.key_name.clear();
        }
        if (read.value_name == "_") read.value_name.clear();
        if (!takes("{")) refuse("{");
        read.parts.push_back(any_of());
        if (!takes("}")) refuse("}");
        return make(std::move(read));
    }

    // Parses a JSON pointer such as "/TaskGroups/0/Name". In a name, ~1 stands for / and ~0 for ~.
    static std::vector<std::string> pointer(std::string_view text) {
        std::vector<std::string> selector;
        for (std::size_t at = 0; at < text.size(); ++at) {
            if (text[at] == '/') {
                selector.emplace_back();
            } else if (text[at] == '~' && at + 1 < text.size()) {
                selector.back() += text[++at] == '1' ? '/' : '~';
            } else {
                selector.back() += text[at];
            }
        }
        return selector;
    }

    // Parses a selector such as Status, Meta.owner, Meta["the owner"] or TaskGroups.0.Name.
    std::vector<std::string> rest_of_selector(std::string first) {
        std::vector<std::string> selector{std::move(first)};
        while (true) {
            if (takes(".")) {
                selector.push_back(take_value("a name"));
            } else if (takes("[")) {
                selector.push_back(take_value("a name"));
                if (!takes("]")) refuse("]");
            } else {
                return selector;
            }
        }
    }

    [[nodiscard]] bool sees_pointer() const {
        return token_.kind == Token::Kind::text && token_.value.starts_with('/');
    }
    std::vector<std::string> take_selector() {
        if (sees_pointer()) return pointer(take_value("a selector"));
        return rest_of_selector(take_value("a selector"));
    }

    std::string take_operand(const char* what = "a value") {
        if (token_.kind == Token::Kind::text) return take_value(what);
        // An unquoted value may look like a selector, such as 1.5 or web.example.com.
        return drover::joined(rest_of_selector(take_value(what)), ".");
    }
    std::string take_pattern() {
        if (token_.kind == Token::Kind::text) token_.value = token_.pattern;
        return take_operand("a regular expression");
    }

    ExpressionPtr comparison() {
        const bool is_text = token_.kind == Token::Kind::text;
        const bool is_pointer = sees_pointer();
        std::vector<std::string> first{take_value("a selector or a value")};
        if (!is_text) first = rest_of_selector(first.front());
        const bool negative = takes("not");
        if (takes("in"))
            return turned_if(
                negative, make({Kind::contains, {}, take_selector(), drover::joined(first, ".")}));
        if (is_text && !is_pointer) refuse("in");
        if (is_pointer) first = pointer(first.front());
        return turned_if(negative, operation(std::move(first), negative));
    }
    static ExpressionPtr turned_if(bool turned, ExpressionPtr part) {
        return turned ? negated(std::move(part)) : part;
    }

    void spend(std::uint64_t steps) {
        if (!budget_.spend(steps)) throw FilterError{budget_.error().message};
    }

    std::shared_ptr<const re2::RE2> compile(const std::string& pattern) {
        if (++patterns_ > patterns_max)
            throw FilterError{"it has more than 100 regular expressions; join them with |"};
        spend(pattern.size() * 200);
        const Pattern read = compile_pattern(pattern, {.steps_max = pattern_steps_max});
        const std::string shown = "\"" + std::string{cut_text(pattern, 256)} + "\"";
        if (read.is_too_large)
            throw FilterError{shown + " exceeds the limit of 1 MiB when compiled; repeat less"};
        if (!read.compiled) throw FilterError{shown + " is no regular expression: " + read.error};
        spend(static_cast<std::uint64_t>(read.steps) * 10);
        return read.compiled;
    }

    ExpressionPtr operation(std::vector<std::string> selector, bool after_not) {
        if (takes("contains")) {
            return make({Kind::contains, {}, std::move(selector), take_operand()});
        }
        if (takes("matches")) {
            auto compiled = compile(take_pattern());
            return make({Kind::matches, {}, std::move(selector), {}, std::move(compiled)});
        }
        if (after_not) refuse("in, contains or matches");
        if (takes("is")) {
            const bool negative = takes("not");
            const Kind kind = sees("nil") ? Kind::nil : Kind::empty;
            if (!takes("empty") && !takes("nil")) refuse("empty or nil");
            return turned_if(negative, make({kind, {}, std::move(selector)}));
        }
        const bool negative = sees("!=");
        if (!takes("==") && !takes("!=")) refuse("==, !=, in, contains, matches or is");
        return turned_if(negative, make({Kind::equals, {}, std::move(selector), take_operand()}));
    }

    QueryBudget& budget_;
    Lexer lexer_;
    Token token_;
    int patterns_ = 0;
    int depth_ = 0;
};

}  // namespace

Result<ExpressionPtr> read_filter(std::string_view text, QueryBudget& budget) {
    if (text.size() > filter_bytes_max) {
        return fail(Errc::invalid_argument, "the filter has " + std::to_string(text.size()) +
                                                " bytes, and the limit is 65536; shorten it");
    }
    try {
        return Reader{text, budget}.whole();
    } catch (const FilterError& error) {
        return fail(Errc::invalid_argument,
                    "the filter cannot be read: " + clean_text(error.message, error_bytes_max));
    }
}

}  // namespace drover::state
