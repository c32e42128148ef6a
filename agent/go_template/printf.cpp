// Implements printf with the verbs of Go's fmt package.
#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdio>
#include <optional>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/unicode.hpp"
#include "agent/go_template/values.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

constexpr std::int64_t width_max = 1 << 20;

struct Verb {
    bool minus{}, plus{}, blank{}, zero{}, sharp{};
    std::int64_t width = 0, precision = -1;
    char letter = 'v';

    [[nodiscard]] bool is(std::string_view letters) const { return letters.contains(letter); }
    [[nodiscard]] Verb with(char other) const {
        Verb verb = *this;
        verb.letter = other;
        return verb;
    }
};

// Pads the text to the verb's width. For a number, zero padding goes between the sign and the
// digits.
std::string padded(const Verb& verb, std::string text, bool number) {
    // Skip the slow character count if the text is wide enough even at four bytes per character.
    if (text.size() >= 4 * static_cast<std::size_t>(verb.width)) return text;
    spend_steps(text.size() / 4);
    std::int64_t size = 0;
    for (std::string_view rest = text; !rest.empty(); ++size) (void)take_character(rest);
    const auto missing = static_cast<std::size_t>(std::max<std::int64_t>(verb.width - size, 0));
    if (verb.minus) return text + std::string(missing, ' ');
    if (!verb.zero) return std::string(missing, ' ') + text;
    const bool has_sign = number && text.find_first_of("+- ") == 0;
    return text.insert(has_sign ? 1 : 0, missing, '0');
}

std::string with_sign(const Verb& verb, std::string text) {
    if (text.starts_with('-')) return text;
    return (verb.plus ? "+" : verb.blank ? " " : "") + text;
}

std::string in_capitals(std::string text) {
    for (char& c : text) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
    return text;
}

std::string integer(Verb verb, std::uint64_t magnitude, bool is_negative) {
    const int base = verb.is("b") ? 2 : verb.is("oO") ? 8 : verb.is("xX") ? 16 : 10;
    std::array<char, 72> room{};
    std::string digits{room.data(), std::to_chars(room.begin(), room.end(), magnitude, base).ptr};
    const std::string sign = with_sign(verb, is_negative ? "-" : "");
    std::int64_t least = verb.precision;
    if (least == 0 && magnitude == 0) digits.clear();
    if (least < 0 && verb.zero && !verb.minus) least = verb.width - std::ssize(sign);
    if (least > std::ssize(digits))
        digits.insert(0, static_cast<std::size_t>(least) - digits.size(), '0');
    if (verb.sharp && verb.is("bxX")) digits.insert(0, {'0', verb.letter});
    if (verb.sharp && verb.is("o") && !digits.starts_with('0')) digits.insert(0, "0");
    if (verb.is("O")) digits.insert(0, "0o");
    verb.zero = false;
    return padded(verb, sign + (verb.is("X") ? in_capitals(digits) : digits), true);
}

std::string fraction(const Verb& verb, double value) {
    if (!std::isfinite(value))
        return padded({.minus = verb.minus, .width = verb.width}, number_text(value), false);
    if (verb.is("gG") && verb.precision < 0) {
        const std::string text = with_sign(verb, number_text(value));
        return padded(verb, verb.is("G") ? in_capitals(text) : text, true);
    }
    const std::string format = std::string{"%.*"} + (verb.is("xX") ? 'a' : verb.letter);
    const auto precision = static_cast<int>(verb.precision);
    const int size = std::snprintf(nullptr, 0, format.c_str(), precision, value);
    std::string out(static_cast<std::size_t>(std::max(size, 0)) + 1, '\0');
    (void)std::snprintf(out.data(), out.size(), format.c_str(), precision, value);
    out.pop_back();
    // Go prints at least two digits in the exponent.
    if (verb.is("xX") && out.find('p') + 3 == out.size()) out.insert(out.size() - 1, "0");
    return padded(verb, with_sign(verb, verb.is("X") ? in_capitals(out) : out), true);
}

std::string_view cut(const Verb& verb, std::string_view text) {
    if (verb.precision < 0) return text;
    std::string_view rest = text;
    for (std::int64_t i = 0; i < verb.precision && !rest.empty(); ++i) (void)take_character(rest);
    return text.substr(0, text.size() - rest.size());
}

std::string hexadecimal(const Verb& verb, std::string_view text) {
    if (verb.precision >= 0) text = text.substr(0, static_cast<std::size_t>(verb.precision));
    const std::string prefix = verb.sharp ? std::string{'0', verb.letter} : "";
    const std::size_t step = verb.blank ? 1 : text.size();
    std::string out;
    for (std::size_t at = 0; at < text.size(); at += step) {
        spend_steps();
        out += (at > 0 ? " " : "") + prefix + hex_text(text.substr(at, step), verb.is("X"));
    }
    return out;
}

