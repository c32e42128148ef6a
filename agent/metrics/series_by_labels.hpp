// Counters or timers that are labelled by job, node or server. To bound the cardinality, a label
// set expires after a few minutes without a value, and the number of label sets is capped.
#pragma once

#include <initializer_list>
#include <map>

#include "agent/metrics/series.hpp"

namespace drover::agent::metrics {

// Thread-safe.
class SeriesByLabels {
public:
    static constexpr std::size_t label_sets_max = 512;
    static constexpr Duration forgotten_after = std::chrono::minutes{5};

    // Once label_sets_max is reached, the first `open_labels` labels of a new set get empty values.
    // The remaining labels must have a low cardinality.
    SeriesByLabels(std::vector<std::string> names, Series::Kind kind, Intervals intervals,
                   std::size_t open_labels);

    // `values` holds one value for each metric name.
    void add(Instant now, const Labels& labels, std::initializer_list<double> values);
    void report(Instant now, Duration age, Report& to);

private:
    struct Row {
        std::vector<std::shared_ptr<Series>> series;  // in the order of names_
        Instant last_value;
    };
    [[nodiscard]] Row& row_of(Instant now, const Labels& labels);
    void forget_old_rows(Instant now);

    const std::vector<std::string> names_;
    const Series::Kind kind_;
    const Intervals intervals_;
    const std::size_t open_labels_;
    std::mutex mutex_;  // guards the members below
    std::map<Labels, Row> rows_;
    Instant next_sweep_;
};

}  // namespace drover::agent::metrics
