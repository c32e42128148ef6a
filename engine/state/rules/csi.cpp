#include "engine/state/rules/csi.hpp"

#include <algorithm>

#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/features.hpp"

namespace drover::state {
namespace {

AttachmentsByNode::Range attachments_under(const AttachmentsByNode& index, const Uuid& node) {
    return index.between({node, {}}, {node, {{"\xff", ""}, {}}});
}

void count_expected_plugins(const StateView& view, const schema::Job& job,
                            CsiPluginSummaries& plugins) {
    for (const schema::TaskGroup& group : job.task_groups()) {
        for (const schema::Task& task : group.tasks()) {
            if (!task.has_csi_plugin_config()) continue;
            auto& [plugin, allocations] = plugins[task.csi_plugin_config().id()];
            std::int32_t placed = 0;
            for (const AllocationPtr& row : view.allocations_of(key_of(job))) {
                if (row->terminal() || row->body.task_group() != group.name()) continue;
                allocations.push_back(row);
                ++placed;
            }
            const std::int32_t expected =
                type_of(job) == schema::JobType::service ? group.count() : placed;
            const std::string& type = task.csi_plugin_config().type();
            if (type != "controller") plugin.set_nodes_expected(plugin.nodes_expected() + expected);
            if (type != "node")
                plugin.set_controllers_expected(plugin.controllers_expected() + expected);
        }
    }
}

void count_reported_plugin(const schema::CsiNode& node, const schema::CsiInfo& info,
                           schema::CsiPlugin& plugin) {
    if (plugin.create_index() == 0 || node.create_index() < plugin.create_index()) {
        plugin.set_create_index(node.create_index());
        plugin.set_create_time(node.create_time());
    }
    plugin.set_modify_index(std::max(plugin.modify_index(), node.modify_index()));
    plugin.set_modify_time(std::max(plugin.modify_time(), info.update_time()));
    if (!info.provider().empty()) {
        plugin.set_provider(info.provider());
        plugin.set_version(info.provider_version());
    }
    if (info.has_controller_info() && info.requires_controller_plugin())
        plugin.set_controller_required(true);
    if (!info.healthy()) return;
    if (info.has_controller_info())
        plugin.set_controllers_healthy(plugin.controllers_healthy() + 1);
    if (info.has_node_info()) plugin.set_nodes_healthy(plugin.nodes_healthy() + 1);
}

// Whether the node is in contact and has a monolith inside the volume's topology, healthy or not.
bool has_monolith_for(const Tables& tables, const schema::CsiNode& node,
                      const schema::CsiVolume& volume) {
    const auto is_inside = [&](const schema::CsiInfo& info) {
        return info.plugin_id() == volume.plugin_id() && info.has_controller_info() &&
               info.has_node_info() && schema::is_accessible(volume, info.node_info());
    };
    return std::ranges::any_of(node.plugins(), is_inside) && serves_csi(tables, to_uuid(node.id()));
}

}  // namespace

AttachmentsByNode::Range attachments_on(const Tables& tables, const Uuid& node) {
    return attachments_under(tables.derived.attachments_by_node, node);
}

AttachmentsByNode::Range attachments_assigned_to(const Tables& tables, const Uuid& controller) {
    return attachments_under(tables.derived.attachments_by_controller, controller);
}

bool serves_csi(const Tables& tables, const Uuid& node) {
    const auto* const row = tables.of<Nodes>().find(node);
    return row != nullptr && is_present(**row) &&
           !schema::attribute_of(**row, schema::csi_attribute).empty();
}

const schema::CsiInfo* healthy_plugin(const Tables& tables, const Uuid& node,
                                      const std::string& plugin, CsiRole role) {
    const auto* const row = tables.of<CsiNodes>().find(node);
    if (row == nullptr) return nullptr;
    for (const schema::CsiInfo& info : (*row)->plugins()) {
        const bool has_role = role == CsiRole::node
                                  ? info.has_node_info()
                                  : info.has_controller_info() && info.requires_controller_plugin();
        if (has_role && info.healthy() && info.plugin_id() == plugin)
            return serves_csi(tables, node) ? &info : nullptr;
    }
    return nullptr;
}

std::set<Uuid> busy_controllers(const Tables& tables) {
    std::set<Uuid> nodes;
    for (const auto& one : tables.derived.attachments_by_controller.all())
        nodes.insert(to_uuid(one->controller_id()));
    for (const auto& one : tables.of<CsiOperations>().all())
        nodes.insert(to_uuid(one->controller_id()));
    nodes.erase(Uuid{});
    return nodes;
}

bool keeps_calls_after_purge(const Tables& tables, const Uuid& node) {
    return tables.feature_level >= holders_level && !tables.of<Nodes>().contains(node);
}

CsiController choose_controller(const Tables& tables, const schema::CsiVolume& volume) {
    CsiController first;
    bool waits = false;
    for (const auto& node : tables.of<CsiNodes>().all()) {
        const schema::CsiInfo* const info =
            healthy_plugin(tables, to_uuid(node->id()), volume.plugin_id(), CsiRole::controller);
        if (info == nullptr) {
            waits = waits || has_monolith_for(tables, *node, volume);
            continue;
        }
        if (!info->has_node_info() || schema::is_accessible(volume, info->node_info()))
            return {node->id(), info->controller_info()};
        if (first.node_id.empty()) first = {node->id(), info->controller_info()};
    }
    return waits ? CsiController{} : first;
}

CsiOperations::Pointer pending_change(const Tables& tables, const JobKey& volume) {
    for (const auto& operation : tables.of<CsiOperations>().all()) {
        const schema::CsiRequest& request = operation->request();
        if (!operation->has_result() && request.kind() != schema::CsiRequest::CREATE_SNAPSHOT &&
            CsiVolumes::key(request.volume()) == volume)
            return operation;
    }
    return nullptr;
}

std::string describe_claim(const Tables& tables, const schema::CsiAttachment& attachment,
                           const schema::CsiClaim& claim) {
    const Uuid node_id = to_uuid(attachment.node_id());
    const auto* const node = tables.of<Nodes>().find(node_id);
    const bool is_ending =
        claim.state() == schema::CsiClaim::ENDING || claim.state() == schema::CsiClaim::RELEASED;
    const std::string delay = is_ending ? schema::delay_of(attachment, claim) : "";
    return "the claim of " + claim.alloc_name() + " (" +
           to_uuid(claim.alloc_id()).text().substr(0, 8) + ") on node " +
           (node != nullptr ? (*node)->name() : node_id.text()) +
           (delay.empty() ? "" : ": " + delay);
}

Result<void> check_purge_of_csi_node(const Tables& tables, const Uuid& node) {
    if (!serves_csi(tables, node)) return {};
    for (const auto& attachment : attachments_on(tables, node)) {
        const auto claim = std::ranges::find_if(attachment->claims(), is_exclusive_writer);
        if (attachment->needs_attach() || claim == attachment->claims().end()) continue;
        return fail(Errc::conflict, "CSI volume " + attachment->volume_id() + " is in use by " +
                                        describe_claim(tables, *attachment, *claim) +
                                        "; drain the node or switch it off before you purge it");
    }
    return {};
}

bool is_exclusive_writer(const schema::CsiClaim& claim) {
    const schema::CsiUsage& usage = claim.usage();
    return schema::is_held(claim) && usage.writes() && schema::conflict(usage, usage, false);
}

CsiPluginSummaries csi_plugins(const StateView& view) {
    CsiPluginSummaries plugins;
    for (const auto& job : view.tables().of<Jobs>().all()) {
        if (!job->stop()) count_expected_plugins(view, *job, plugins);
    }
    for (const auto& node : view.tables().of<CsiNodes>().all()) {
        if (!serves_csi(view.tables(), to_uuid(node->id()))) continue;
        for (const schema::CsiInfo& info : node->plugins())
            count_reported_plugin(*node, info, plugins[info.plugin_id()].plugin);
    }
    for (auto& [id, summary] : plugins) {
        schema::CsiPlugin& plugin = summary.plugin;
        plugin.set_id(id);
        if (plugin.controllers_expected() > 0 && plugin.controllers_healthy() == 0)
            plugin.set_controller_required(true);
    }
    return plugins;
}

}  // namespace drover::state