std::string character(const Verb& verb, std::int64_t number) {
    const bool is_valid = number >= 0 && number <= 0x10FFFF && (number < 0xD800 || number > 0xDFFF);
    const char32_t point = is_valid ? static_cast<char32_t>(number) : replacement_character;
    const std::string text = text_of_character(point);
    if (!verb.is("U")) return verb.is("q") ? quoted_text(text, '\'', verb.plus) : text;
    const std::string code =
        integer({.precision = 4, .letter = 'X'}, static_cast<std::uint64_t>(number), false);
    return "U+" + code + (verb.sharp && is_valid && is_printable(point) ? " '" + text + "'" : "");
}

std::string quoted_string(const Verb& verb, std::string_view text) {
    const auto needs_escape = [](unsigned char c) {
        return c == '`' || c == 0x7F || (c < ' ' && c != '\t');
    };
    if (verb.is("q") && verb.sharp && std::ranges::none_of(text, needs_escape))
        return '`' + std::string{text} + '`';
    return quoted_text(text, '"', verb.plus);
}

// Formats a scalar, or returns nullopt if the verb does not fit its type. Unlike in Go, %s accepts
// numbers and booleans, and %d and %f accept any number that they can represent. The reason is that
// the JSON data of -t has lost its Go types.
std::optional<std::string> scalar(const Verb& verb, const JsonValue& value) {
    if (const auto* const text = value.text()) {
        if (verb.is("q") || (verb.is("v") && verb.sharp))
            return padded(verb, quoted_string(verb, cut(verb, *text)), false);
        if (verb.is("xX")) return padded(verb, hexadecimal(verb, *text), false);
        if (verb.is("vs")) return padded(verb, std::string{cut(verb, *text)}, false);
    } else if (const auto* const whole = value.integer()) {
        const auto bits = static_cast<std::uint64_t>(*whole);
        if (verb.is("vsbdoOxX")) return integer(verb, *whole < 0 ? 0 - bits : bits, *whole < 0);
        if (verb.is("cqU")) return padded(verb, character(verb, *whole), false);
        if (verb.is("eEfFgG")) return fraction(verb, static_cast<double>(*whole));
    } else if (value.large() != nullptr) {
        if (verb.is("vsbdoOxX")) return integer(verb, *value.large(), false);
    } else if (const auto* const real = value.real()) {
        if (verb.is("vseEfFgGxX")) return fraction(verb.is("vs") ? verb.with('g') : verb, *real);
        if (verb.is("d") && std::abs(*real) < 9e18 && *real == std::trunc(*real))
            return scalar(verb, integer_in(value));
    } else if (verb.is(value.is_null() ? "v" : "vst")) {
        return padded(verb, shown(value), false);
    }
    return std::nullopt;
}

void append_formatted(std::string& out, const Verb& verb, const JsonValue& given, bool is_element);

// Formats a list or map by applying the verb to each element. %#v prints Go syntax.
void append_collection(std::string& out, const Verb& verb, const JsonValue& value) {
    const bool is_syntax = verb.is("v") && verb.sharp;
    const char* const separator = is_syntax ? ", " : " ";
    out += is_syntax ? type_name(value) + '{' : value.array() != nullptr ? "[" : "map[";
    if (const auto* const list = value.array()) {
        for (const JsonValue& one : *list) {
            if (&one != &list->front()) out += separator;
            append_formatted(out, verb, one, true);
        }
    } else {
        for (const auto& one : *value.object()) {
            if (&one != &value.object()->front()) out += separator;
            append_formatted(out, verb, one.first, true);
            out += ':';
            append_formatted(out, verb, one.second, true);
        }
    }
    out += is_syntax ? '}' : ']';
}

void append_formatted(std::string& out, const Verb& verb, const JsonValue& given, bool is_element) {
    spend_steps(1 + static_cast<std::size_t>(std::max(verb.width, verb.precision)) / 64);
    const JsonValue* const printed = verb.is("vsqxX") ? field_of(given, printed_field) : nullptr;
    const JsonValue& value = printed != nullptr ? *printed : content_of(given);
    if (value.array() != nullptr || value.object() != nullptr) {
        append_collection(out, verb, value);
    } else if (value.is_null() && is_element) {
        out += verb.is("v") && verb.sharp ? "interface {}(nil)" : "<nil>";
    } else if (const auto text = scalar(verb, value)) {
        out += *text;
    } else {
        const std::string type = value.is_null() ? "" : type_name(value) + '=';
        out += std::string{"%!"} + verb.letter + '(' + type + *scalar(verb.with('v'), value) + ')';
    }
    check_text_size(out.size());
}

std::string formatted(Verb verb, const JsonValue& value, const Style& style) {
    if (verb.is("T")) return padded(verb, type_name(value), false);
    if (verb.is("v")) verb.plus = false;  // in %+v, the plus requests field names, not a sign
    if (verb.is("v") && !verb.sharp && verb.width == 0 && verb.precision < 0)
        return shown(value, style);
    std::string out;
    append_formatted(out, verb, value, false);
    return out;
}

