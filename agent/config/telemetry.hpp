// The `telemetry` block of an agent's configuration.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/config/config.hpp"

namespace drover::agent {

class ConfigBlock;

inline constexpr std::string_view unix_sink_scheme = "unix://";

struct Telemetry {
    // Where a key is absent, these three are on in dev mode only.
    std::optional<bool> prometheus_metrics, publish_node_metrics, publish_allocation_metrics;
    bool disable_hostname{}, use_node_name{};
    bool disable_dispatched_job_summary_metrics{};
    bool include_alloc_metadata_in_metrics{};
    std::vector<std::string> allowed_metadata_keys_in_metrics;  // none: all of them
    std::vector<std::string> prefix_filter;                     // each begins with + or -
    bool filter_default{true};
    Duration collection_interval{std::chrono::seconds{1}};
    Duration in_memory_collection_interval{std::chrono::seconds{10}};
    Duration in_memory_retention_period{std::chrono::minutes{1}};
    std::string statsd_address, datadog_address;  // "host:port"; the second also "unix:///path"
    std::vector<std::string> datadog_tags;

    // The longest prefix decides, and - wins over an equal +.
    [[nodiscard]] bool allows(std::string_view name) const;
};

// Every optional member of the result has a value.
[[nodiscard]] inline Telemetry telemetry_of(const Config& config) {
    Telemetry told = config.telemetry ? *config.telemetry : Telemetry{};
    for (std::optional<bool>* const key :
         {&told.prometheus_metrics, &told.publish_node_metrics, &told.publish_allocation_metrics})
        *key = key->value_or(config.dev_mode);
    return told;
}

// Keys that are set and do nothing are added to `idle`. Throws a ConfigError.
void read_telemetry(ConfigBlock& root, Config& config, std::vector<std::string>& idle);

}  // namespace drover::agent
