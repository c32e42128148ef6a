// A report as Nomad's JSON, as Prometheus's text, and as the datagrams of statsd and DogStatsD.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "agent/metrics/series.hpp"

namespace drover::agent::metrics {

// `start` and `length` are those of the interval that counters and samples are shown for.
[[nodiscard]] std::string json_text(const Report& report, WallTime start, Duration length,
                                    bool pretty);
[[nodiscard]] std::string prometheus_text(const Report& report);

// It remembers what it has sent, because counters and timers go out as differences.
class StatsdLines {
public:
    static constexpr std::size_t datagram_bytes = 1400;

    // Plain statsd has no tags: the values of labels become part of the name there.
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
