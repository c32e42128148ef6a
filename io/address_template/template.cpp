#include "io/address_template/template.hpp"

#include <algorithm>
#include <cctype>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/strings.hpp"
#include "io/address_template/functions.hpp"

namespace drover::io {
namespace {

using Value = TemplateValue;
using Failure = TemplateError;

// Parses and evaluates the pipeline between {{ and }}.
class Pipeline {
public:
    Pipeline(const std::string& text, const Interfaces& interfaces)
        : text_{text}, interfaces_{interfaces} {}

    Value value() {
        Value result = pipeline();
        if (at_ < text_.size()) unexpected();
        return result;
    }

private:
    Value pipeline() {
        std::optional<Value> before;
        do {
            before = command(std::move(before));
        } while (skip('|'));
        return *std::move(before);
    }

    Value command(std::optional<Value> before) {
        skip_blanks();
        const bool is_call =
            at_ < text_.size() && std::isalpha(static_cast<unsigned char>(text_[at_])) != 0;
        if (!is_call) {
            auto value = operand();
            if (!value || before) unexpected();
            return *std::move(value);
        }
        const std::string name = word();
        std::vector<Value> arguments;
        while (auto one = operand()) arguments.push_back(*std::move(one));
        if (before) arguments.push_back(*std::move(before));
        return call_template_function(interfaces_, name, std::move(arguments));
    }

    std::optional<Value> operand() {
        skip_blanks();
        if (at_ == text_.size()) return std::nullopt;
        const char first = text_[at_];
        if (first == '"' || first == '`') return quoted(first);
        if (skip('(')) {
            if (++depth_ > depth_max) throw Failure{"parentheses are nested more than 32 deep"};
            Value inside = pipeline();
            --depth_;
            if (!skip(')')) throw Failure{"a ( has no )"};
            return inside;
        }
        if (first == '.') {  // "." stands for all interfaces
            ++at_;
            return call_template_function(interfaces_, "GetAllInterfaces", {});
        }
        if (first == '+' || first == '-' || (first >= '0' && first <= '9')) return word();
        return std::nullopt;
    }

    std::string word() {
        const std::size_t from = at_++;
        while (at_ < text_.size() && std::isalnum(static_cast<unsigned char>(text_[at_])) != 0)
            ++at_;
        return text_.substr(from, at_ - from);
    }

    std::string quoted(char mark) {
        std::string content;
        for (++at_; at_ < text_.size() && text_[at_] != mark; ++at_) {
            if (mark == '"' && text_[at_] == '\\' && at_ + 1 < text_.size()) ++at_;
            content += text_[at_];
        }
        if (at_++ == text_.size())
            throw Failure{"unterminated string: the closing " + std::string{mark} + " is missing"};
        return content;
    }

    bool skip(char one) {
        skip_blanks();
        if (at_ == text_.size() || text_[at_] != one) return false;
        ++at_;
        return true;
    }

    void skip_blanks() {
        while (at_ < text_.size() && std::isspace(static_cast<unsigned char>(text_[at_])) != 0)
            ++at_;
    }

    [[noreturn]] void unexpected() const {
        const std::string rest = at_ < text_.size() ? "\"" + text_.substr(at_) + "\"" : "the end";
        throw Failure{
            rest + " is not expected here: quote string arguments, and separate functions with |"};
    }

    const std::string& text_;
    const Interfaces& interfaces_;
    std::size_t at_{0};
    static constexpr int depth_max = 32;  // limits recursion, since templates also come from jobs
    int depth_{0};
};

}  // namespace

Result<std::string> expand_template(const std::string& text, const Interfaces& interfaces) {
    std::string result;
    std::size_t at = 0;
    bool trims_next = false;
    try {
        while (true) {
            const std::size_t open = std::min(text.find("{{", at), text.size());
            const bool trims = text.compare(open, 3, "{{-") == 0;
            std::string_view literal = std::string_view{text}.substr(at, open - at);
            if (trims_next) literal = trimmed_left(literal);
            result += trims ? trimmed_right(literal) : literal;
            if (open == text.size()) return result;
            const std::size_t close = text.find("}}", open);
            if (close == std::string::npos) throw Failure{"a {{ has no }}"};
            trims_next = text[close - 1] == '-';
            const std::size_t from = open + (trims ? 3 : 2);
            const std::size_t to = std::max(from, close - (trims_next ? 1 : 0));
            const std::string inside = text.substr(from, to - from);
            const Value value = Pipeline{inside, interfaces}.value();
            if (std::holds_alternative<InterfaceList>(value))
                throw Failure{"this gives a list of interfaces: end it with | attr \"address\""};
            result += std::get<std::string>(value);
            at = close + 2;
        }
    } catch (const Failure& refused) {
        return fail(Errc::invalid_argument, refused.message);
    }
}

}  // namespace drover::io
