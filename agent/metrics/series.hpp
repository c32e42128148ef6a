// Counters and timers as they are recorded, and all metrics as they are reported. A series has no
// timer of its own: the time of each value says to which interval it belongs.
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
using LabelsPtr = std::shared_ptr<const Labels>;  // null: none

// Intervals of equal length. The first one begins when the process first asks for one.
struct Intervals {
    Duration length{};

    [[nodiscard]] std::int64_t number_at(Instant now) const;
    // The last one that is over, or the first one while it lasts.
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

// Names lack the first "nomad.", which every report puts before them.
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
    std::vector<double> recent;  // of a timer, the oldest first
};
struct Report {
    std::vector<Gauge> gauges;
    std::vector<Recorded> recorded;
};

// Any thread may use it.
class Series {
public:
    enum class Kind : std::uint8_t { counter, timer };
    static constexpr std::size_t recent_max = 256;

    Series(std::string name, Kind kind, Intervals intervals, LabelsPtr labels = {});

    void add(Instant now, double value = 1, std::uint64_t times = 1);
    // In milliseconds.
    void add_since(Instant began, Instant now);
    [[nodiscard]] double sum() const;
    // A series without a value adds nothing. Older values than `age` are not among the recent ones.
    void report(Instant now, Duration age, Report& to) const;

private:
    const std::string name_;
    const Kind kind_;
    const Intervals intervals_;
    const LabelsPtr labels_;
    mutable std::mutex mutex_;  // guards what follows
    Figures total_;
    std::array<std::pair<std::int64_t, Figures>, 2> latest_{};  // by the parity of their number
    std::vector<std::pair<Instant, double>> recent_;            // a ring
};

}  // namespace drover::agent::metrics
