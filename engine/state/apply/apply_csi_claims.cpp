// The life of a claim on a CSI volume: it waits, is granted, ends with its allocation, and is
// released when the node has unmounted the volume or a controller has cut the node off.
#include <algorithm>
#include <tuple>

#include "engine/base/sometimes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/apply/apply_csi.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/state/rules/start_waits.hpp"

namespace drover::state {
namespace {

using schema::CsiAttachment;
using schema::CsiClaim;

void drop_claims(CsiAttachment& attachment,
                 const std::function<bool(const CsiClaim&)>& is_dropped) {
    auto& claims = *attachment.mutable_claims();
    claims.erase(std::remove_if(claims.begin(), claims.end(), is_dropped), claims.end());
}

bool has_claim_in(const CsiAttachment& attachment, CsiClaim::State state) {
    return std::ranges::count(attachment.claims(), state, &CsiClaim::state) != 0;
}

void drop_released_claims(CsiAttachment& attachment) {
    drop_claims(attachment, [](const CsiClaim& one) { return one.state() == CsiClaim::RELEASED; });
}

// Whether the assigned controller may still start its call.
bool may_still_call(const Tables& tables, const CsiAttachment& attachment) {
    if (attachment.controller_id().empty()) return false;
    const StateView view = borrowed_view(tables);
    const Uuid node = to_uuid(attachment.controller_id());
    if (keeps_calls_after_purge(tables, node)) return true;
    const auto volume = view.find<CsiVolumes>(CsiAttachments::key(attachment).first);
    return volume &&
           healthy_plugin(tables, node, volume->plugin_id(), CsiRole::controller) != nullptr;
}

// An attach must not follow the detach that replaces it, and only one node can keep them in order.
void keep_controller(const Context& context, const CsiAttachment& before, CsiAttachment& after) {
    if (context.tables().feature_level < holders_level || before.state() == after.state() ||
        !schema::awaits_controller(after) || !may_still_call(context.tables(), before))
        return;
    after.set_controller_id(before.controller_id());
    after.set_assigned_index(context.index());
}

void enter_state(CsiAttachment& attachment, CsiAttachment::State state) {
    attachment.set_state(state);
    attachment.clear_controller_id();
    attachment.clear_controller_error();
    attachment.clear_node_error();
    attachment.clear_is_stuck();
    attachment.clear_fence();
    if (state != CsiAttachment::DETACHED) return;
    attachment.clear_publish_context();
    drop_released_claims(attachment);
}

// The claims that a later claim must not conflict with. Of equal claims it keeps those of two
// nodes, which is enough to find a conflict, so a volume with thousands of readers stays cheap.
class EarlierClaims {
public:
    struct Entry {
        CsiAttachments::Pointer attachment;
        const CsiClaim* claim;
        int position{};  // among the attachment's claims
    };

    void add(const Entry& entry) {
        const schema::CsiUsage& usage = entry.claim->usage();
        std::vector<Entry>& alike = entries_[{usage.access_mode(), usage.writes()}];
        if (alike.empty() || (alike.size() == 1 && !share_node(alike[0], entry)))
            alike.push_back(entry);
    }

    [[nodiscard]] const Entry* conflict_with(const Entry& later) const {
        for (const auto& [usage, alike] : entries_) {
            for (const Entry& one : alike) {
                if (schema::conflict(one.claim->usage(), later.claim->usage(),
                                     share_node(one, later)))
                    return &one;
            }
        }
        return nullptr;
    }

private:
    static bool share_node(const Entry& one, const Entry& other) {
        return one.attachment->node_id() == other.attachment->node_id();
    }

    std::map<std::pair<std::string, bool>, std::vector<Entry>> entries_;
};

class VolumeSettlement {
public:
    VolumeSettlement(Context& context, CsiVolumes::Pointer volume)
        : context_{context}, volume_{std::move(volume)}, key_{CsiVolumes::key(*volume_)} {}