class Printf {
public:
    Printf(const Arguments& arguments, const Style& style)
        : arguments_{&arguments}, style_{&style}, format_{string_in(arguments[0])} {}

    std::string text() {
        std::string out;
        while (at_ < format_.size()) {
            const std::size_t percent = std::min(format_.find('%', at_), format_.size());
            out += format_.substr(at_, percent - at_);
            at_ = percent + 1;
            if (percent < format_.size()) out += one();
            check_text_size(out.size());
        }
        if (!named_ && next_ < arguments_->size()) out += extra();
        return out;
    }

private:
    std::string one() {
        spend_steps(2);
        Verb verb = flags();
        std::string complaint;
        is_bad_index_ = false;
        index();
        if (const auto width = count(verb.minus))
            verb.width = *width;
        else
            complaint += "%!(BADWIDTH)";
        if (take('.')) {
            index();
            bool ignored = false;
            verb.precision = count(ignored).value_or(-1);
            if (verb.precision < 0) complaint += "%!(BADPREC)";
        }
        index();
        if (at_ >= format_.size()) return complaint + "%!(NOVERB)";
        verb.letter = format_[at_++];
        if (verb.letter == '%') return complaint + "%";
        // A multi-byte verb is always invalid. Read all its bytes, so that the error can show it.
        std::string_view rest = format_.substr(at_ - 1);
        (void)take_character(rest);
        const std::string tail{format_.substr(at_, format_.size() - rest.size() - at_)};
        at_ += tail.size();
        if (is_bad_index_ || next_ >= arguments_->size())
            return complaint + "%!" + verb.letter + tail +
                   (is_bad_index_ ? "(BADINDEX)" : "(MISSING)");
        const JsonValue& value = (*arguments_)[next_++];
        spend_reading(size_of(value), 2);  // "%[1]v" can reuse a value any number of times
        std::string text = formatted(verb, value, *style_);
        if (!tail.empty() && text.starts_with("%!")) text.insert(3, tail);
        return complaint + text;
    }

    Verb flags() {
        Verb verb;
        for (; at_ < format_.size(); ++at_) {
            const char c = format_[at_];
            if (c == '-')
                verb.minus = true;
            else if (c == '+')
                verb.plus = true;
            else if (c == ' ')
                verb.blank = true;
            else if (c == '0')
                verb.zero = true;
            else if (c == '#')
                verb.sharp = true;
            else
                break;
        }
        return verb;
    }

    bool take(char c) {
        if (at_ >= format_.size() || format_[at_] != c) return false;
        ++at_;
        return true;
    }

    // Reads a width or precision: digits, or the next argument for `*`. Returns nullopt if that
    // argument is missing or not a number.
    std::optional<std::int64_t> count(bool& minus) {
        std::int64_t value = 0;
        if (take('*')) {
            if (next_ >= arguments_->size()) return std::nullopt;
            const JsonValue& given = content_of((*arguments_)[next_++]);
            if (!number_of(given)) return std::nullopt;
            value = integer_of(given);
            minus = minus || value < 0;
            value = value < 0 && value > -width_max ? -value : value;
        } else {
            const char* const from = format_.data() + at_;
            const auto read = std::from_chars(from, format_.data() + format_.size(), value);
            at_ += static_cast<std::size_t>(read.ptr - from);
            if (read.ec == std::errc::result_out_of_range) value = width_max + 1;
        }
        if (value > width_max || value < 0) refuse(std::string{format_} + " is too wide");
        return value;
    }

    // Reads an explicit argument index such as "[2]", which counts from 1.
    void index() {
        if (at_ >= format_.size() || format_[at_] != '[') return;
        std::size_t value = 0;
        const char* const end = format_.data() + format_.size();
        const auto read = std::from_chars(format_.data() + at_ + 1, end, value);
        const bool is_closed = read.ptr != end && *read.ptr == ']';
        at_ = static_cast<std::size_t>(read.ptr - format_.data()) + (is_closed ? 1 : 0);
        if (is_closed && value != 0 && value < arguments_->size())
            next_ = value;
        else
            is_bad_index_ = true;
        named_ = true;
    }

    [[nodiscard]] std::string extra() const {
        std::string out;
        for (std::size_t i = next_; i < arguments_->size(); ++i) {
            const JsonValue& one = (*arguments_)[i];
            out += (out.empty() ? "" : ", ") +
                   (one.is_null() ? "<nil>" : type_name(one) + "=" + shown(one));
        }
        return "%!(EXTRA " + out + ")";
    }

    const Arguments* arguments_;
    const Style* style_;
    std::string_view format_;
    std::size_t at_ = 0, next_ = 1;
    bool named_ = false, is_bad_index_ = false;
};

}  // namespace

std::string printf_text(const Arguments& arguments, const Style& style) {
    if (arguments.empty() || content_of(arguments[0]).text() == nullptr) refuse("needs a format");
    return Printf{arguments, style}.text();
}

}  // namespace drover::agent::go_template
