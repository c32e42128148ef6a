// Applies evidence that a node no longer holds what the servers have waited for. See holding.hpp.
#include <algorithm>

#include "engine/state/apply/apply_csi.hpp"
#include "engine/state/copied.hpp"
#include "engine/state/rules/holding.hpp"

namespace drover::state {
namespace {

// A granted claim stays: its allocation has not been stopped, and goes on if the node returns.
void revoke_ended_claims(Context& context, const Uuid& node) {
    for (const auto& one : copied(attachments_on(context.tables(), node))) {
        const bool is_in_use = std::ranges::count(one->claims(), schema::CsiClaim::GRANTED,
                                                  &schema::CsiClaim::state) != 0;
        if (is_in_use || one->state() == schema::CsiAttachment::DETACHED) continue;
        schema::CsiAttachment attachment = *one;
        revoke_claims(attachment);
        context.touch_csi(CsiAttachments::key(attachment));
        put_attachment(context, std::move(attachment));
    }
}

// Other controllers take over the calls of a purged node.
void withdraw_calls(Context& context, const Uuid& node) {
    for (const auto& one : copied(attachments_assigned_to(context.tables(), node))) {
        schema::CsiAttachment attachment = *one;
        attachment.clear_controller_id();
        context.touch_csi(CsiAttachments::key(attachment));
        put_attachment(context, std::move(attachment));
    }
    reassign_csi_operations(context, node);
}

// The released claim keeps other nodes waiting until the volume is detached from this one.
void detach_unclaimed(Context& context, const schema::CsiVolume& volume, const Uuid& node) {
    const CsiAttachments::Key key{CsiVolumes::key(volume), node};
    const auto stored = [&] { return context.find<CsiAttachments>(key); };
    if (stored() && stored()->state() != schema::CsiAttachment::DETACHED) return;
    detach_by_force(context, volume, node);
    if (!stored() || stored()->state() != schema::CsiAttachment::DETACHING) return;
    schema::CsiAttachment attachment = *stored();
    schema::CsiClaim& claim = *attachment.add_claims();
    claim.set_alloc_name("an allocation that the restored snapshot lacks");
    claim.set_state(schema::CsiClaim::RELEASED);
    claim.mutable_usage()->set_access_mode("single-node-writer");
    claim.mutable_usage()->set_writes(true);
    put_attachment(context, std::move(attachment));
    context.touch_csi(key);
}

void end_restore_waits(Context& context, const UnconfirmedNodes::Pointer& node,
                       const schema::NodeFence& body) {
    const Tables& tables = context.tables();
    if (body.evidence() == schema::NodeFence::TIMED_OUT && node->may_hold_any_volume()) {
        auto row = std::make_shared<schema::UnconfirmedNode>(*node);
        row->clear_jobs();
        row->clear_may_run_any_job();
        return context.write.put<UnconfirmedNodes>(std::move(row));
    }
    // Waiting claims name only the first of these nodes.
    if (node_with_unknown_volumes(tables) == node) {
        for (const auto& one : tables.of<CsiAttachments>().all())
            context.touch_csi(CsiAttachments::key(*one));
    }
    context.write.erase<UnconfirmedNodes>(to_uuid(node->id()));
    if (body.unclaimed_volumes().empty() || !node->may_hold_any_volume()) return;
    const std::set<std::string> uids{body.unclaimed_volumes().begin(),
                                     body.unclaimed_volumes().end()};
    for (const auto& volume : tables.of<CsiVolumes>().all()) {
        if (uids.contains(volume->uid())) detach_unclaimed(context, *volume, to_uuid(node->id()));
    }
}

}  // namespace

Result<void> apply_body(Context& context, const schema::NodeFence& body) {
    if (auto done = apply_body(context, body.allocations()); !done) return done;
    const Uuid id = to_uuid(body.node_id());
    if (body.evidence() == schema::NodeFence::POWERED_OFF && is_away(context.tables(), id))
        revoke_ended_claims(context, id);
    if (!context.node(id)) withdraw_calls(context, id);
    const auto node = context.find<UnconfirmedNodes>(id);
    if (node && node->restore_index() == body.restore_index())
        end_restore_waits(context, node, body);
    return {};
}

}  // namespace drover::state
