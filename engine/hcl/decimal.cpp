// Schoolbook arithmetic on groups of nine decimal digits.
#include "engine/hcl/decimal.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "engine/base/ensure.hpp"

namespace drover::hcl {
namespace {

constexpr std::uint64_t group_base = 1'000'000'000;
constexpr std::int64_t group_digits = 9;
constexpr std::int64_t groups_seen = 18;
constexpr std::int64_t groups_of_sums = 20;
constexpr std::int64_t groups_kept = 21;
constexpr std::int64_t exponent_max = 1'000'000;

bool is_decimal_digit(char c) { return c >= '0' && c <= '9'; }

std::size_t count_digits(std::string_view text) {
    return static_cast<std::size_t>(std::find_if_not(text.begin(), text.end(), is_decimal_digit) -
                                    text.begin());
}

// Parses the exponent after a number's digits. Returns 0 for empty text and nullopt if malformed.
std::optional<std::int64_t> parse_exponent(std::string_view text) {
    if (text.empty()) return 0;
    if (text.front() != 'e' && text.front() != 'E') return std::nullopt;
    text.remove_prefix(1);
    const bool negative = text.starts_with('-');
    if (negative || text.starts_with('+')) text.remove_prefix(1);
    if (text.empty() || count_digits(text) != text.size()) return std::nullopt;
    std::int64_t value = 0;
    for (const char c : text) value = std::min(value * 10 + (c - '0'), exponent_max + 1);
    if (value > exponent_max) return std::nullopt;
    return negative ? -value : value;
}

}  // namespace

Decimal::Decimal(std::int64_t value) : negative_{value < 0} {
    std::uint64_t size = static_cast<std::uint64_t>(value);
    if (negative_) size = ~size + 1;
    for (; size > 0; size /= group_base) {
        groups_.push_back(static_cast<std::uint32_t>(size % group_base));
    }
    tidy();
}

Decimal::Decimal(double value) {
    ENSURE(std::isfinite(value));
    std::array<char, 64> buffer{};
    const auto written = std::to_chars(buffer.data(), buffer.data() + buffer.size(), value,
                                       std::chars_format::scientific);
    *this = *parse(std::string_view{buffer.data(), written.ptr});
}

std::optional<Decimal> Decimal::parse(std::string_view text) {
    Decimal result;
    result.negative_ = text.starts_with('-');
    if (result.negative_ || text.starts_with('+')) text.remove_prefix(1);
    const std::size_t whole = count_digits(text);
    if (whole == 0) return std::nullopt;
    std::string digits{text.substr(0, whole)};
    text.remove_prefix(whole);
    std::size_t fraction = 0;
    if (text.starts_with('.')) {
        text.remove_prefix(1);
        fraction = count_digits(text);
        digits += text.substr(0, fraction);
        text.remove_prefix(fraction);
    }
    const std::optional<std::int64_t> exponent = parse_exponent(text);
    if (!exponent) return std::nullopt;
    // Pad the digits with zeros to a group boundary.
    std::int64_t last = *exponent - static_cast<std::int64_t>(fraction);
    const std::int64_t beyond = ((last % group_digits) + group_digits) % group_digits;
    digits.append(static_cast<std::size_t>(beyond), '0');
    last -= beyond;
    result.lowest_ = last / group_digits;
    for (std::size_t end = digits.size(); end > 0;) {
        const std::size_t start = end > group_digits ? end - group_digits : 0;
        std::uint32_t group = 0;
        std::from_chars(digits.data() + start, digits.data() + end, group);
        result.groups_.push_back(group);
        end = start;
    }
    result.tidy();
    return result.rounded(result.top() - groups_kept);
}

void Decimal::tidy() {
    while (!groups_.empty() && groups_.back() == 0) groups_.pop_back();
    const auto first =
        std::find_if(groups_.begin(), groups_.end(), [](std::uint32_t one) { return one != 0; });
    lowest_ += first - groups_.begin();
    groups_.erase(groups_.begin(), first);
    if (!groups_.empty()) return;
    negative_ = false;
    lowest_ = 0;
}

std::uint32_t Decimal::group(std::int64_t place) const {
    if (place < lowest_ || place >= top()) return 0;
    return groups_[static_cast<std::size_t>(place - lowest_)];
}

Decimal Decimal::rounded(std::int64_t lowest) const {
    if (lowest <= lowest_) return *this;
    Decimal result;
    result.negative_ = negative_;
    result.lowest_ = lowest;
    for (std::int64_t place = lowest; place < top(); ++place)
        result.groups_.push_back(group(place));
    bool carry = group(lowest - 1) >= group_base / 2;
    for (std::size_t i = 0; carry; ++i) {
        if (i == result.groups_.size()) result.groups_.push_back(0);
        carry = ++result.groups_[i] == group_base;
        if (carry) result.groups_[i] = 0;
    }
    result.tidy();
    return result;
}

Decimal Decimal::visible() const { return rounded(top() - groups_seen); }

bool Decimal::is_whole() const { return visible().lowest_ >= 0; }

Decimal Decimal::whole_part() const {
    Decimal result = visible();
    if (result.lowest_ >= 0) return result;
    const std::int64_t dropped =
        std::min(-result.lowest_, static_cast<std::int64_t>(result.groups_.size()));
    result.groups_.erase(result.groups_.begin(), result.groups_.begin() + dropped);
    result.lowest_ += dropped;
    result.tidy();
    return result;
}

Decimal Decimal::negated() const {
    Decimal result = *this;
    result.negative_ = !negative_ && !is_zero();
    return result;
}

Digits Decimal::digits() const {
    const Decimal seen = visible();
    Digits result{seen.negative_, {}, 0};
    for (auto one = seen.groups_.rbegin(); one != seen.groups_.rend(); ++one) {
        const std::string text = std::to_string(*one);
        const bool first = result.digits.empty();
        if (first) result.point = static_cast<std::int64_t>(text.size());
        if (!first) result.digits.append(group_digits - text.size(), '0');
        result.digits += text;
    }
    if (!seen.is_zero()) result.point += (seen.top() - 1) * group_digits;
    result.digits.erase(result.digits.find_last_not_of('0') + 1);
    return result;
}

std::string Decimal::in_base(std::uint32_t base) const {
    constexpr std::string_view names = "0123456789abcdef";
    const Decimal whole = whole_part();
    Groups rest(static_cast<std::size_t>(whole.lowest_), 0);
    rest.insert(rest.end(), whole.groups_.begin(), whole.groups_.end());
    std::string text;
    while (!rest.empty()) {
        std::uint64_t remainder = 0;
        for (auto one = rest.rbegin(); one != rest.rend(); ++one) {
            const std::uint64_t value = remainder * group_base + *one;
            *one = static_cast<std::uint32_t>(value / base);
            remainder = value % base;
        }
        text += names[remainder];
        while (!rest.empty() && rest.back() == 0) rest.pop_back();
    }
    std::reverse(text.begin(), text.end());
    return text.empty() ? "0" : text;
}

std::strong_ordering Decimal::compare_sizes(const Decimal& left, const Decimal& right) {
    if (left.is_zero() || right.is_zero()) return !left.is_zero() <=> !right.is_zero();
    if (left.top() != right.top()) return left.top() <=> right.top();
    const std::int64_t end = std::min(left.lowest_, right.lowest_);
    for (std::int64_t place = left.top() - 1; place >= end; --place) {
        if (left.group(place) != right.group(place)) {
            return left.group(place) <=> right.group(place);
        }
    }
    return std::strong_ordering::equal;
}

Decimal Decimal::add_sizes(const Decimal& left, const Decimal& right) {
    Decimal sum;
    sum.lowest_ = std::min(left.lowest_, right.lowest_);
    std::uint64_t carry = 0;
    for (std::int64_t place = sum.lowest_; place < std::max(left.top(), right.top()) || carry > 0;
         ++place) {
        const std::uint64_t value = std::uint64_t{left.group(place)} + right.group(place) + carry;
        sum.groups_.push_back(static_cast<std::uint32_t>(value % group_base));
        carry = value / group_base;
    }
    return sum;
}

Decimal Decimal::subtract_sizes(const Decimal& larger, const Decimal& smaller) {
    Decimal difference;
    difference.lowest_ = std::min(larger.lowest_, smaller.lowest_);
    std::uint64_t borrow = 0;
    for (std::int64_t place = difference.lowest_; place < larger.top(); ++place) {
        const std::uint64_t value =
            group_base + larger.group(place) - smaller.group(place) - borrow;
        difference.groups_.push_back(static_cast<std::uint32_t>(value % group_base));
        borrow = value < group_base ? 1 : 0;
    }
    return difference;
}

// The result is rounded at the larger operand's scale, so subtracting nearly equal numbers does not
// expose their rounding errors.
Decimal operator+(const Decimal& left, const Decimal& right) {
    if (left.is_zero()) return right;
    if (right.is_zero()) return left;
    const bool left_larger = Decimal::compare_sizes(left, right) >= 0;
    const Decimal& larger = left_larger ? left : right;
    const Decimal& smaller = left_larger ? right : left;
    Decimal sum = left.negative_ == right.negative_ ? Decimal::add_sizes(larger, smaller)
                                                    : Decimal::subtract_sizes(larger, smaller);
    sum.negative_ = larger.negative_;
    sum.tidy();
    return sum.rounded(larger.top() - groups_of_sums);
}

Decimal operator-(const Decimal& left, const Decimal& right) { return left + right.negated(); }

// Returns the exact product of the magnitude, `factor` and 1e9^place.
Decimal Decimal::times(std::uint32_t factor, std::int64_t place) const {
    Decimal product;
    product.lowest_ = lowest_ + place;
    std::uint64_t carry = 0;
    for (const std::uint32_t one : groups_) {
        carry += std::uint64_t{one} * factor;
        product.groups_.push_back(static_cast<std::uint32_t>(carry % group_base));
        carry /= group_base;
    }
    if (carry > 0) product.groups_.push_back(static_cast<std::uint32_t>(carry));
    product.tidy();
    return product;
}

Decimal operator*(const Decimal& left, const Decimal& right) {
    Decimal product;
    product.negative_ = left.negative_ != right.negative_;
    product.lowest_ = left.lowest_ + right.lowest_;
    product.groups_.assign(left.groups_.size() + right.groups_.size(), 0);
    for (std::size_t i = 0; i < left.groups_.size(); ++i) {
        std::uint64_t carry = 0;
        for (std::size_t j = 0; j < right.groups_.size() || carry > 0; ++j) {
            const std::uint64_t factor = j < right.groups_.size() ? right.groups_[j] : 0;
            const std::uint64_t value = product.groups_[i + j] + left.groups_[i] * factor + carry;
            product.groups_[i + j] = static_cast<std::uint32_t>(value % group_base);
            carry = value / group_base;
        }
    }
    product.tidy();
    return product.rounded(product.top() - groups_kept);
}

// Long division. Each group of the quotient is found by binary search.
Decimal operator/(const Decimal& left, const Decimal& right) {
    ENSURE(!right.is_zero());
    Decimal rest = left;
    rest.negative_ = false;
    Decimal quotient;
    std::int64_t place = left.top() - right.top();
    const std::int64_t end = place - groups_kept - 1;
    for (; place >= end; --place) {
        std::uint32_t low = 0;
        std::uint32_t high = group_base - 1;
        while (low < high) {
            const std::uint32_t middle = low + (high - low + 1) / 2;
            if (Decimal::compare_sizes(right.times(middle, place), rest) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        quotient.groups_.push_back(low);
        rest = Decimal::subtract_sizes(rest, right.times(low, place));
        rest.tidy();
        if (rest.is_zero()) break;
    }
    std::reverse(quotient.groups_.begin(), quotient.groups_.end());
    quotient.lowest_ = std::max(place, end);
    quotient.negative_ = left.negative_ != right.negative_;
    quotient.tidy();
    return quotient.rounded(quotient.top() - groups_kept);
}

std::strong_ordering operator<=>(const Decimal& left, const Decimal& right) {
    const Decimal one = left.visible();
    const Decimal other = right.visible();
    if (one.negative_ != other.negative_) return other.negative_ <=> one.negative_;
    return one.negative_ ? Decimal::compare_sizes(other, one) : Decimal::compare_sizes(one, other);
}

}  // namespace drover::hcl
