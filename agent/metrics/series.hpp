// The types in which counters and timers are recorded and all metrics are reported. A series needs
// no periodic timer, because each value's timestamp determines its interval.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::agent::metrics {

using Labels = std::vector<std::pair<std::string, std::string>>;
using LabelsPtr = std::shared_ptr<const Labels>;  // null means no labels

// Consecutive intervals of equal length. The first interval begins at the first use in the process.
struct Intervals {
    Duration length{};

    [[nodiscard]] std::int64_t number_at(Instant now) const;
    // Returns the last complete interval, or the first interval while it is still running.
    [[nodiscard]] std::int64_t shown_at(Instant now) const;
    [[nodiscard]] Instant start_of(std::int64_t number) const;
};

[[nodiscard]] inline double milliseconds_of(Duration time) {
    return std::chrono::duration<double, std::milli>{time}.count();
}

struct Figures {
    std::uint64_t count{};
    double sum{}, squares{}, min{}, max{};

    void add(double value);
    [[nodiscard]] double mean() const;
    [[nodiscard]] double deviation() const;
};

// Metric names omit the leading "nomad.", which every output format adds.
struct Gauge {
    std::string name;
    double value{};
    LabelsPtr labels{};
};
struct Recorded {
    std::string name;
    LabelsPtr labels;
    bool is_timer{};
    Figures total, interval;
    std::vector<double> recent;  // a timer's latest samples, oldest first
};
struct Report {
    std::vector<Gauge> gauges;
    std::vector<Recorded> recorded;
};

// One counter or timer. Thread-safe.
class Series {
public:
    enum class Kind : std::uint8_t { counter, timer };
    static constexpr std::size_t recent_max = 256;

    Series(std::string name, Kind kind, Intervals intervals, LabelsPtr labels = {});

    void add(Instant now, double value = 1, std::uint64_t times = 1);
    // Records the elapsed time in milliseconds.
    void add_since(Instant began, Instant now);
    [[nodiscard]] double sum() const;
    // Adds the series to the report, unless it is empty. Values older than `age` are omitted from
    // `recent`.
    void report(Instant now, Duration age, Report& to) const;

private:
    const std::string name_;
    const Kind kind_;
    const Intervals intervals_;
    const LabelsPtr labels_;
    mutable std::mutex mutex_;  // guards the members below
    Figures total_;
    std::array<std::pair<std::int64_t, Figures>, 2> latest_{};  // indexed by interval number % 2
    std::vector<std::pair<Instant, double>> recent_;            // a ring buffer
};

}  // namespace drover::agent::metrics
