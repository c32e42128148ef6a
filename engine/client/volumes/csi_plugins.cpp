#include "engine/client/volumes/csi_plugins.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/client/csi_paths.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/volumes/csi_fencing.hpp"
#include "engine/schema/csi_protocol.pb.h"

namespace drover::client {
namespace {

constexpr Duration csi_probe_interval = std::chrono::seconds{10};
constexpr Duration csi_probe_timeout = std::chrono::seconds{10};
constexpr Duration csi_probe_retry_max = std::chrono::seconds{1};
constexpr std::uint32_t csi_probes_missed_max = 1;
constexpr std::array csi_fingerprint_methods{"Identity/Probe",
                                             "Identity/GetPluginInfo",
                                             "Identity/GetPluginCapabilities",
                                             "Controller/ControllerGetCapabilities",
                                             "Node/NodeGetCapabilities",
                                             "Node/NodeGetInfo"};

using Ability = csi::Capabilities;

bool lists(const csi::Capabilities& abilities, int type) {
    return std::ranges::any_of(abilities.all(),
                               [&](const auto& one) { return one.code().type() == type; });
}

void read_abilities(const csi::Capabilities& all, schema::CsiControllerInfo& info) {
    info.set_supports_create_delete(lists(all, Ability::CREATE_DELETE));
    info.set_supports_attach_detach(lists(all, Ability::ATTACH_DETACH));
    info.set_supports_list_volumes(lists(all, Ability::LIST_VOLUMES));
    info.set_supports_get_capacity(lists(all, Ability::GET_CAPACITY));
    info.set_supports_create_delete_snapshot(lists(all, Ability::SNAPSHOTS));
    info.set_supports_list_snapshots(lists(all, Ability::LIST_SNAPSHOTS));
    info.set_supports_clone(lists(all, Ability::CLONE));
    info.set_supports_read_only_attach(lists(all, Ability::READ_ONLY_ATTACH));
    info.set_supports_expand(lists(all, Ability::EXPAND));
    info.set_supports_list_volumes_attached_nodes(lists(all, Ability::LIST_ATTACHED_NODES));
    info.set_supports_condition(lists(all, Ability::CONDITION));
    info.set_supports_get(lists(all, Ability::GET_VOLUME));
}

void read_abilities(const csi::Capabilities& all, schema::CsiNodeInfo& info) {
    info.set_requires_node_stage_volume(lists(all, Ability::STAGE));
    info.set_supports_stats(lists(all, Ability::STATS));
    info.set_supports_expand(lists(all, Ability::NODE_EXPAND));
    info.set_supports_condition(lists(all, Ability::NODE_CONDITION));
}

// An empty ID would make ControllerUnpublishVolume detach a volume from all nodes.
GrpcStatus read_node_info(const CsiCallEnded& ended, schema::CsiNodeInfo& info) {
    csi::NodeInfo response;
    if (GrpcStatus status = parse_response(ended, response); !status.ok()) return status;
    if (response.node_id().empty()) return {GrpcCode::internal, "the response has no node ID"};
    info.set_id(response.node_id());
    info.set_max_volumes(response.max_volumes() > 0 ? response.max_volumes() : INT64_MAX);
    info.clear_accessible_topology();
    if (response.has_topology()) *info.mutable_accessible_topology() = response.topology();
    return {};
}

}  // namespace

void CsiPlugins::Plugin::set_health(bool is_healthy, const std::string& description,
                                    const Turn& turn) {
    schema::CsiInfo& info = endpoint.info;
    if (is_healthy) healthy_by.reset();
    if (info.healthy() == is_healthy && info.health_description() == description) return;
    has_event = has_event || info.healthy() != is_healthy;
    info.set_healthy(is_healthy);
    info.set_health_description(description);
    info.set_update_time(turn.wall.value());
}

GrpcStatus CsiPlugins::Plugin::read(const CsiCallEnded& ended) {
    schema::CsiInfo& info = endpoint.info;
    if (stage == Stage::node_info) return read_node_info(ended, *info.mutable_node_info());
    if (stage == Stage::probe) {
        csi::ProbeResponse response;
        const GrpcStatus status = parse_response(ended, response);
        return response.has_ready() && !response.ready().value()
                   ? GrpcStatus{GrpcCode::unavailable, "the plugin is not ready"}
                   : status;
    }
    if (stage == Stage::info) {
        csi::PluginInfo response;
        GrpcStatus status = parse_response(ended, response);
        info.set_provider(response.name());
        info.set_provider_version(response.vendor_version());
        return status;
    }
    csi::Capabilities abilities;
    if (GrpcStatus status = parse_response(ended, abilities); !status.ok()) return status;
    if (stage == Stage::controller_abilities) {
        schema::CsiControllerInfo& controller = *info.mutable_controller_info();
        read_abilities(abilities, controller);
        controller.set_detach_fences(controller.supports_attach_detach() &&
                                     detach_fences.value_or(is_known_to_fence(info.provider())));
    }
    if (stage == Stage::node_abilities) read_abilities(abilities, *info.mutable_node_info());
    if (stage != Stage::services) return {};
    info.set_requires_controller_plugin(lists(abilities, Ability::CONTROLLER));
    info.set_requires_topologies(lists(abilities, Ability::TOPOLOGIES));
    return {};
}

CsiPlugins::Stage CsiPlugins::Plugin::next_stage() const {
    const schema::CsiInfo& info = endpoint.info;
    if (info.healthy()) return Stage::done;
    auto next = static_cast<Stage>(static_cast<int>(stage) + 1);
    if (next == Stage::controller_abilities &&
        !(info.has_controller_info() && info.requires_controller_plugin()))
        next = Stage::node_abilities;
    return next == Stage::node_abilities && !info.has_node_info() ? Stage::done : next;
}

void CsiPlugins::add(const Assignment& assignment, const Config& config) {
    for (const schema::Task& task : assignment.group().tasks()) {
        if (!task.has_csi_plugin_config()) continue;
        const schema::TaskCSIPluginConfig& block = task.csi_plugin_config();
        const bool has_own_root = config.own_root_drivers.contains(task.driver());
        CsiEndpoint endpoint{
            {assignment.id(), task.name()},
            csi_socket_directory(config.alloc_dir, assignment.id(), task.name(), has_own_root) +
                csi_socket_name,
            csi_plugin_directory(config.csi_dir, block.id())};
        endpoint.seen_directory =
            has_own_root ? block.stage_publish_base_dir() : endpoint.directory;
        endpoint.info.set_plugin_id(block.id());
        endpoint.info.set_alloc_id(assignment.id().raw());
        endpoint.info.set_task(task.name());
        if (block.type() != "node") endpoint.info.mutable_controller_info();
        if (block.type() != "controller") endpoint.info.mutable_node_info();
        plugins_[{assignment.id(), task.name()}] = {
            std::move(endpoint), Duration{block.health_timeout()},
            block.has_detach_fences() ? std::optional{block.detach_fences()} : std::nullopt};
    }
}

void CsiPlugins::observe(const AllocationRunner& runner, const Turn& turn) {
    const Uuid& id = runner.assignment().id();
    for (auto& [key, plugin] : plugins_) {
        if (key.first != id) continue;
        const TaskRunner& task = runner.tasks().at(key.second);
        const std::uint64_t attempt = task.serves() ? task.attempt() : 0;
        const std::uint64_t before = std::exchange(plugin.endpoint.task.attempt, attempt);
        if (attempt == 0) plugin.healthy_by.reset();
        if (task.is_recovering() || (attempt != 0 && (before == 0 || before == attempt))) continue;
        plugin.stage = Stage::probe;
        plugin.caller = {};
        plugin.set_health(false, "its task is not running", turn);
        plugin.has_event = false;  // the task's own events say why
    }
    if (runner.tasks().all_dead())
        std::erase_if(plugins_, [&](const auto& one) { return one.first.first == id; });
}

void CsiPlugins::note_started(const TaskKey& key, Instant now) {
    const auto found = plugins_.find({key.allocation, key.task});
    if (found != plugins_.end() && found->second.health_timeout > Duration{})
        found->second.healthy_by = after(now, found->second.health_timeout);
}

void CsiPlugins::act_on(AllocationRunner& runner, Turn& turn) {
    for (auto& [key, plugin] : plugins_) {
        if (key.first != runner.assignment().id()) continue;
        const schema::CsiInfo& info = plugin.endpoint.info;
        const bool is_late = plugin.healthy_by && turn.now >= *plugin.healthy_by;
        if (!std::exchange(plugin.has_event, false) && !is_late) continue;
        runner.tasks().note_progress(
            key.second, info.healthy() ? "Plugin became healthy" : "Plugin became unhealthy",
            "plugin: " + info.plugin_id() +
                (info.healthy() ? "" : ": " + info.health_description()),
            turn);
        if (!is_late) continue;
        plugin.healthy_by.reset();
        runner.tasks().at(key.second).restart_unhealthy("csi_plugin", runner.assignment(), turn);
    }
}

void CsiPlugins::wake(Instant now, std::set<Uuid>& allocations) const {
    for (const auto& [key, plugin] : plugins_) {
        if (plugin.has_event || (plugin.healthy_by && now >= *plugin.healthy_by))
            allocations.insert(key.first);
    }
}

void CsiPlugins::on(const CsiCallEnded& ended, Turn& turn) {
    for (auto& [key, plugin] : plugins_) {
        if (!plugin.caller.awaits(ended)) continue;
        if (const GrpcStatus status = plugin.read(ended); !status.ok()) {
            plugin.caller.fail(status, turn, csi_probe_retry_max);
            // A plugin may word every error differently, and each new description is a write to the
            // log.
            const std::uint32_t failures = plugin.caller.failures();
            if (failures > csi_probes_missed_max && (failures & (failures - 1)) == 0)
                plugin.set_health(false, plugin.caller.error(), turn);
        } else if (plugin.stage = plugin.next_stage(); plugin.stage != Stage::done) {
            plugin.caller.succeed();
        } else {
            plugin.stage = Stage::probe;
            plugin.caller.succeed(after(turn.now, csi_probe_interval));
            plugin.set_health(true, "healthy", turn);
        }
    }
}

void CsiPlugins::advance(CsiStep& step) {
    for (auto& [key, plugin] : plugins_) {
        if (plugin.healthy_by) (void)step.is_due(*plugin.healthy_by);
        if (plugin.endpoint.task.attempt == 0 || !plugin.caller.is_ready(step)) continue;
        const std::string method =
            csi_fingerprint_methods.at(static_cast<std::size_t>(plugin.stage));
        plugin.caller.send({.method = "/csi.v1." + method, .timeout = csi_probe_timeout},
                           plugin.endpoint, step);
    }
}

// After a restart of the agent, the servers keep what they know of a plugin until it has been
// probed.
void CsiPlugins::add_to_report(const schema::CsiWork& work, const std::set<Uuid>& allocations,
                               schema::CsiReport& report) const {
    for (const auto& [key, plugin] : plugins_) {
        const schema::CsiInfo& info = plugin.endpoint.info;
        const auto listed = std::ranges::find_if(work.plugins(), [&](const schema::CsiInfo& one) {
            return one.alloc_id() == info.alloc_id() && one.task() == info.task();
        });
        // The servers accept no plugin of an allocation that they have collected.
        if (listed == work.plugins().end() && !allocations.contains(key.first)) {
            SOMETIMES("client.plugin_of_unlisted_allocation");
            continue;
        }
        const bool keeps_listed = listed != work.plugins().end() && listed->healthy() &&
                                  info.health_description().empty();
        if (keeps_listed || !info.health_description().empty())
            *report.add_plugins() = keeps_listed ? *listed : info;
    }
    const auto bytes = [](const schema::CsiInfo& one) { return one.SerializeAsString(); };
    report.set_replaces_plugins(
        !std::ranges::equal(report.plugins(), work.plugins(), {}, bytes, bytes));
    if (!report.replaces_plugins()) report.clear_plugins();
}

const CsiEndpoint* CsiPlugins::node(const std::string& plugin) const {
    for (const auto& [key, one] : plugins_) {
        const schema::CsiInfo& info = one.endpoint.info;
        if (info.healthy() && info.has_node_info() && info.plugin_id() == plugin)
            return &one.endpoint;
    }
    return nullptr;
}

const CsiEndpoint* CsiPlugins::controller(const std::string& plugin) const {
    for (const auto& [key, one] : plugins_) {
        const schema::CsiInfo& info = one.endpoint.info;
        if (info.healthy() && info.has_controller_info() && info.plugin_id() == plugin)
            return &one.endpoint;
    }
    return nullptr;
}

std::set<std::string> CsiPlugins::running_in(const Uuid& allocation) const {
    std::set<std::string> ids;
    for (const auto& [key, one] : plugins_) {
        if (key.first == allocation && one.endpoint.task.attempt != 0)
            ids.insert(one.endpoint.info.plugin_id());
    }
    return ids;
}

}  // namespace drover::client