    void review(const std::set<Uuid>& changed) {
        std::vector<CsiAttachment> reviewed;
        for (const auto& row : attachments_of(context_.tables(), key_)) {
            const Uuid node = to_uuid(row->node_id());
            if (changed.contains(node) || (has_claim_in(*row, CsiClaim::ENDING) && is_down(node)))
                reviewed.push_back(*row);
        }
        for (CsiAttachment& attachment : reviewed) {
            follow_allocations(attachment);
            fence_if_lost(attachment);
            assign_controller(attachment);
            put_attachment(context_, std::move(attachment));
        }
    }

    // Claims are granted in the order of their allocations. So none starves, and two allocations
    // that need the same two volumes cannot deadlock. A writer cannot share a read-only attachment,
    // so from holders_level on no later reader makes or joins one on a waiting writer's node.
    void grant_waiting_claims() {
        EarlierClaims earlier;
        const auto yields = [&](const CsiClaim& claim) {
            return context_.tables().feature_level >= holders_level &&
                   schema::is_reader_only(claim.usage().access_mode());
        };
        std::map<std::tuple<std::uint64_t, bool, std::string>, EarlierClaims::Entry> waiting;
        for (const auto& row : attachments_of(context_.tables(), key_)) {
            for (int i = 0; i < row->claims_size(); ++i) {
                const CsiClaim& claim = row->claims(i);
                if (claim.state() == CsiClaim::WAITING) {
                    const std::tuple order{claim.create_index(), yields(claim), claim.alloc_id()};
                    waiting[order] = {row, &claim, i};
                } else {
                    earlier.add({row, &claim});
                }
            }
        }
        // An attachment may have thousands of claims, so it is copied and stored only once.
        std::map<std::string_view, CsiAttachment> edited;
        std::map<std::string_view, const EarlierClaims::Entry*> writers;  // that wait, by node
        for (const auto& [order, entry] : waiting) {
            CsiAttachment& attachment =
                edited.try_emplace(entry.attachment->node_id(), *entry.attachment).first->second;
            CsiClaim& claim = *attachment.mutable_claims(entry.position);
            const EarlierClaims::Entry*& writer = writers[entry.attachment->node_id()];
            const EarlierClaims::Entry* rival = earlier.conflict_with(entry);
            const bool shuts_out_writer =
                attachment.state() == CsiAttachment::DETACHED || attachment.is_read_only();
            if (rival == nullptr && yields(claim) && shuts_out_writer) rival = writer;
            try_to_grant(attachment, claim, rival);
            if (claim.state() == CsiClaim::WAITING && !yields(claim)) writer = &entry;
            earlier.add(entry);
        }
        for (auto& [node, attachment] : edited) put_attachment(context_, std::move(attachment));
    }

private:
    [[nodiscard]] bool is_down(const Uuid& id) const {
        const NodePtr node = context_.node(id);
        return !node || status_of(*node) == schema::NodeStatus::down;
    }

    const CsiController& controller() {
        if (!controller_) controller_ = choose_controller(context_.tables(), *volume_);
        return *controller_;
    }

    void follow_allocations(CsiAttachment& attachment) const {
        const bool has_no_node = is_down(to_uuid(attachment.node_id()));
        for (CsiClaim& claim : *attachment.mutable_claims()) {
            const AllocationPtr row = context_.allocation(to_uuid(claim.alloc_id()));
            const bool has_ended =
                !row || row->client_terminal() || (has_no_node && row->terminal());
            if (claim.state() == CsiClaim::GRANTED && has_ended) claim.set_state(CsiClaim::ENDING);
            // A restore has revived the allocation, and no fence has taken the volume away.
            if (claim.state() == CsiClaim::ENDING && row && !row->terminal() &&
                context_.tables().feature_level >= holders_level) {
                claim.set_state(CsiClaim::GRANTED);
                claim.clear_waits_for();
                // A detach that has not fenced the node may still have detached the volume.
                if (attachment.fence() == CsiAttachment::FENCE_FAILED)
                    enter_state(attachment, CsiAttachment::ATTACHING);
                attachment.clear_fence();
            }
        }
        drop_claims(attachment, [&](const CsiClaim& claim) {
            const AllocationPtr row = context_.allocation(to_uuid(claim.alloc_id()));
            return claim.state() == CsiClaim::WAITING && (!row || row->terminal());
        });
    }

