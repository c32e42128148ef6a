// Applies what nodes report about their CSI plugins and their work.
#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/state/apply/apply_csi.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::state {
namespace {

// A controller gets the secrets of volumes, so a node cannot simply declare itself to be one.
bool was_placed_there(const Context& context, const Uuid& node, const schema::CsiInfo& info) {
    const AllocationPtr row = context.allocation(to_uuid(info.alloc_id()));
    if (!row || row->node_id != node) return false;
    const auto runs_it = [&](const schema::Task& task) {
        const auto& plugin = task.csi_plugin_config();
        return task.has_csi_plugin_config() && plugin.id() == info.plugin_id() &&
               info.has_controller_info() == (plugin.type() != "node");
    };
    const schema::TaskGroup* const group = indexed_group(row->job, row->body.task_group());
    return group != nullptr && std::ranges::any_of(group->tasks(), runs_it);
}

void replace_csi_plugins(Context& context, const schema::CsiReport& report) {
    const Uuid id = to_uuid(report.node_id());
    const auto stored = context.find<CsiNodes>(id);
    auto row = std::make_shared<schema::CsiNode>(stored ? *stored : schema::CsiNode{});
    row->clear_plugins();
    for (const schema::CsiInfo& info : report.plugins()) {
        if (was_placed_there(context, id, info)) *row->add_plugins() = info;
    }
    if (!stored) {
        row->set_id(id.raw());
        row->set_create_index(context.index());
        row->set_create_time(context.wall_ns);
    } else if (stored->SerializeAsString() == row->SerializeAsString()) {
        return;
    }
    context.write.put<CsiNodes>(std::move(row));
    review_csi_node(context, id);
}

}  // namespace

void wake_csi_node(Context& context, const std::string& node_id) {
    const auto stored = context.find<CsiNodes>(to_uuid(node_id));
    if (!stored || stored->work_index() == context.index()) return;
    auto row = std::make_shared<schema::CsiNode>(*stored);
    row->set_work_index(context.index());
    context.write.put<CsiNodes>(std::move(row));
}

void review_csi_node(Context& context, const Uuid& node) {
    const Tables& tables = context.tables();
    const auto stored = borrowed_view(tables).find<CsiNodes>(node);
    // A restore keeps the attachments of a node whose plugins the snapshot lacks, and a purged node
    // may return without its plugins.
    if (!stored &&
        (tables.feature_level < holders_level ||
         (attachments_on(tables, node).empty() && attachments_assigned_to(tables, node).empty())))
        return;
    if (stored && context.node(node)) {
        auto row = std::make_shared<schema::CsiNode>(*stored);
        row->set_modify_index(context.index());
        row->set_work_index(context.index());
        context.write.put<CsiNodes>(std::move(row));
    } else if (stored) {
        context.write.erase<CsiNodes>(node);
    } else {
        SOMETIMES("state.attachment_of_node_without_plugins");
    }
    for (const auto& concerned :
         {attachments_on(tables, node), attachments_assigned_to(tables, node),
          attachments_assigned_to(tables, Uuid{})}) {
        for (const auto& attachment : concerned)
            context.touch_csi(CsiAttachments::key(*attachment));
    }
    if (!keeps_calls_after_purge(tables, node)) reassign_csi_operations(context, node);
}

Result<void> apply_body(Context& context, const schema::CsiChange& body) {
    if (body.has_start()) return start_csi_operation(context, body.start());
    if (body.has_reseal()) return reseal_csi_volume(context, body.reseal());
    const schema::CsiReport& report = body.report();
    const Uuid node = to_uuid(report.node_id());
    if (!context.node(node)) return fail(Errc::not_found, "node " + node.text() + " not found");
    if (auto checked = check_ids("an evaluation", body.evaluations()); !checked) return checked;
    for (const auto& one : report.mounts()) apply_mount_report(context, node, one);
    for (const auto& one : report.attachments()) apply_attachment_report(context, node, one);
    for (const auto& one : report.operations()) {
        const auto stored = context.find<CsiOperations>(to_uuid(one.id()));
        if (stored && stored->controller_id() == report.node_id())
            finish_csi_operation(context, *stored, one.result());
    }
    if (report.replaces_plugins()) replace_csi_plugins(context, report);
    upsert_evaluations(context, body.evaluations());
    return {};
}

std::span<const Applier> csi_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::change_csi>(schema::Entry::kChangeCsi),
    };
    return table;
}

}  // namespace drover::state
