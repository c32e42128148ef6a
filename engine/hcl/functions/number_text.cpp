// Rounds and pads numbers for printing. Ties round to even.
#include "engine/hcl/functions/number_text.hpp"

#include <algorithm>

#include "engine/base/strings.hpp"

namespace drover::hcl {
namespace {

// Rounds to `count` digits. The result has no digits if the number rounds to zero.
Digits rounded(Digits value, std::int64_t count) {
    const auto size = static_cast<std::int64_t>(value.digits.size());
    if (count >= size) return value;
    if (count < 0) return Digits{value.negative, {}, 0};
    const auto kept = static_cast<std::size_t>(count);
    const bool odd = kept > 0 && (value.digits[kept - 1] - '0') % 2 == 1;
    const bool half = value.digits[kept] == '5' && kept + 1 == value.digits.size();
    const bool up = half ? odd : value.digits[kept] >= '5';
    value.digits.resize(kept);
    while (up && !value.digits.empty() && value.digits.back() == '9') value.digits.pop_back();
    if (up && value.digits.empty()) {
        value.digits = "1";
        ++value.point;
    } else if (up) {
        ++value.digits.back();
    }
    value.digits.erase(value.digits.find_last_not_of('0') + 1);
    return value;
}

char digit_at(const Digits& value, std::int64_t place) {
    const bool inside = place >= 0 && place < static_cast<std::int64_t>(value.digits.size());
    return inside ? value.digits[static_cast<std::size_t>(place)] : '0';
}

std::string fixed(const Digits& value, std::int64_t places) {
    std::string text;
    for (std::int64_t place = 0; place < value.point; ++place) text += digit_at(value, place);
    if (text.empty()) text = "0";
    if (places > 0) text += '.';
    for (std::int64_t place = 0; place < places; ++place) {
        text += digit_at(value, value.point + place);
    }
    return text;
}

std::string scientific(const Digits& value, std::int64_t places) {
    std::string text{digit_at(value, 0)};
    if (places > 0) text += '.';
    for (std::int64_t place = 1; place <= places; ++place) text += digit_at(value, place);
    const std::int64_t exponent = value.digits.empty() ? 0 : value.point - 1;
    const std::string number = std::to_string(std::abs(exponent));
    return text + (exponent < 0 ? "e-" : "e+") + (number.size() < 2 ? "0" : "") + number;
}

// Uses scientific notation if the number is very small, or has more integer digits than the
// precision.
std::string general(Digits value, std::optional<std::size_t> precision) {
    constexpr std::int64_t shortest = 6;
    std::int64_t limit = shortest;
    if (precision) {
        limit = std::max<std::int64_t>(1, static_cast<std::int64_t>(*precision));
        value = rounded(std::move(value), limit);
        const auto size = static_cast<std::int64_t>(value.digits.size());
        if (limit > size && size >= value.point) limit = size;
    }
    const auto size = static_cast<std::int64_t>(value.digits.size());
    const std::int64_t exponent = value.digits.empty() ? 0 : value.point - 1;
    if (exponent < -4 || exponent >= std::max<std::int64_t>(limit, 1)) {
        return scientific(value, size - 1);
    }
    return fixed(value, std::max<std::int64_t>(size - value.point, 0));
}

std::string sign_of(const Verb& verb, bool negative) {
    if (negative) return "-";
    return verb.plus ? "+" : verb.space ? " " : "";
}

std::string laid_out(const Verb& verb, const std::string& sign, const std::string& digits,
                     bool zeros) {
    const std::size_t size = sign.size() + digits.size();
    const std::size_t missing = verb.width > size ? verb.width - size : 0;
    if (zeros) return sign + std::string(missing, '0') + digits;
    if (verb.minus) return sign + digits + std::string(missing, ' ');
    return std::string(missing, ' ') + sign + digits;
}

}  // namespace

std::string integer_text(const Verb& verb, const Decimal& value) {
    const std::uint32_t base = verb.letter == 'b'   ? 2
                               : verb.letter == 'o' ? 8
                               : verb.letter == 'd' ? 10
                                                    : 16;
    std::string digits = value.in_base(base);
    const std::size_t wanted = verb.precision.value_or(0);
    if (digits.size() < wanted) digits.insert(0, wanted - digits.size(), '0');
    std::string sign = sign_of(verb, value.is_negative());
    if (verb.alternate && base != 10) {
        sign += base == 2 ? "0b" : base == 8 ? "0" : verb.letter == 'X' ? "0X" : "0x";
    }
    if (verb.letter == 'X') digits = ascii_upper(digits);
    return laid_out(verb, sign, digits, verb.zero && !verb.minus && !verb.precision);
}

std::string fraction_text(const Verb& verb, const Decimal& value) {
    constexpr std::size_t usual = 6;
    const auto places = static_cast<std::int64_t>(verb.precision.value_or(usual));
    const Digits digits = value.digits();
    std::string text;
    if (verb.letter == 'f') {
        text = fixed(rounded(digits, digits.point + places), places);
    } else if (verb.letter == 'e' || verb.letter == 'E') {
        text = scientific(rounded(digits, places + 1), places);
    } else {
        text = general(digits, verb.precision);
    }
    if (verb.letter == 'E' || verb.letter == 'G') text = ascii_upper(text);
    return laid_out(verb, sign_of(verb, value.is_negative()), text, verb.zero);
}

std::string general_text(const Decimal& value) {
    return (value.is_negative() ? "-" : "") + general(value.digits(), std::nullopt);
}

}  // namespace drover::hcl
