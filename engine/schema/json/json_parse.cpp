// A strict reader of JSON (RFC 8259) for input that nobody vouches for: bounded in depth and size,
// and it says where it stopped.
#include <algorithm>
#include <charconv>
#include <iterator>

#include "engine/base/text.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::schema {

namespace {

class Parser {
public:
    Parser(std::string_view text, const JsonLimits& limits) : text_{text}, limits_{limits} {}

    Result<JsonValue> document() {
        JsonValue value;
        skip_space();
        if (!read(value)) return failure();
        skip_space();
        if (at_ < text_.size()) {
            refuse("unexpected text after the value");
            return failure();
        }
        return value;
    }

private:
    // Every reader returns false after refuse(); the first refusal is the one that is told.
    bool refuse(std::string what) {
        if (problem_.empty()) {
            problem_ = std::move(what);
            problem_at_ = at_;
        }
        return false;
    }

    bool refuse_text(const std::string& what) {
        names_path_ = true;
        return refuse("a string is not UTF-8: " + what + "; encode the JSON as UTF-8");
    }

    // Puts a member's name or an item's number in front of the path of a refused string.
    bool within(std::string_view step) {
        constexpr std::size_t step_bytes_max = 64;
        if (!names_path_) return false;
        const bool joined = path_.empty() || path_.front() == '[';
        path_ = std::string{cut_text(step, step_bytes_max)} + (joined ? "" : ".") + path_;
        return false;
    }

    // Counts memory, before it is taken where that is possible.
    bool hold(std::size_t bytes) {
        held_ += bytes;
        if (held_ <= limits_.memory_bytes) return true;
        return refuse("its values would take more than " + std::to_string(limits_.memory_bytes) +
                      " bytes of memory, the limit for " + std::to_string(text_.size()) +
                      " bytes of JSON; send fewer values");
    }

    template <class List>
    bool add(List& waiting, typename List::value_type&& one) {
        constexpr std::size_t each = sizeof(typename List::value_type);
        if (const std::size_t room = waiting.capacity(); waiting.size() == room) {
            const std::size_t more = std::max<std::size_t>(2 * room, 16);
            if (!hold(more * each)) return false;
            waiting.reserve(more);
            held_ -= room * each;
        }
        waiting.push_back(std::move(one));
        return true;
    }

    tl::unexpected<Error> failure() const {
        std::size_t line = 1;
        std::size_t column = 1;
        for (std::size_t i = 0; i < problem_at_ && i < text_.size(); ++i) {
            ++column;
            if (text_[i] != '\n') continue;
            ++line;
            column = 1;
        }
        return fail(Errc::invalid_argument, "JSON, line " + std::to_string(line) + ", column " +
                                                std::to_string(column) + ": " +
                                                (path_.empty() ? "" : path_ + ": ") + problem_);
    }

    [[nodiscard]] bool ended() const { return at_ >= text_.size(); }
    [[nodiscard]] char peek() const { return ended() ? '\0' : text_[at_]; }

    void skip_space() {
        while (!ended() && (peek() == ' ' || peek() == '\n' || peek() == '\t' || peek() == '\r')) {
            ++at_;
        }
    }

    bool take(char wanted) {
        if (peek() != wanted || ended()) return false;
        ++at_;
        return true;
    }

    bool read(JsonValue& into) {
        if (ended()) return refuse("unexpected end of input");
        switch (peek()) {
            case '{': return read_object(into);
            case '[': return read_array(into);
            case '"': return read_text_value(into);
            case 't': return read_word("true", into, JsonValue{true});
            case 'f': return read_word("false", into, JsonValue{false});
            case 'n': return read_word("null", into, JsonValue{});
            default: return read_number(into);
        }
    }

    bool read_word(std::string_view word, JsonValue& into, JsonValue value) {
        if (!text_.substr(at_).starts_with(word)) return refuse("expected a value");
        at_ += word.size();
        into = std::move(value);
        return true;
    }

    bool enter() {
        if (depth_ == limits_.depth) {
            return refuse("nested deeper than " + std::to_string(limits_.depth) + " levels");
        }
        ++depth_;
        ++at_;
        skip_space();
        return true;
    }

    // What belongs to an open array or object waits behind what belongs to those around it, so that
    // each takes the room that it needs and no more.
    template <class List>
    static List taken(List& waiting, std::size_t begin) {
        const auto first = waiting.begin() + static_cast<std::ptrdiff_t>(begin);
        List out(std::make_move_iterator(first), std::make_move_iterator(waiting.end()));
        waiting.erase(first, waiting.end());
        return out;
    }

    bool read_array(JsonValue& into) {
        if (!enter()) return false;
        const std::size_t begin = items_.size();
        if (!take(']')) {
            do {
                skip_space();
                JsonValue item;
                const std::size_t number = items_.size() - begin;
                if (!read(item)) return within('[' + std::to_string(number) + ']');
                if (!add(items_, std::move(item))) return false;
                skip_space();
            } while (take(','));
            if (!take(']')) return refuse("expected ',' or ']'");
        }
        --depth_;
        if (!hold((items_.size() - begin) * sizeof(JsonValue))) return false;
        into = JsonValue{taken(items_, begin)};
        return true;
    }

    bool read_object(JsonValue& into) {
        if (!enter()) return false;
        const std::size_t begin = members_.size();
        if (!take('}')) {
            do {
                skip_space();
                if (peek() != '"') return refuse("expected a member name in double quotes");
                JsonValue::Member member;
                if (!read_text(member.first)) return false;
                skip_space();
                if (!take(':')) return refuse("expected ':' after the member name");
                skip_space();
                if (!read(member.second)) return within(member.first);
                if (!add(members_, std::move(member))) return false;
                skip_space();
            } while (take(','));
            if (!take('}')) return refuse("expected ',' or '}'");
        }
        --depth_;
        if (!hold((members_.size() - begin) * sizeof(JsonValue::Member))) return false;
        into = JsonValue{taken(members_, begin)};
        return true;
    }

