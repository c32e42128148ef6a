// See agent/client/ignored_options.hpp. An option that has its default value is not named.
#include "agent/client/ignored_options.hpp"

#include <algorithm>

#include "engine/client/records/shared_job.hpp"
#include "engine/schema/allocation.pb.h"

namespace drover::agent {

std::vector<std::string> ignored_client_keys(const Config& config) {
    const network::NetworkOptions usual, &given = config.client.network;
    std::vector<std::string> keys;
    if (given.plugin_path != usual.plugin_path) keys.emplace_back("cni_path");
    if (given.list_folder != usual.list_folder) keys.emplace_back("cni_config_dir");
    if (network::bridge_list(given.bridge) != network::bridge_list(usual.bridge))
        keys.emplace_back("bridge_network_*");
    if (!config.client.host_volumes_dir.empty()) keys.emplace_back("host_volumes_dir");
    if (!config.client.host_volume_plugin_dir.empty()) keys.emplace_back("host_volume_plugin_dir");
    return keys;
}

std::vector<std::string> ignored_task_options(const client::StartTask& start) {
    const schema::Task& task = *start.task;
    const auto group =
        start.job->group(start.allocation->task_group()).value_or(schema::TaskGroup{});
    std::vector<std::string> options;
    const auto note = [&](const char* name, const auto& blocks, const auto& is_set) {
        if (std::ranges::any_of(blocks, is_set)) options.emplace_back(name);
    };
    for (const char* const key : {"oom_score_adj", "cgroup_v1_override", "cgroup_v2_override"})
        note(key, task.config(), [&](const auto& one) { return one.key() == key; });
    note("network.dns", group.networks(), [](const auto& one) { return one.has_dns(); });
    note("artifact.chown", task.artifacts(), [](const auto& one) { return one.chown(); });
    note("template.perms", task.templates(),
         [](const auto& one) { return !one.perms().empty() && !one.perms().ends_with("644"); });
    note("template.uid", task.templates(),
         [](const auto& one) { return one.has_uid() && one.uid() >= 0; });
    note("template.gid", task.templates(),
         [](const auto& one) { return one.has_gid() && one.gid() >= 0; });
    return options;
}

}  // namespace drover::agent
