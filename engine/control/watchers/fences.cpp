#include "engine/control/watchers/fences.hpp"

#include <algorithm>
#include <set>

#include "engine/base/saturating.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/csi.hpp"
#include "engine/state/rules/follow_up.hpp"
#include "engine/state/rules/holding.hpp"

namespace drover::control {
namespace {

// The scheduler has delayed the replacement by the wall clock, which may have been ahead.
void end_scheduler_delays(const state::StateView& view, const Mint& mint,
                          schema::NodeFence& fence) {
    std::set<state::JobKey> jobs;
    for (const auto& fenced : fence.allocations().transitions()) {
        const state::AllocationPtr row = view.allocation(state::to_uuid(fenced.allocation_id()));
        const auto delayed = state::pending_follow_up(view, *row);
        const state::JobPtr job = view.job(state::job_of(*row));
        if (job && delayed && delayed->wait_until() > mint.wall.value() &&
            jobs.insert(state::job_of(*row)).second)
            *fence.mutable_allocations()->add_evaluations() =
                new_evaluation(mint, *job, "node-update");
    }
}

}  // namespace

void add_fenced(schema::NodeFence& fence, const Uuid& allocation) {
    schema::AllocationTransition::One& one = *fence.mutable_allocations()->add_transitions();
    one.set_allocation_id(allocation.raw());
    one.mutable_transition()->set_fenced(true);
}

EntryPtr fence_entry(std::shared_ptr<schema::Entry> entry, const state::StateView& view,
                     schema::NodeFence fence) {
    if (view.feature_level() >= state::holders_level) {
        *entry->mutable_fence_node() = std::move(fence);
    } else {
        *entry->mutable_transition_allocations() = std::move(*fence.mutable_allocations());
    }
    seal(*entry);
    return entry;
}

void Fences::take_over(const state::StateView& view, Instant now, Instant leases_end) {
    inherited_ = {leases_end, now};
    for (const state::AllocationPtr& row : state::ending_allocations(view.tables())) {
        if (state::needs_fence(*row)) check_at(row->node_id, now);
    }
    for (const auto& node : view.tables().of<state::UnconfirmedNodes>().all())
        check_at(state::to_uuid(node->id()), now);
    for (const Uuid& node : state::busy_controllers(view.tables())) check_at(node, now);
}

Fences::Contact& Fences::contact(const Uuid& node) {
    return contacts_.try_emplace(node, inherited_).first->second;
}

void Fences::extend_lease(const Uuid& node, Instant end) { contact(node).lease_end = end; }

void Fences::changed(const schema::Entry& entry, const state::Changes& changes, Instant now) {
    for (const state::NodePtr& node : changes.of<state::Nodes>()) {
        const Uuid id = state::to_uuid(node->id());
        const bool has_changed = entry.has_change_node_status() || entry.has_register_node();
        if (has_changed) contact(id).changed_at = now;
        if (has_changed || entry.has_purge_node() || entry.has_reap()) check_at(id, now);
    }
    for (const state::AllocationPtr& row : changes.of<state::Allocations>()) {
        if (state::needs_fence(*row)) check_at(row->node_id, now);
    }
}

void Fences::check_at(const Uuid& node, Instant at) {
    Instant& next = next_checks_.try_emplace(node, at).first->second;
    queue_.erase({next, node});
    next = std::min(next, at);
    queue_.emplace(next, node);
}

EntryPtr Fences::check(const state::StateView& view, const Uuid& node, Instant now,
                       const Mint& mint) {
    constexpr Duration retry_interval = std::chrono::seconds{2};
    const bool is_away = state::is_away(view.tables(), node);
    const bool may_never_report = !is_away && schema::predates(*view.node(node), 5);
    const Contact last = contact(node);
    const Instant since = is_away ? std::max(last.lease_end, last.changed_at)
                                  : saturating_add(last.changed_at, report_timeout_);
    const auto has_elapsed = [&](Duration wait) {
        const Instant end = saturating_add(since, wait);
        check_at(node, end <= now ? now + retry_interval : end);
        return end <= now;
    };
    schema::NodeFence fence;
    bool has_live_allocation = false;
    for (const state::AllocationPtr& row : view.allocations_on(node)) {
        has_live_allocation = has_live_allocation || !row->terminal();
        const bool is_unreported =
            is_away || (may_never_report && row->client_status == state::ClientStatus::lost);
        if (is_unreported && state::needs_fence(*row) &&
            has_elapsed(state::time_to_stop_alone(*row).value_or(Duration{})))
            add_fenced(fence, row->id);
    }
    if (const auto row = view.find<state::UnconfirmedNodes>(node)) {
        const bool delays_jobs = row->may_run_any_job() || !row->jobs().empty();
        if (is_away && delays_jobs && has_elapsed(Duration{row->stop_wait()}))
            fence.set_restore_index(row->restore_index());
    }
    const bool has_lost_csi_lease = state::keeps_calls_after_purge(view.tables(), node) &&
                                    state::busy_controllers(view.tables()).contains(node) &&
                                    has_elapsed(Duration{});
    if (!view.node(node) && !has_live_allocation && !next_checks_.contains(node))
        contacts_.erase(node);
    if (fence.ByteSizeLong() == 0 && !has_lost_csi_lease) return nullptr;
    SOMETIMES("control.silent_node_fenced");
    fence.set_node_id(node.raw());
    fence.set_evidence(schema::NodeFence::TIMED_OUT);
    end_scheduler_delays(view, mint, fence);
    return fence_entry(new_entry(mint), view, std::move(fence));
}

std::vector<EntryPtr> Fences::work(const state::StateView& view, Instant now, const Mint& mint) {
    std::vector<EntryPtr> entries;
    while (!queue_.empty() && queue_.begin()->first <= now) {
        const Uuid node = queue_.extract(queue_.begin()).value().second;
        next_checks_.erase(node);
        if (EntryPtr entry = check(view, node, now, mint)) entries.push_back(std::move(entry));
    }
    return entries;
}

std::optional<Instant> Fences::next_deadline() const {
    return queue_.empty() ? std::nullopt : std::optional{queue_.begin()->first};
}

}  // namespace drover::control