    // Below holders_level, servers must decide as release 0.4.0 does. It takes any detach, the
    // node's removal, and a successor under stop_on_client_after as proof of the writer's end.
    [[nodiscard]] bool has_ended_at_level_4(const CsiAttachment& attachment,
                                            const AllocationPtr& row) const {
        return attachment.needs_attach() || !context_.node(to_uuid(attachment.node_id())) ||
               (row && !row->body.next_allocation().empty() && time_to_stop_alone(*row));
    }

    [[nodiscard]] bool may_have_writer(const CsiAttachment& attachment) const {
        return std::ranges::any_of(attachment.claims(), [&](const CsiClaim& claim) {
            if (!is_exclusive_writer(claim)) return false;
            const AllocationPtr row = context_.allocation(to_uuid(claim.alloc_id()));
            if (context_.tables().feature_level < holders_level)
                return !has_ended_at_level_4(attachment, row);
            return !row || may_still_write(*row);
        });
    }

    // Without a healthy controller the answer is open, and apply_attachment_report() decides.
    [[nodiscard]] bool may_fence(const CsiAttachment& attachment) {
        return attachment.needs_attach() && attachment.fence() != CsiAttachment::FENCE_FAILED &&
               (controller().node_id.empty() || controller().info.detach_fences());
    }

    // A node that is down may only be out of reach, with its tasks still writing.
    void fence_if_lost(CsiAttachment& attachment) {
        const Uuid node = to_uuid(attachment.node_id());
        const bool is_lost = (is_down(node) || attachment.is_stuck()) &&
                             has_claim_in(attachment, CsiClaim::ENDING) &&
                             !has_claim_in(attachment, CsiClaim::GRANTED);
        if (is_lost && !may_have_writer(attachment)) return revoke_claims(attachment);
        if (is_lost && may_fence(attachment)) {
            revoke_claims(attachment);
            return attachment.set_fence(CsiAttachment::FENCING);
        }
        const std::string remedy =
            "the plugin cannot fence that node; when it is off, run `drover volume detach " +
            volume_->id() + " " + node.text().substr(0, 8) + "`";
        for (CsiClaim& claim : *attachment.mutable_claims()) {
            if (claim.state() == CsiClaim::ENDING) claim.set_waits_for(is_lost ? remedy : "");
        }
    }

    void assign_controller(CsiAttachment& attachment) {
        if (!schema::awaits_controller(attachment) || may_still_call(context_.tables(), attachment))
            return;
        attachment.set_controller_id(controller().node_id);
        attachment.set_assigned_index(controller().node_id.empty() ? 0 : context_.index());
        attachment.clear_controller_error();
    }

    [[nodiscard]] std::string obstacle_on_node(const CsiAttachment& attachment,
                                               const CsiClaim& claim) const {
        if (attachment.state() == CsiAttachment::DETACHING ||
            attachment.fence() == CsiAttachment::FENCE_FAILED)
            return schema::waits_for_detachment;
        if (!schema::can_share(attachment, claim.usage()))
            return "waits for the allocations that use it on this node in another mode";
        const auto change = pending_change(context_.tables(), key_);
        return change && change->request().kind() == schema::CsiRequest::DELETE
                   ? schema::waits_for_deletion
                   : "";
    }

    void try_to_grant(CsiAttachment& attachment, CsiClaim& claim,
                      const EarlierClaims::Entry* rival) {
        const Tables& tables = context_.tables();
        const Uuid node = to_uuid(attachment.node_id());
        const schema::CsiInfo* const plugin =
            healthy_plugin(tables, node, volume_->plugin_id(), CsiRole::node);
        const std::string obstacle =
            rival != nullptr
                ? "waits for " + describe_claim(tables, *rival->attachment, *rival->claim)
                : obstacle_on_node(attachment, claim);
        if (unconfirmed_ && schema::conflict(claim.usage(), claim.usage(), false)) {
            claim.set_waits_for(wait_reason(*unconfirmed_));
        } else if (obstacle.empty() && plugin != nullptr) {
            claim.set_state(CsiClaim::GRANTED);
            claim.clear_waits_for();
            if (attachment.state() == CsiAttachment::DETACHED)
                attach(attachment, claim.usage(), plugin->node_info());
        } else {
            claim.set_waits_for(obstacle.empty() ? schema::waits_for_node_plugin : obstacle);
        }
    }

