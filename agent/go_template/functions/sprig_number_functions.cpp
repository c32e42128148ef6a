// Sprig's number conversions, arithmetic and sequences.
#include <algorithm>
#include <cmath>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/values.hpp"
#include "engine/base/saturating.hpp"
#include "engine/hcl/decimal.hpp"

namespace drover::agent::go_template {
namespace {

using hcl::Decimal;
using schema::JsonValue;

JsonValue decimal_integer(Given all) {
    if (all[0].text() == nullptr) return integer_of(all[0]);
    const std::string& text = *all[0].text();
    if (const auto whole = parse_whole(text, 10)) return *whole;
    const std::size_t sign = text.find_first_of("+-") == 0 ? 1 : 0;
    const bool is_too_large =
        text.size() > sign && text.find_first_not_of("0123456789", sign) == std::string::npos;
    return !is_too_large ? std::int64_t{0} : text[0] == '-' ? INT64_MIN : INT64_MAX;
}

JsonValue integer_sum(Given all) {
    std::int64_t out = 0;
    for (const auto& one : all) {
        if (__builtin_add_overflow(out, integer_of(one), &out)) refuse("the result is too large");
    }
    return out;
}

Decimal decimal_of(const JsonValue& value) {
    const double number = real_of(value);
    if (!std::isfinite(number)) refuse(number_text(number) + " is not a finite number");
    spend_steps(50);
    return Decimal{number};
}

// Divides, and rounds the result to 16 decimal places.
Decimal quotient(const Decimal& a, const Decimal& b) {
    if (b.is_zero()) refuse("nothing can be divided by 0");
    spend_steps(1000);
    const Decimal exact = a / b * Decimal{1e16};
    return (exact + Decimal{exact.is_negative() ? -0.5 : 0.5}).whole_part() * Decimal{1e-16};
}

// Calculates in decimal arithmetic, so that 0.1 + 0.2 is exactly 0.3.
template <char operation>
JsonValue decimal_result(Given all) {
    Decimal out = all.empty() ? Decimal{} : decimal_of(all[0]);
    for (std::size_t i = 1; i < all.size(); ++i) {
        const Decimal next = decimal_of(all[i]);
        out = operation == '+'   ? out + next
              : operation == '-' ? out - next
              : operation == '*' ? out * next
                                 : quotient(out, next);
    }
    const hcl::Digits digits = out.digits();
    const double size =
        parse_real("0." + digits.digits + "e" + std::to_string(digits.point)).value_or(HUGE_VAL);
    return digits.negative ? -size : size;
}

template <JsonValue (*Add)(Given)>
JsonValue successor(Given all) {
    const JsonValue one{1};
    return Add({all[0], one});
}

template <bool is_largest>
JsonValue extreme_real(Given all) {
    double out = real_of(all[0]);
    for (const auto& one : all)
        out = is_largest ? std::max(out, real_of(one)) : std::min(out, real_of(one));
    return out;
}

// Rounds up if the fractional part is at least the third argument (default 0.5), and otherwise
// down. Negative numbers always round down.
JsonValue rounded(Given all) {
    const double scale = std::pow(10.0, static_cast<double>(integer_of(all[1])));
    const double scaled = real_of(all[0]) * scale;
    const bool is_up = scaled - std::trunc(scaled) >= (all.size() > 2 ? real_of(all[2]) : 0.5);
    return (is_up ? std::ceil(scaled) : std::floor(scaled)) / scale;
}

JsonValue random_integer(Given all) {
    const std::int64_t least = integer_in(all[0]), end = integer_in(all[1]);
    if (end <= least) refuse("the second number must be greater than the first");
    const auto from = static_cast<std::uint64_t>(least);
    return static_cast<std::int64_t>(from + random_below(static_cast<std::uint64_t>(end) - from));
}

// Returns the numbers from `from` up to, but excluding, `end`. The result is empty if `step` leads
// away from `end`.
JsonValue::Array sequence(std::int64_t from, std::int64_t end, std::int64_t step) {
    JsonValue::Array out;
    for (; step > 0 ? from < end : step < 0 && from > end; from = saturating_add(from, step)) {
        check_size({out.size(), 0});
        out.emplace_back(from);
    }
    return out;
}

// Works like the seq command. Arguments: [FIRST [STEP]] LAST
JsonValue sequence_text(Given all) {
    if (all.empty() || all.size() > 3) return "";
    const std::int64_t first = all.size() > 1 ? integer_in(all[0]) : 1;
    const std::int64_t last = integer_in(all.back()), direction = last < first ? -1 : 1;
    const std::int64_t step = all.size() > 2 ? integer_in(all[1]) : direction;
    std::string out;
    for (const JsonValue& one : sequence(first, saturating_add(last, direction), step)) {
        spend_steps();
        out += (out.empty() ? "" : " ") + std::to_string(*one.integer());
    }
    return out;
}

// Adds Sprig's integer arithmetic, which evaluates from left to right. The operands are swapped,
// because the consul-template functions behind it take the left operand last.
void add_arithmetic(Functions& all) {
    for (const auto& [name, known] : {std::pair{"sub", "subtract"},
                                      {"mul", "multiply"},
                                      {"div", "divide"},
                                      {"mod", "modulo"},
                                      {"min", "minimum"},
                                      {"max", "maximum"}}) {
        const auto fold = [step = all.at(known).run](Given some) {
            JsonValue out{integer_of(some[0])};
            for (std::size_t i = 1; i < some.size(); ++i) {
                const JsonValue operand{integer_of(some[i])};
                out = step({operand, out});
            }
            return out;
        };
        all[std::string{"sprig_"} + name] = {1, any_count, fold};
    }
}

}  // namespace

void add_sprig_number_functions(Functions& all) {
    add_arithmetic(all);
    define(
        all,
        {
            {"sprig_atoi", 1, 1, decimal_integer},
            {"sprig_int", 1, 1, [](Given a) -> JsonValue { return integer_of(a[0]); }},
            {"sprig_float64", 1, 1, [](Given a) -> JsonValue { return real_of(a[0]); }},
            {"sprig_toDecimal", 1, 1,
             [](Given a) -> JsonValue { return parse_whole(shown(a[0]), 8).value_or(0); }},
            {"sprig_add", 0, any_count, integer_sum},
            {"sprig_add1", 1, 1, successor<integer_sum>},
            {"sprig_addf", 0, any_count, decimal_result<'+'>},
            {"sprig_add1f", 1, 1, successor<decimal_result<'+'>>},
            {"sprig_subf", 1, any_count, decimal_result<'-'>},
            {"sprig_mulf", 1, any_count, decimal_result<'*'>},
            {"sprig_divf", 1, any_count, decimal_result<'/'>},
            {"sprig_maxf", 1, any_count, extreme_real<true>},
            {"sprig_minf", 1, any_count, extreme_real<false>},
            {"sprig_ceil", 1, 1, [](Given a) -> JsonValue { return std::ceil(real_of(a[0])); }},
            {"sprig_floor", 1, 1, [](Given a) -> JsonValue { return std::floor(real_of(a[0])); }},
            {"sprig_round", 2, 3, rounded},
            {"sprig_randInt", 2, 2, random_integer},
            {"sprig_until", 1, 1,
             [](Given a) -> JsonValue {
                 return sequence(0, integer_in(a[0]), integer_in(a[0]) < 0 ? -1 : 1);
             }},
            {"sprig_untilStep", 3, 3,
             [](Given a) -> JsonValue {
                 return sequence(integer_in(a[0]), integer_in(a[1]), integer_in(a[2]));
             }},
            {"sprig_seq", 0, any_count, sequence_text},
        });
}

}  // namespace drover::agent::go_template
