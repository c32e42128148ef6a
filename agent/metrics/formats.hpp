// Formats a metrics report as Nomad's JSON, as Prometheus text, or as statsd and DogStatsD
// datagrams.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "agent/metrics/series.hpp"

namespace drover::agent::metrics {

// `start` and `length` describe the interval for which counters and samples are reported.
[[nodiscard]] std::string json_text(const Report& report, WallTime start, Duration length,
                                    bool pretty);
[[nodiscard]] std::string prometheus_text(const Report& report);

// Builds statsd datagrams. It remembers the totals that it has sent, because counters and timers
// are sent as deltas.
class StatsdLines {
public:
    static constexpr std::size_t datagram_bytes = 1400;

    // Plain statsd has no tags, so without `has_tags` the label values become part of the name.
    StatsdLines(bool has_tags, std::vector<std::string> tags)
        : has_tags_{has_tags}, tags_{std::move(tags)} {}

    [[nodiscard]] std::vector<std::string> datagrams(const Report& report);

private:
    [[nodiscard]] std::pair<std::string, std::string> ends_of(const std::string& name,
                                                              const LabelsPtr& labels) const;

    bool has_tags_;
    std::vector<std::string> tags_;
    std::map<std::string, Figures> sent_;
};

}  // namespace drover::agent::metrics