    bool read_text_value(JsonValue& into) {
        std::string text;
        if (!read_text(text)) return false;
        into = JsonValue{std::move(text)};
        return true;
    }

    // Protobuf refuses to read text that is not UTF-8: what is not must never get that far.
    bool read_text(std::string& into) {
        const std::size_t begin = at_;
        if (!read_raw_text(into)) return false;
        if (!limits_.rejects_invalid_text) {
            into = as_utf8(std::move(into));
        } else if (const auto bad = first_invalid_utf8(text_.substr(begin, at_ - begin))) {
            at_ = begin + *bad;
            return refuse_text("this byte is part of no character");
        }
        return into.capacity() <= std::string{}.capacity() || hold(into.capacity());
    }

    bool read_raw_text(std::string& into) {
        ++at_;
        const auto is_plain = [](unsigned char c) { return c >= 0x20U && c != '"' && c != '\\'; };
        while (true) {
            const std::size_t begin = at_;
            while (!ended() && is_plain(static_cast<unsigned char>(text_[at_]))) ++at_;
            into += text_.substr(begin, at_ - begin);
            if (ended()) return refuse("the string does not end");
            char c = text_[at_];
            if (static_cast<unsigned char>(c) < 0x20U) {
                return refuse("a control character in a string must be escaped");
            }
            ++at_;
            if (c == '"') return true;
            if (!read_escape(into)) return false;
        }
    }

    bool read_escape(std::string& into) {
        char c = peek();
        ++at_;
        switch (c) {
            case '"': case '\\': case '/': into += c; return true;
            case 'b': into += '\b'; return true;
            case 'f': into += '\f'; return true;
            case 'n': into += '\n'; return true;
            case 'r': into += '\r'; return true;
            case 't': into += '\t'; return true;
            case 'u': return read_code_point(into);
            default: --at_; return refuse("unknown escape in a string");
        }
    }

    bool read_unit(unsigned& unit) {
        std::string_view digits = text_.substr(at_, 4);
        auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), unit, 16);
        if (error != std::errc{} || end != digits.data() + 4 || digits.size() != 4) {
            return refuse("\\u needs four hexadecimal digits");
        }
        at_ += 4;
        return true;
    }

    bool read_code_point(std::string& into) {
        unsigned unit = 0;
        if (!read_unit(unit)) return false;
        if (unit >= 0xd800U && unit < 0xdc00U && text_.substr(at_).starts_with("\\u")) {
            std::size_t before = at_;
            unsigned low = 0;
            at_ += 2;
            if (!read_unit(low)) return false;
            if (low >= 0xdc00U && low < 0xe000U) {
                append_utf8(into, 0x10000U + ((unit - 0xd800U) << 10U) + (low - 0xdc00U));
                return true;
            }
            at_ = before;
        }
        // Half a pair stands for nothing.
        const bool is_half = unit >= 0xd800U && unit < 0xe000U;
        if (is_half && limits_.rejects_invalid_text) {
            at_ -= 6;
            return refuse_text(std::string{text_.substr(at_, 6)} + " is half a surrogate pair");
        }
        append_utf8(into, is_half ? 0xfffdU : unit);
        return true;
    }

    [[nodiscard]] bool at_digit() const { return peek() >= '0' && peek() <= '9'; }

    void skip_digits() {
        while (at_digit()) ++at_;
    }

    bool read_number(JsonValue& into) {
        std::size_t start = at_;
        take('-');
        if (!at_digit()) {
            at_ = start;
            return refuse("expected a value");
        }
        if (!take('0')) skip_digits();
        bool whole = true;
        if (take('.')) {
            whole = false;
            if (!at_digit()) return refuse("expected a digit after the decimal point");
            skip_digits();
        }
        if (take('e') || take('E')) {
            whole = false;
            if (!take('+')) take('-');
            if (!at_digit()) return refuse("expected a digit in the exponent");
            skip_digits();
        }
        return convert(text_.substr(start, at_ - start), whole, into);
    }

    bool convert(std::string_view digits, bool whole, JsonValue& into) {
        const char* end = digits.data() + digits.size();
        std::int64_t small = 0;
        if (whole && std::from_chars(digits.data(), end, small).ec == std::errc{}) {
            into = JsonValue{small};
            return true;
        }
        std::uint64_t large = 0;
        if (whole && digits.front() != '-' &&
            std::from_chars(digits.data(), end, large).ec == std::errc{}) {
            into = JsonValue{large};
            return true;
        }
        double real = 0;
        if (std::from_chars(digits.data(), end, real).ec != std::errc{}) {
            return refuse("the number " + std::string{digits.substr(0, 40)} + " is out of range");
        }
        into = JsonValue{real};
        return true;
    }

    std::string_view text_;
    const JsonLimits& limits_;
    std::size_t at_ = 0;
    std::size_t depth_ = 0;
    JsonValue::Array items_;     // of the arrays that are open
    JsonValue::Object members_;  // of the objects that are open
    std::string problem_;
    std::size_t problem_at_ = 0;
    bool names_path_ = false;
    std::string path_;
    std::size_t held_ = 0;
};

}  // namespace

Result<JsonValue> parse_json(std::string_view text, const JsonLimits& limits) {
    if (text.size() > limits.bytes) {
        return fail(Errc::invalid_argument, "JSON of " + std::to_string(text.size()) +
                                                " bytes is above the limit of " +
                                                std::to_string(limits.bytes));
    }
    return Parser{text, limits}.document();
}

}  // namespace drover::schema
