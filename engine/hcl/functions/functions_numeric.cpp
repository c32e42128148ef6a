// Functions over numbers.
#include <array>
#include <cmath>

#include "engine/hcl/function.hpp"

namespace drover::hcl {
namespace {

Value result_of(Arguments& arguments, double value) {
    if (!std::isfinite(value)) return arguments.fail("the result is out of range");
    return Value::number(Number{value});
}

Value result_of(Arguments& arguments, const Decimal& value) {
    const std::optional<Number> number = Number::from(value);
    return number ? Value::number(*number) : arguments.fail("the result is out of range");
}

Value absolute(Arguments& arguments) {
    const Decimal value = arguments.number(0).decimal();
    return result_of(arguments, value.is_negative() ? value.negated() : value);
}

Value ceil_of(Arguments& arguments) {
    const Decimal value = arguments.number(0).decimal();
    const Decimal whole = value.whole_part();
    return result_of(arguments, whole < value ? whole + Decimal{std::int64_t{1}} : whole);
}

Value floor_of(Arguments& arguments) {
    const Decimal value = arguments.number(0).decimal();
    const Decimal whole = value.whole_part();
    return result_of(arguments, whole > value ? whole - Decimal{std::int64_t{1}} : whole);
}

constexpr std::int64_t exponent_max = 1024;

Decimal power_of(Decimal base, std::int64_t exponent) {
    Decimal product{std::int64_t{1}};
    for (; exponent > 0; exponent /= 2) {
        if (exponent % 2 == 1) product = product * base;
        if (exponent > 1) base = base * base;
    }
    return product;
}

Value power(Arguments& arguments) {
    const Number base = arguments.number(0);
    const Number exponent = arguments.number(1);
    if (exponent.is_integer() && std::abs(*exponent.as_int64()) <= exponent_max) {
        const bool inverse = *exponent.as_int64() < 0;
        const Decimal product = power_of(base.decimal(), std::abs(*exponent.as_int64()));
        if (inverse && product.is_zero()) return arguments.fail("the result is out of range");
        return result_of(arguments, inverse ? Decimal{std::int64_t{1}} / product : product);
    }
    return result_of(arguments, std::pow(base.as_double(), exponent.as_double()));
}

// Exact where the number is a power of the base: log(1000, 10) is 3.
Value log_of(Arguments& arguments) {
    const Number value = arguments.number(0);
    const Number base = arguments.number(1);
    const double result = std::log(value.as_double()) / std::log(base.as_double());
    const double nearest = std::round(result);
    if (std::isfinite(result) && std::abs(nearest) <= static_cast<double>(exponent_max)) {
        const auto exponent = static_cast<std::int64_t>(nearest);
        const Decimal power = power_of(base.decimal(), std::abs(exponent));
        const Decimal one{std::int64_t{1}};
        if ((exponent < 0 ? power * value.decimal() : power) ==
            (exponent < 0 ? one : value.decimal())) {
            return Value::number(exponent);
        }
    }
    return result_of(arguments, result);
}

template <bool Largest>
Value extreme(Arguments& arguments) {
    Number best = arguments.number(0);
    for (std::size_t i = 1; i < arguments.size(); ++i) {
        const Number one = arguments.number(i);
        if (Largest ? best < one : one < best) best = one;
    }
    return Value::number(best);
}

Value signum(Arguments& arguments) {
    const Decimal value = arguments.number(0).decimal();
    return Value::number(std::int64_t{value.is_zero() ? 0 : value.is_negative() ? -1 : 1});
}

Value parseint(Arguments& arguments) {
    const std::string text = arguments.text(0);
    const std::int64_t base = arguments.integer(1);
    if (base < 2 || base > 62) return arguments.fail(1, "must be between 2 and 62");
    constexpr std::size_t size_max = 150;  // a longer number would be rounded
    if (text.size() > size_max) return arguments.fail(0, "has more than 150 digits");
    const bool negative = text.starts_with('-');
    const bool has_sign = negative || text.starts_with('+');
    Decimal value;
    for (const char c : std::string_view{text}.substr(has_sign ? 1 : 0)) {
        std::int64_t digit = 99;
        if (c >= '0' && c <= '9') digit = c - '0';
        if (c >= 'a' && c <= 'z') digit = c - 'a' + 10;
        if (c >= 'A' && c <= 'Z') digit = c - 'A' + (base <= 36 ? 10 : 36);
        if (digit >= base) return arguments.fail(0, "is no number of base " + std::to_string(base));
        value = value * Decimal{base} + Decimal{digit};
    }
    if (text.size() == (has_sign ? 1U : 0U)) return arguments.fail(0, "is empty");
    return result_of(arguments, negative ? value.negated() : value);
}

// These multiply long decimals many times.
std::size_t price_of_decimals(Arguments&) { return 1024; }

constexpr std::array table{
    Function{"abs", 1, 1, absolute},
    Function{"ceil", 1, 1, ceil_of},
    Function{"floor", 1, 1, floor_of},
    Function{"log", 2, 2, log_of, false, price_of_decimals},
    Function{"max", 1, Function::any_count, extreme<true>},
    Function{"min", 1, Function::any_count, extreme<false>},
    Function{"parseint", 2, 2, parseint, false, price_of_decimals},
    Function{"pow", 2, 2, power, false, price_of_decimals},
    Function{"signum", 1, 1, signum},
};

}  // namespace

std::span<const Function> numeric_functions() { return table; }

}  // namespace drover::hcl
