// Creates and expires the series of each label set. See series_by_labels.hpp.
#include "agent/metrics/series_by_labels.hpp"

#include <algorithm>

namespace drover::agent::metrics {

SeriesByLabels::SeriesByLabels(std::vector<std::string> names, Series::Kind kind,
                               Intervals intervals, std::size_t open_labels)
    : names_{std::move(names)}, kind_{kind}, intervals_{intervals}, open_labels_{open_labels} {}

void SeriesByLabels::add(Instant now, const Labels& labels, std::initializer_list<double> values) {
    const std::lock_guard lock{mutex_};
    Row& row = row_of(now, labels);
    row.last_value = now;
    std::size_t position = 0;
    for (const double value : values) row.series.at(position++)->add(now, value);
}

SeriesByLabels::Row& SeriesByLabels::row_of(Instant now, const Labels& labels) {
    if (const auto found = rows_.find(labels); found != rows_.end()) return found->second;
    if (rows_.size() >= label_sets_max && now >= next_sweep_) forget_old_rows(now);
    Labels kept = labels;
    if (rows_.size() >= label_sets_max) {
        for (std::size_t i = 0; i < open_labels_; ++i) kept.at(i).second.clear();
    }
    const auto [row, is_new] = rows_.try_emplace(std::move(kept));
    if (is_new) {
        const auto shared = std::make_shared<const Labels>(row->first);
        for (const std::string& name : names_)
            row->second.series.push_back(std::make_shared<Series>(name, kind_, intervals_, shared));
    }
    return row->second;
}

void SeriesByLabels::forget_old_rows(Instant now) {
    // Keep a row for at least two intervals, because JSON reports a value during the interval after
    // its own.
    const Duration age_max = std::max<Duration>(forgotten_after, 2 * intervals_.length);
    std::erase_if(rows_, [&](const auto& row) { return now - row.second.last_value > age_max; });
    next_sweep_ = now + std::chrono::seconds{1};
}

// The series are copied outside the lock, so that the engine's thread does not wait for a report.
void SeriesByLabels::report(Instant now, Duration age, Report& to) {
    std::vector<std::shared_ptr<Series>> all;
    {
        const std::lock_guard lock{mutex_};
        forget_old_rows(now);
        for (const auto& [labels, row] : rows_)
            all.insert(all.end(), row.series.begin(), row.series.end());
    }
    for (const auto& series : all) series->report(now, age, to);
}

}  // namespace drover::agent::metrics
