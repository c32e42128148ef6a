// printf, as Go's package fmt has it.
#include <algorithm>
#include <charconv>
#include <cstdio>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/values.hpp"
#include "engine/jobspec/hcl/characters.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

constexpr std::int64_t width_max = 1 << 20;

struct Verb {
    bool minus{}, plus{}, blank{}, zero{}, sharp{};
    std::int64_t width = 0, precision = -1;
    char letter = 'v';
    std::string text{};  // as it stands
};

const char* type_of(const JsonValue& value) {
    if (value.boolean() != nullptr) return "bool";
    if (value.integer() != nullptr || value.large() != nullptr) return "int";
    if (value.real() != nullptr) return "float64";
    if (value.text() != nullptr) return "string";
    return value.array() != nullptr ? "[]interface {}" : "map[string]interface {}";
}

std::string misplaced(char letter, const JsonValue& value) {
    if (value.is_null()) return std::string{"%!"} + letter + "(<nil>)";
    return std::string{"%!"} + letter + "(" + type_of(value) + "=" + shown(value) + ")";
}

// Zeros stand between sign and digits.
std::string padded(const Verb& verb, std::string text, bool number) {
    // Counting characters is slow, and none has more than four bytes.
    if (text.size() >= 4 * static_cast<std::size_t>(verb.width)) return text;
    spend_steps(text.size() / 4);
    const auto size = static_cast<std::int64_t>(hcl::character_count(text));
    const auto missing = static_cast<std::size_t>(std::max<std::int64_t>(verb.width - size, 0));
    if (verb.minus) return text + std::string(missing, ' ');
    if (!verb.zero || !number) return std::string(missing, ' ') + text;
    const bool has_sign =
        !text.empty() && std::string_view{"+- "}.find(text[0]) != std::string::npos;
    return text.insert(has_sign ? 1 : 0, missing, '0');
}

std::string with_sign(const Verb& verb, std::string text) {
    if (text.starts_with('-')) return text;
    return (verb.plus ? "+" : verb.blank ? " " : "") + text;
}

std::string integer(const Verb& verb, std::int64_t value) {
    const int base = verb.letter == 'b' ? 2 : verb.letter == 'o' ? 8 : verb.letter == 'd' ? 10 : 16;
    std::array<char, 72> room{};
    const auto magnitude =
        value < 0 ? 0 - static_cast<std::uint64_t>(value) : static_cast<std::uint64_t>(value);
    const auto end = std::to_chars(room.begin(), room.end(), magnitude, base).ptr;
    std::string digits{room.data(), end};
    if (verb.letter == 'X')
        std::ranges::transform(digits, digits.begin(),
                               [](char c) { return c >= 'a' ? static_cast<char>(c - 32) : c; });
    if (verb.precision > static_cast<std::int64_t>(digits.size()))
        digits.insert(0, static_cast<std::size_t>(verb.precision) - digits.size(), '0');
    if (verb.sharp && base == 16) digits.insert(0, verb.letter == 'X' ? "0X" : "0x");
    return padded(verb, with_sign(verb, (value < 0 ? "-" : "") + digits), verb.precision < 0);
}

std::string fraction(const Verb& verb, double value) {
    const bool general = verb.letter == 'g' || verb.letter == 'G';
    if (general && verb.precision < 0)
        return padded(verb, with_sign(verb, number_text(value)), true);
    const std::string format = std::string{"%.*"} + verb.letter;
    const int precision = verb.precision < 0 ? 6 : static_cast<int>(verb.precision);
    const int size = std::snprintf(nullptr, 0, format.c_str(), precision, value);
    std::string out(static_cast<std::size_t>(std::max(size, 0)) + 1, '\0');
    (void)std::snprintf(out.data(), out.size(), format.c_str(), precision, value);
    out.pop_back();
    return padded(verb, with_sign(verb, std::move(out)), true);
}

std::string cut(const Verb& verb, std::string text) {
    if (verb.precision < 0) return text;
    std::string out;
    std::int64_t count = 0;
    for (const char c : text) {
        const bool begins = (static_cast<unsigned char>(c) & 0xC0U) != 0x80U;
        if (begins && ++count > verb.precision) break;
        out += c;
    }
    return out;
}

std::string hexadecimal(const Verb& verb, const std::string& text) {
    check_text_size(2 * text.size());
    const std::string_view digits = verb.letter == 'X' ? "0123456789ABCDEF" : "0123456789abcdef";
    std::string out;
    for (const char c : text) {
        out += digits[static_cast<unsigned char>(c) >> 4U];
        out += digits[static_cast<unsigned char>(c) & 15U];
    }
    return out;
}

