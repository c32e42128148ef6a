#include "sim/world/kernel/clock.hpp"

#include <algorithm>

#include "sim/scenario/world_options.hpp"

namespace drover::sim {
namespace {

constexpr std::int64_t million = 1'000'000;

// Computes time * numerator / denominator without an overflow.
Duration scaled(Duration time, std::int64_t numerator, std::int64_t denominator) {
    return time / denominator * numerator + time % denominator * numerator / denominator;
}

}  // namespace

Instant MachineClock::awake(Instant truth) const { return std::max(truth, sleeps_until_) - slept_; }

std::int64_t MachineClock::bounded_ppm() const {
    return std::clamp(ppm_, -drift_ppm_max, drift_ppm_max);
}

Duration MachineClock::drift(Instant truth) const {
    return earlier_drift_ + scaled(awake(truth) - drifts_since_, bounded_ppm(), million);
}

Instant MachineClock::fires_at(Instant deadline, Instant truth) const {
    if (is_exact_) return deadline;
    const Duration left = std::min(deadline - monotonic(truth), clock_offset_max);
    if (left <= Duration{}) return truth;
    constexpr Duration rounding{4};
    return std::max(truth, sleeps_until_) + scaled(left, million, million + bounded_ppm()) +
           rounding;
}

void MachineClock::jump(Duration by) {
    is_exact_ = false;
    stepped_back_ = std::min(stepped_back_ + std::max(-by, Duration{}), clock_offset_max);
    offset_ = std::clamp(offset_ + by, -10 * clock_offset_max, 10 * clock_offset_max);
}

void MachineClock::add_drift(Instant truth, std::int64_t ppm) {
    is_exact_ = false;
    earlier_drift_ = drift(truth);
    drifts_since_ = awake(truth);
    ppm_ += ppm;
}

void MachineClock::suspend(Instant truth, Instant until) {
    is_exact_ = false;
    if (until <= sleeps_until_) return;
    slept_ += until - std::max(truth, sleeps_until_);
    sleeps_until_ = until;
}

void MachineClock::wake(Instant truth) {
    if (truth >= sleeps_until_) return;
    slept_ -= sleeps_until_ - truth;
    sleeps_until_ = truth;
}

void MachineClock::synchronize(Instant truth) {
    if (is_exact_) return;
    add_drift(truth, -ppm_);
    jump(-earlier_drift_ - offset_);
}

}  // namespace drover::sim
