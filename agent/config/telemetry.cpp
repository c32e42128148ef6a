// Parses and validates the `telemetry` block. See telemetry.hpp.
#include "agent/config/telemetry.hpp"

#include <utility>

#include "agent/config/blocks/config_block.hpp"
#include "io/net/address.hpp"

namespace drover::agent {
namespace {

constexpr Duration shortest_metrics_interval = std::chrono::milliseconds{10};

void read_metrics_interval(ConfigBlock& block, const char* key, Duration& interval) {
    block.read(key, interval);
    if (interval < shortest_metrics_interval) block.refuse(key, "must be at least 10ms");
}

// An invalid address causes only a warning, because release 0.2.0 accepted any text here.
void read_sink_address(ConfigBlock& block, const std::string& key, std::string& address,
                       std::vector<std::string>& warnings) {
    block.read(key, address);
    const bool is_good = address.starts_with(unix_sink_scheme)
                             ? key == "datadog_address"
                             : address.empty() || io::split_address(address).has_value();
    if (is_good) return;
    warnings.push_back("telemetry." + key + " \"" + std::exchange(address, {}) +
                       "\" is not a UDP address, so no metrics are sent there; write one such as "
                       "127.0.0.1:8125");
}

void read_sinks(ConfigBlock& block, Telemetry& settings, std::vector<std::string>& warnings) {
    read_metrics_interval(block, "collection_interval", settings.collection_interval);
    read_sink_address(block, "statsd_address", settings.statsd_address, warnings);
    read_sink_address(block, "datadog_address", settings.datadog_address, warnings);
    block.read("datadog_tags", settings.datadog_tags);
    for (const std::string& tag : settings.datadog_tags) {
        if (tag.find_first_of("|,\n") == std::string::npos) continue;
        block.refuse("datadog_tags", "\"" + tag + "\" must hold no comma, bar or line break");
    }
}

}  // namespace

bool Telemetry::allows(std::string_view name) const {
    bool is_allowed = filter_default;
    std::size_t longest = 0;
    for (const std::string_view rule : prefix_filter) {
        if (!name.starts_with(rule.substr(1)) || rule.size() < longest) continue;
        is_allowed = rule.front() == '+' && (rule.size() > longest || is_allowed);
        longest = rule.size();
    }
    return is_allowed;
}

void read_telemetry(ConfigBlock& root, Config& config, std::vector<std::string>& ignored) {
    auto block = root.block("telemetry");
    if (!block) return;
    Telemetry settings = config.telemetry ? *config.telemetry : Telemetry{};
    block->read("prometheus_metrics", settings.prometheus_metrics);
    block->read("publish_node_metrics", settings.publish_node_metrics);
    block->read("publish_allocation_metrics", settings.publish_allocation_metrics);
    block->read("disable_hostname", settings.disable_hostname);
    block->read("use_node_name", settings.use_node_name);
    block->read("disable_dispatched_job_summary_metrics",
                settings.disable_dispatched_job_summary_metrics);
    block->read("disable_quota_utilization_metrics", settings.disable_quota_utilization_metrics);
    block->read("include_alloc_metadata_in_metrics", settings.include_alloc_metadata_in_metrics);
    block->read("allowed_metadata_keys_in_metrics", settings.allowed_metadata_keys_in_metrics);
    block->read("prefix_filter", settings.prefix_filter);
    for (const std::string& rule : settings.prefix_filter) {
        if (rule.starts_with('+') || rule.starts_with('-')) continue;
        block->refuse("prefix_filter", "\"" + rule + "\" must begin with + to allow or - to block");
    }
    block->read("filter_default", settings.filter_default);
    read_metrics_interval(*block, "in_memory_collection_interval",
                          settings.in_memory_collection_interval);
    read_metrics_interval(*block, "in_memory_retention_period",
                          settings.in_memory_retention_period);
    read_sinks(*block, settings, config.warnings);
    block->accept(
        {"statsite_address", "disable_rpc_rate_metrics_labels", "disable_allocation_hook_metrics",
         "disable_tagged_metrics", "backwards_compatible_metrics"},
        ignored);
    block->accept({"circonus_api_token", "circonus_api_app", "circonus_api_url",
                   "circonus_submission_interval", "circonus_submission_url", "circonus_check_id",
                   "circonus_check_force_metric_activation", "circonus_check_instance_id",
                   "circonus_check_search_tag", "circonus_check_display_name",
                   "circonus_check_tags", "circonus_broker_id", "circonus_broker_select_tag"},
                  ignored);
    block->finish();
    config.telemetry = std::make_shared<const Telemetry>(std::move(settings));
}

}  // namespace drover::agent