std::string character(char letter, char32_t point) {
    const std::string text = hcl::utf8_of(std::u32string(1, point));
    return letter == 'q' ? "'" + text + "'" : text;
}

std::string formatted(const Verb& verb, const JsonValue& value, const Style& style) {
    const auto is = [&](std::string_view letters) {
        return letters.find(verb.letter) != std::string_view::npos;
    };
    if (is("T")) return padded(verb, value.is_null() ? "<nil>" : type_of(value), false);
    if (is("v") && value.integer() != nullptr) {
        Verb decimal = verb;
        decimal.letter = 'd';
        return integer(decimal, *value.integer());
    }
    if (is("v") && value.real() != nullptr) {
        Verb general = verb;
        general.letter = 'g';
        return fraction(general, *value.real());
    }
    if (is("vs")) return padded(verb, cut(verb, shown(value, style)), false);
    if (is("t") && value.boolean() != nullptr) return padded(verb, shown(value), false);
    if (is("bdoxX") && value.integer() != nullptr) return integer(verb, *value.integer());
    if (is("eEfFgG") && number_of(value) && (value.real() != nullptr || value.integer() != nullptr))
        return fraction(verb, *number_of(value));
    if (is("q") && value.text() != nullptr)
        return padded(verb, quoted_text(cut(verb, *value.text())), false);
    if (is("xX") && value.text() != nullptr)
        return padded(verb, hexadecimal(verb, *value.text()), false);
    if (is("cq") && value.integer() != nullptr && *value.integer() > 0 &&
        *value.integer() <= 0x10FFFF)
        return padded(verb, character(verb.letter, static_cast<char32_t>(*value.integer())), false);
    return misplaced(verb.letter, value);
}

class Printf {
public:
    Printf(const Arguments& arguments, const Style& style)
        : arguments_{&arguments}, style_{&style}, format_{*arguments[0].text()} {}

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
        index();
        verb.width = count(verb.width, verb.minus);
        if (take('.')) {
            index();
            bool ignored = false;
            verb.precision = count(0, ignored);
        }
        index();
        if (at_ >= format_.size()) return "%!(NOVERB)";
        verb.letter = format_[at_++];
        if (verb.letter == '%') return "%";
        if (next_ >= arguments_->size()) return std::string{"%!"} + verb.letter + "(MISSING)";
        const JsonValue& value = (*arguments_)[next_++];
        spend_reading(size_of(value), 2);  // "%[1]v" may name it any number of times
        spend_steps(static_cast<std::size_t>(std::max(verb.width, verb.precision)) / 64);
        return formatted(verb, value, *style_);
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

    // Digits, or the next argument for a star.
    std::int64_t count(std::int64_t otherwise, bool& minus) {
        std::int64_t value = otherwise;
        if (take('*')) {
            const bool there = next_ < arguments_->size();
            const auto* const given = there ? (*arguments_)[next_++].integer() : nullptr;
            if (given != nullptr) value = *given;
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

    // "[2]": which argument is next, counted from 1.
    void index() {
        if (at_ >= format_.size() || format_[at_] != '[') return;
        std::size_t value = 0;
        const char* const end = format_.data() + format_.size();
        const auto read = std::from_chars(format_.data() + at_ + 1, end, value);
        if (read.ptr == end || *read.ptr != ']' || value == 0 || value >= arguments_->size())
            refuse("there is no such argument: " + std::string{format_.substr(at_)});
        at_ = static_cast<std::size_t>(read.ptr - format_.data()) + 1;
        next_ = value;
        named_ = true;
    }

    [[nodiscard]] std::string extra() const {
        std::string out;
        for (std::size_t i = next_; i < arguments_->size(); ++i) {
            const JsonValue& one = (*arguments_)[i];
            out += (out.empty() ? "" : ", ") +
                   (one.is_null() ? "<nil>" : std::string{type_of(one)} + "=" + shown(one));
        }
        return "%!(EXTRA " + out + ")";
    }

    const Arguments* arguments_;
    const Style* style_;
    std::string_view format_;
    std::size_t at_ = 0, next_ = 1;
    bool named_ = false;
};

}  // namespace

std::string printf_text(const Arguments& arguments, const Style& style) {
    if (arguments.empty() || arguments[0].text() == nullptr) refuse("needs a format");
    return Printf{arguments, style}.text();
}

}  // namespace drover::agent::go_template
