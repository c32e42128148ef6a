#include "engine/control/watchers/surges.hpp"

#include "engine/base/sometimes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/objects/surge.hpp"
#include "engine/state/disruptions/surge.hpp"

namespace drover::control {
namespace {

constexpr Duration surge_batch_delay = std::chrono::milliseconds{200};

}  // namespace

SurgeWatcher::Facts SurgeWatcher::facts_of(const state::StateView& view, const state::JobPtr& job) {
    Facts facts;
    for (const state::AllocationPtr& row : view.allocations_of(state::key_of(*job))) {
        if (row->server_terminal()) continue;
        if (state::moves_by_surge(view, job, *row)) facts.try_emplace(row->id);
        if (!state::is_surge(*row)) continue;
        const state::AllocationPtr old = view.allocation(state::to_uuid(row->body.surge_for()));
        facts[row->id] = {
            state::is_ready_to_take_over(*row), row->terminal() || state::is_unhealthy_surge(*row),
            state::is_on_draining_node(view, *row), old && state::is_worth_keeping(*old),
            old && old->job->version() == row->job->version()};
    }
    return facts;
}

void SurgeWatcher::touch(const state::JobKey& key, const state::StateView& view, Instant now) {
    if (touched_.contains(key)) return;
    const state::JobPtr job = view.job(key);
    if (!evaluated_.contains(key) && !(job && schema::has_surge(*job))) return;
    touched_.insert(key);
    if (!next_round_) next_round_ = now + surge_batch_delay;
}

// The next round then evaluates the job, even if it finds the same facts. In between, another
// evaluation may have ended the surge or its wait for room.
void SurgeWatcher::forget_facts(const state::JobKey& key) { evaluated_[key].try_emplace(Uuid{}); }

void SurgeWatcher::take_over(const state::StateView& view, Instant now) {
    for (const state::NodePtr& node : view.nodes()) {
        if (node->has_drain_strategy()) draining_.insert(state::to_uuid(node->id()));
    }
    for (const state::JobPtr& job : view.jobs()) {
        if (!schema::has_surge(*job)) continue;
        const state::JobKey key = state::key_of(*job);
        // The job may still be blocked for a surge that is no longer wanted.
        if (!view.waiting_evaluations_of(key).empty()) forget_facts(key);
        touch(key, view, now);
    }
}

void SurgeWatcher::changed(const state::Changes& changes, const state::StateView& after,
                           Instant now) {
    for (const state::NodePtr& node : changes.of<state::Nodes>()) {
        const Uuid id = state::to_uuid(node->id());
        const bool drains = node->has_drain_strategy() && after.node(id);
        if (drains ? !draining_.insert(id).second : draining_.erase(id) == 0) continue;
        for (const state::AllocationPtr& row : after.allocations_on(id)) {
            if (!drains && !row->terminal() && evaluated_.contains(state::job_of(*row))) {
                SOMETIMES("control.drain_ends_under_surge");
                forget_facts(state::job_of(*row));
            }
            touch(state::job_of(*row), after, now);
        }
    }
    for (const state::AllocationPtr& row : changes.of<state::Allocations>()) {
        if (state::is_surge(*row) || draining_.contains(row->node_id) ||
            (!evaluated_.empty() && evaluated_.contains(state::job_of(*row))))
            touch(state::job_of(*row), after, now);
    }
    for (const auto& move : changes.of<state::Moves>()) {
        const state::JobKey key{move->namespace_(), move->job_id()};
        if (status_of(*move) != schema::MoveStatus::moving && evaluated_.contains(key))
            forget_facts(key);
        touch(key, after, now);
    }
}

EntryPtr SurgeWatcher::work(const state::StateView& applied, Instant now, const Mint& mint) {
    if (!next_round_ || *next_round_ > now) return nullptr;
    next_round_.reset();
    auto entry = new_entry(mint);
    for (const state::JobKey& key : std::exchange(touched_, {})) {
        const state::JobPtr job = applied.job(key);
        const Facts facts = job && !job->stop() ? facts_of(applied, job) : Facts{};
        if (std::exchange(evaluated_[key], facts) != facts && job && !job->stop())
            *entry->mutable_upsert_evaluations()->add_evaluations() =
                new_evaluation(mint, *job, "surge");
        if (facts.empty()) evaluated_.erase(key);
    }
    if (!entry->has_upsert_evaluations()) return nullptr;
    seal(*entry);
    return entry;
}

BrokenInvariant SurgeWatcher::broken_invariant() const {
    if (touched_.empty() == next_round_.has_value())
        return "the timer of the surges does not match the changed jobs";
    return std::nullopt;
}

}  // namespace drover::control
