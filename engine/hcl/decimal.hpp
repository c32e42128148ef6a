// Decimal numbers: 0.1 is exactly one tenth, not the nearest binary fraction. Sums, differences and
// products are exact up to about 180 digits, and quotients are rounded there. Only 18 groups of
// nine digits are printed or compared, which hides the rounding errors of a few operations.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace drover::hcl {

// The value is 0.DIGITS times ten to the power of `point`. Zero has no digits.
struct Digits {
    bool negative = false;
    std::string digits{};  // no leading or trailing zeros
    std::int64_t point = 0;
};

class Decimal {
public:
    Decimal() = default;
    explicit Decimal(std::int64_t value);
    explicit Decimal(double value);  // `value` must be finite; uses its shortest decimal form

    // Parses digits with an optional sign, fraction and exponent. Returns nullopt for other text,
    // or if the exponent is out of range.
    static std::optional<Decimal> parse(std::string_view text);

    [[nodiscard]] bool is_zero() const { return groups_.empty(); }
    [[nodiscard]] bool is_negative() const { return negative_; }
    [[nodiscard]] bool is_whole() const;
    [[nodiscard]] Decimal whole_part() const;  // rounds towards zero
    [[nodiscard]] Decimal negated() const;

    [[nodiscard]] Digits digits() const;
    // Formats the magnitude of a whole number in a base up to 16.
    [[nodiscard]] std::string in_base(std::uint32_t base) const;

    friend Decimal operator+(const Decimal& left, const Decimal& right);
    friend Decimal operator-(const Decimal& left, const Decimal& right);
    friend Decimal operator*(const Decimal& left, const Decimal& right);
    // `right` must not be zero
    friend Decimal operator/(const Decimal& left, const Decimal& right);
    friend std::strong_ordering operator<=>(const Decimal& left, const Decimal& right);
    friend bool operator==(const Decimal& left, const Decimal& right) {
        return (left <=> right) == 0;
    }

private:
    using Groups = std::vector<std::uint32_t>;

    [[nodiscard]] std::int64_t top() const {
        return lowest_ + static_cast<std::int64_t>(groups_.size());
    }
    [[nodiscard]] std::uint32_t group(std::int64_t place) const;
    [[nodiscard]] Decimal rounded(std::int64_t lowest) const;  // drops the groups below `lowest`
    [[nodiscard]] Decimal visible() const;
    [[nodiscard]] Decimal times(std::uint32_t factor, std::int64_t place) const;
    void tidy();
    static std::strong_ordering compare_sizes(const Decimal& left, const Decimal& right);
    static Decimal add_sizes(const Decimal& left, const Decimal& right);
    static Decimal subtract_sizes(const Decimal& larger, const Decimal& smaller);

    // The magnitude is the sum of groups_[i] * 1e9^(lowest_ + i). The first and last groups are
    // never zero.
    bool negative_ = false;
    std::int64_t lowest_ = 0;
    Groups groups_{};
};

}  // namespace drover::hcl
