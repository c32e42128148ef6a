// Counters or timers whose labels name jobs, nodes or servers. Those come and go, so a set of
// labels is forgotten after some minutes without a value, and their number is bounded.
#pragma once

#include <initializer_list>
#include <map>

#include "agent/metrics/series.hpp"

namespace drover::agent::metrics {

// Any thread may use it.
class SeriesByLabels {
public:
    static constexpr std::size_t label_sets_max = 512;
    static constexpr Duration forgotten_after = std::chrono::minutes{5};

    // Beyond label_sets_max, the first `open_labels` of a new set lose their values. The others
    // must have few values.
    SeriesByLabels(std::vector<std::string> names, Series::Kind kind, Intervals intervals,
                   std::size_t open_labels);

    // One value for each name.
    void add(Instant now, const Labels& labels, std::initializer_list<double> values);
    void report(Instant now, Duration age, Report& to);

private:
    struct Row {
        std::vector<std::shared_ptr<Series>> series;  // in the order of the names
        Instant last_value;
    };
    [[nodiscard]] Row& row_of(Instant now, const Labels& labels);
    void forget_old_rows(Instant now);

    const std::vector<std::string> names_;
    const Series::Kind kind_;
    const Intervals intervals_;
    const std::size_t open_labels_;
    std::mutex mutex_;  // guards what follows
    std::map<Labels, Row> rows_;
    Instant next_sweep_;
};

}  // namespace drover::agent::metrics
