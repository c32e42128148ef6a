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
    // If unset, these three settings are on only in dev mode.
    std::optional<bool> prometheus_metrics, publish_node_metrics, publish_allocation_metrics;
    bool disable_hostname{}, use_node_name{};
    bool disable_dispatched_job_summary_metrics{};
    bool disable_quota_utilization_metrics{};
    bool include_alloc_metadata_in_metrics{};
    std::vector<std::string> allowed_metadata_keys_in_metrics;  // empty allows all keys
    std::vector<std::string> prefix_filter;                     // each begins with + or -
    bool filter_default{true};
    Duration collection_interval{std::chrono::seconds{1}};
    Duration in_memory_collection_interval{std::chrono::seconds{10}};
    Duration in_memory_retention_period{std::chrono::minutes{1}};
    // "host:port". datadog_address may also be "unix:///path".
    std::string statsd_address, datadog_address;
    std::vector<std::string> datadog_tags;

    // Applies prefix_filter: the longest matching prefix wins, and - wins over + at equal length.
    [[nodiscard]] bool allows(std::string_view name) const;
};

// Returns the settings with defaults applied, so that every optional member has a value.
[[nodiscard]] inline Telemetry telemetry_of(const Config& config) {
    Telemetry settings = config.telemetry ? *config.telemetry : Telemetry{};
    for (std::optional<bool>* const key :
         {&settings.prometheus_metrics, &settings.publish_node_metrics,
          &settings.publish_allocation_metrics})
        *key = key->value_or(config.dev_mode);
    return settings;
}

// Keys that are set but have no effect are added to `ignored`. Throws a ConfigError.
void read_telemetry(ConfigBlock& root, Config& config, std::vector<std::string>& ignored);

}  // namespace drover::agent
