// Saturating arithmetic: results are clamped instead of overflowing. Use it for every sum or
// product that involves a number or duration from user input.
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>

namespace drover {

[[nodiscard]] constexpr std::int64_t saturated(bool negative) {
    using Limits = std::numeric_limits<std::int64_t>;
    return negative ? Limits::min() : Limits::max();
}

[[nodiscard]] constexpr std::int64_t saturating_add(std::int64_t a, std::int64_t b) {
    std::int64_t sum = 0;
    return __builtin_add_overflow(a, b, &sum) ? saturated(b < 0) : sum;
}
[[nodiscard]] constexpr std::int64_t saturating_sub(std::int64_t a, std::int64_t b) {
    std::int64_t difference = 0;
    return __builtin_sub_overflow(a, b, &difference) ? saturated(b > 0) : difference;
}
[[nodiscard]] constexpr std::int64_t saturating_mul(std::int64_t a, std::int64_t b) {
    std::int64_t product = 0;
    return __builtin_mul_overflow(a, b, &product) ? saturated((a < 0) != (b < 0)) : product;
}

[[nodiscard]] constexpr std::chrono::nanoseconds saturating_add(std::chrono::nanoseconds a,
                                                                std::chrono::nanoseconds b) {
    return std::chrono::nanoseconds{saturating_add(a.count(), b.count())};
}
[[nodiscard]] constexpr std::chrono::nanoseconds saturating_sub(std::chrono::nanoseconds a,
                                                                std::chrono::nanoseconds b) {
    return std::chrono::nanoseconds{saturating_sub(a.count(), b.count())};
}
[[nodiscard]] constexpr std::chrono::nanoseconds saturating_mul(std::chrono::nanoseconds a,
                                                                std::int64_t b) {
    return std::chrono::nanoseconds{saturating_mul(a.count(), b)};
}

template <class Clock>
[[nodiscard]] constexpr auto saturating_add(
    std::chrono::time_point<Clock, std::chrono::nanoseconds> at, std::chrono::nanoseconds by) {
    return decltype(at){saturating_add(at.time_since_epoch(), by)};
}
template <class Clock>
[[nodiscard]] constexpr auto saturating_sub(
    std::chrono::time_point<Clock, std::chrono::nanoseconds> at, std::chrono::nanoseconds by) {
    return decltype(at){saturating_sub(at.time_since_epoch(), by)};
}

}  // namespace drover
