// Judges the claims and attachments of CSI volumes. See commit.hpp.
#include "engine/state/rows.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/model/placement/fleet.hpp"

namespace drover::sim {
namespace {

void check_attachment(const Commit& commit, const schema::CsiAttachment* was,
                      const schema::CsiAttachment& now) {
    commit.require("volumes",
                   was == nullptr || was->state() == now.state() || now.controller_error().empty(),
                   "volume " + now.volume_id(), "keeps the error of an earlier call");
    const bool is_granted =
        std::ranges::count(now.claims(), schema::CsiClaim::GRANTED, &schema::CsiClaim::state) != 0;
    commit.require("volumes", !is_granted || now.state() != schema::CsiAttachment::DETACHED,
                   "volume " + now.volume_id(), "has a granted claim, but is not being attached");
    const auto waits_in_silence = [](const schema::CsiClaim& claim) {
        return claim.state() == schema::CsiClaim::WAITING && claim.waits_for().empty();
    };
    commit.require("volumes", std::ranges::none_of(now.claims(), waits_in_silence),
                   "volume " + now.volume_id(), "has a claim that waits without a reason");
}

// A node's error counts only if the attachment has not changed since the node saw it.
void check_mount_report(const Commit& commit, const Uuid& node,
                        const schema::CsiReport::Mount& report) {
    const state::CsiAttachments::Key key{{report.namespace_(), report.volume_id()}, node};
    const auto was = commit.before.find<state::CsiAttachments>(key);
    const auto now = commit.after.find<state::CsiAttachments>(key);
    const auto is_granted = [](const schema::CsiClaim& claim) {
        return claim.state() == schema::CsiClaim::GRANTED;
    };
    if (!was || !now || was->state() != now->state() ||
        std::ranges::none_of(was->claims(), is_granted) || !report.released().empty())
        return;
    const bool is_current = report.modify_index() == was->modify_index();
    commit.require("volumes",
                   now->node_error() == (is_current ? report.error() : was->node_error()),
                   "volume " + now->volume_id(), "shows another error than its node has reported");
}

// A node that is powered off uses no volume, so its ended allocations hold none.
void check_fence(const Commit& commit, const schema::NodeFence& fence) {
    const state::NodePtr node = commit.before.node(state::to_uuid(fence.node_id()));
    if (fence.evidence() != schema::NodeFence::POWERED_OFF ||
        (node && !model::is_unreachable(node->status())))
        return;
    const auto has_claim = [](const schema::CsiAttachment& one, schema::CsiClaim::State state) {
        return std::ranges::count(one.claims(), state, &schema::CsiClaim::state) != 0;
    };
    for (const auto& was : commit.before.tables().of<state::CsiAttachments>().all()) {
        if (was->node_id() != fence.node_id() || has_claim(*was, schema::CsiClaim::GRANTED))
            continue;
        const auto now = commit.after.find<state::CsiAttachments>(state::CsiAttachments::key(*was));
        commit.require("volumes", !now || !has_claim(*now, schema::CsiClaim::ENDING),
                       "volume " + was->volume_id(), "keeps a claim on a fenced node");
    }
}

bool has_healthy_plugin(const state::StateView& view, const std::string& node,
                        const std::string& plugin) {
    const auto row = view.find<state::CsiNodes>(state::to_uuid(node));
    return row && std::ranges::any_of(row->plugins(), [&](const schema::CsiInfo& one) {
               return one.plugin_id() == plugin && one.healthy();
           });
}

// The plugins that this attachment needs are there, and have reported no error.
bool can_be_mounted(const state::StateView& view, const schema::CsiAttachment& one,
                    const std::string& plugin) {
    const bool has_controller = one.state() == schema::CsiAttachment::ATTACHED ||
                                has_healthy_plugin(view, one.controller_id(), plugin);
    return has_healthy_plugin(view, one.node_id(), plugin) && has_controller &&
           one.node_error().empty() && one.controller_error().empty();
}

// "An allocation fails after 10 minutes of waiting for plugins alone."
void check_mount_timeout(const Commit& commit, const state::AllocationRow& row) {
    bool has_cause = false;
    const schema::AllocatedResources resources = row.body.unpack().allocated_resources();
    for (const schema::VolumeBinding& binding : resources.shared().volumes()) {
        if (!binding.has_csi()) continue;
        const auto attachment = commit.before.find<state::CsiAttachments>(
            {{row.job->namespace_(), binding.csi().volume_id()}, row.node_id});
        has_cause = has_cause || !attachment ||
                    !can_be_mounted(commit.before, *attachment, binding.csi().plugin_id());
    }
    has_cause = has_cause || commit.world.excuses("plugin-recovered", commit.storage_changed_at);
    commit.require("volumes", has_cause, row.body.name(),
                   "gives up on its CSI volumes, although their plugins work");
}

}  // namespace

void check_csi_claims(const Commit& commit) {
    if (commit.entry.has_fence_node() && commit.refusal.empty())
        check_fence(commit, commit.entry.fence_node());
    commit.for_each_change<state::CsiAttachments>([&](const auto& was, const auto& now) {
        if (now) check_attachment(commit, was.get(), *now);
    });
    const schema::CsiReport& of_node = commit.entry.change_csi().report();
    for (const schema::CsiReport::Mount& mount : of_node.mounts()) {
        if (commit.refusal.empty())
            check_mount_report(commit, state::to_uuid(of_node.node_id()), mount);
    }
    for (const schema::Allocation& report : commit.entry.update_allocations().allocations()) {
        if (report.client_status() != "failed") continue;
        const state::AllocationPtr was = commit.before.allocation(state::to_uuid(report.id()));
        if (was && !was->terminal() && report.SerializeAsString().contains("were not mounted"))
            check_mount_timeout(commit, *was);
    }
}

}  // namespace drover::sim
