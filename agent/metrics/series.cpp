// Aggregates recorded values by interval. See series.hpp.
#include "agent/metrics/series.hpp"

#include <algorithm>
#include <cmath>

#include "io/runtime/clock.hpp"

namespace drover::agent::metrics {
namespace {

Instant first_interval_start() {
    static const Instant start = io::now();
    return start;
}

}  // namespace

std::int64_t Intervals::number_at(Instant now) const {
    return std::max<std::int64_t>((now - first_interval_start()) / length, 0);
}

std::int64_t Intervals::shown_at(Instant now) const {
    return std::max<std::int64_t>(number_at(now) - 1, 0);
}

Instant Intervals::start_of(std::int64_t number) const {
    return first_interval_start() + length * number;
}

void Figures::add(double value) {
    min = count == 0 ? value : std::min(min, value);
    max = count == 0 ? value : std::max(max, value);
    ++count;
    sum += value;
    squares += value * value;
}

double Figures::mean() const { return count == 0 ? 0 : sum / static_cast<double>(count); }

double Figures::deviation() const {
    if (count < 2) return 0;
    return std::sqrt(std::max(squares - sum * mean(), 0.0) / static_cast<double>(count - 1));
}

Series::Series(std::string name, Kind kind, Intervals intervals, LabelsPtr labels)
    : name_{std::move(name)}, kind_{kind}, intervals_{intervals}, labels_{std::move(labels)} {}

void Series::add(Instant now, double value, std::uint64_t times) {
    const std::int64_t number = intervals_.number_at(now);
    const std::lock_guard lock{mutex_};
    auto& [held, figures] = latest_[static_cast<std::size_t>(number % 2)];
    if (std::exchange(held, number) != number) figures = {};
    for (std::uint64_t i = 0; i < times; ++i) {
        figures.add(value);
        if (kind_ == Kind::timer) {
            if (recent_.size() < recent_max) recent_.emplace_back();
            recent_[total_.count % recent_max] = {now, value};
        }
        total_.add(value);
    }
}

void Series::add_since(Instant began, Instant now) { add(now, milliseconds_of(now - began)); }

double Series::sum() const {
    const std::lock_guard lock{mutex_};
    return total_.sum;
}

void Series::report(Instant now, Duration age, Report& to) const {
    const std::int64_t shown = intervals_.shown_at(now);
    const std::lock_guard lock{mutex_};
    if (total_.count == 0) return;
    const auto& [held, figures] = latest_[static_cast<std::size_t>(shown % 2)];
    Recorded recorded_series{
        name_, labels_, kind_ == Kind::timer, total_, held == shown ? figures : Figures{}, {}};
    for (std::uint64_t i = total_.count - recent_.size(); i < total_.count; ++i) {
        const auto& [at, value] = recent_[i % recent_max];
        if (now - at <= age) recorded_series.recent.push_back(value);
    }
    to.recorded.push_back(std::move(recorded_series));
}

}  // namespace drover::agent::metrics