    void attach(CsiAttachment& attachment, const schema::CsiUsage& usage,
                const schema::CsiNodeInfo& node) {
        const bool needs_attach =
            volume_->needs_attach() || controller().info.supports_attach_detach();
        attachment.set_needs_attach(needs_attach);
        attachment.set_is_read_only(schema::is_reader_only(usage.access_mode()) &&
                                    (needs_attach || node.requires_node_stage_volume()));
        attachment.set_external_node_id(node.id());
        *attachment.mutable_usage() = usage;
        enter_state(attachment, needs_attach ? CsiAttachment::ATTACHING : CsiAttachment::ATTACHED);
        assign_controller(attachment);
    }

    Context& context_;
    CsiVolumes::Pointer volume_;
    JobKey key_;
    std::optional<CsiController> controller_;
    UnconfirmedNodes::Pointer unconfirmed_ = node_with_unknown_volumes(context_.tables());
};

// NotFound fences nothing: the plugin may have lost its own record, while the node writes on.
bool has_fenced(const Context& context, const CsiAttachment& attachment,
                const schema::CsiResult& result) {
    const auto volume = context.find<CsiVolumes>(CsiAttachments::key(attachment).first);
    const schema::CsiInfo* const plugin =
        volume ? healthy_plugin(context.tables(), to_uuid(attachment.controller_id()),
                                volume->plugin_id(), CsiRole::controller)
               : nullptr;
    return plugin != nullptr && plugin->controller_info().detach_fences() &&
           !result.found_nothing();
}

void hold_claims_again(CsiAttachment& attachment) {
    for (CsiClaim& claim : *attachment.mutable_claims()) {
        if (claim.state() == CsiClaim::RELEASED) claim.set_state(CsiClaim::ENDING);
    }
    enter_state(attachment, CsiAttachment::ATTACHED);
    attachment.set_fence(CsiAttachment::FENCE_FAILED);
}

}  // namespace

void put_attachment(Context& context, CsiAttachment attachment) {
    const CsiAttachments::Key key = CsiAttachments::key(attachment);
    if (const auto before = context.find<CsiAttachments>(key)) {
        if (before->SerializeAsString() == attachment.SerializeAsString()) return;
        wake_csi_node(context, before->controller_id());
        keep_controller(context, *before, attachment);
    }
    wake_csi_node(context, attachment.node_id());
    wake_csi_node(context, attachment.controller_id());
    if (attachment.claims().empty() && attachment.state() == CsiAttachment::DETACHED)
        return context.write.erase<CsiAttachments>(key);
    context.put<CsiAttachments>(std::move(attachment));
}

void revoke_claims(CsiAttachment& attachment) {
    for (CsiClaim& claim : *attachment.mutable_claims()) {
        if (!schema::is_held(claim)) continue;
        claim.set_state(CsiClaim::RELEASED);
        claim.clear_waits_for();
    }
    if (attachment.state() == CsiAttachment::DETACHING) return attachment.clear_fence();
    enter_state(attachment,
                attachment.needs_attach() ? CsiAttachment::DETACHING : CsiAttachment::DETACHED);
}

void add_csi_claims(Context& context, const schema::Allocation& allocation,
                    const std::string& node_id) {
    for (const schema::VolumeBinding& binding :
         allocation.allocated_resources().shared().volumes()) {
        const CsiAttachments::Key key{{allocation.namespace_(), binding.csi().volume_id()},
                                      to_uuid(node_id)};
        const auto volume = context.find<CsiVolumes>(key.first);
        if (!volume || volume->uid() != binding.volume_id()) continue;
        CsiClaim claim;
        claim.set_alloc_id(allocation.id());
        claim.set_alloc_name(allocation.name());
        *claim.mutable_usage() = binding.csi().usage();
        claim.set_create_index(context.index());
        context.add_csi_claim(key, std::move(claim));
    }
}

void store_csi_claims(Context& context, const CsiAttachments::Key& key,
                      std::vector<CsiClaim> claims) {
    const auto stored = context.find<CsiAttachments>(key);
    CsiAttachment attachment = stored ? *stored : CsiAttachment{};
    std::set<std::string> allocations;
    for (const CsiClaim& claim : attachment.claims()) allocations.insert(claim.alloc_id());
    for (CsiClaim& claim : claims) {
        if (allocations.insert(claim.alloc_id()).second)
            *attachment.add_claims() = std::move(claim);
    }
    if (stored && stored->claims_size() == attachment.claims_size()) return;
    attachment.set_namespace_(key.first.namespace_);
    attachment.set_volume_id(key.first.id);
    attachment.set_node_id(key.second.raw());
    put_attachment(context, std::move(attachment));
    context.touch_csi(key);
}

void review_csi_claims(Context& context, const AllocationRow& row) {
    if (context.tables().of<CsiAttachments>().size() == 0) return;
    for (const auto& attachment : attachments_on(context.tables(), row.node_id)) {
        const CsiAttachments::Key key = CsiAttachments::key(*attachment);
        if (!context.has_touched_csi(key) && schema::claim_of(*attachment, row.id.raw()) != nullptr)
            context.touch_csi(key);
    }
}

void apply_mount_report(Context& context, const Uuid& node,
                        const schema::CsiReport::Mount& report) {
    const CsiAttachments::Key key{{report.namespace_(), report.volume_id()}, node};
    const auto stored = context.find<CsiAttachments>(key);
    if (!stored || std::ranges::none_of(stored->claims(), schema::is_held)) return;
    CsiAttachment attachment = *stored;
    if (report.modify_index() == attachment.modify_index()) {
        attachment.set_node_error(report.error());
        attachment.set_is_stuck(report.is_stuck());
    }
    const std::set<std::string_view> released{report.released().begin(), report.released().end()};
    for (CsiClaim& claim : *attachment.mutable_claims()) {
        if (claim.state() == CsiClaim::ENDING && released.contains(claim.alloc_id())) {
            claim.set_state(CsiClaim::RELEASED);
            claim.clear_waits_for();
        }
    }
    std::ranges::any_of(attachment.claims(), schema::is_held) ? drop_released_claims(attachment)
                                                              : revoke_claims(attachment);
    put_attachment(context, std::move(attachment));
    context.touch_csi(key);
}

void apply_attachment_report(Context& context, const Uuid& node,
                             const schema::CsiReport::Attachment& report) {
    const CsiAttachments::Key key{{report.namespace_(), report.volume_id()},
                                  to_uuid(report.node_id())};
    const auto stored = context.find<CsiAttachments>(key);
    if (!stored || stored->controller_id() != node.raw() ||
        stored->assigned_index() != report.assigned_index())
        return;
    CsiAttachment attachment = *stored;
    if (!report.result().error().empty()) {
        attachment.set_controller_error(report.result().error());
    } else if (attachment.fence() == CsiAttachment::FENCING &&
               !has_fenced(context, attachment, report.result())) {
        SOMETIMES("state.detach_does_not_fence");
        hold_claims_again(attachment);
    } else {
        *attachment.mutable_publish_context() = report.result().publish_context();
        enter_state(attachment, attachment.state() == CsiAttachment::ATTACHING
                                    ? CsiAttachment::ATTACHED
                                    : CsiAttachment::DETACHED);
    }
    put_attachment(context, std::move(attachment));
    context.touch_csi(key);
}

void settle_csi_volume(Context& context, const JobKey& key, const std::set<Uuid>& changed) {
    const auto volume = context.find<CsiVolumes>(key);
    if (!volume) return;
    VolumeSettlement settlement{context, volume};
    settlement.review(changed);
    settlement.grant_waiting_claims();
}

}  // namespace drover::state
