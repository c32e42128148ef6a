#include "engine/control/watchers/rebalancer.hpp"

#include <map>
#include <set>

#include "engine/base/sometimes.hpp"
#include "engine/scheduler/feasible/fit.hpp"
#include "engine/scheduler/rebalance/movable.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/disruptions/moves.hpp"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/rules/holding.hpp"

namespace drover::control {
namespace {

constexpr Duration rebalance_interval = std::chrono::seconds{1};

struct MoveProgress {
    std::string status, description{};

    [[nodiscard]] bool is(schema::MoveStatus value) const { return status == stored_text(value); }
};

// The status of a move whose replacement exists.
MoveProgress status_by_health(const state::AllocationRow& replacement, const schema::Move& move) {
    const schema::AllocDeploymentStatus health = replacement.body.deployment_status();
    if (health.healthy() && !state::is_surge(replacement)) {
        if (replacement.node_id.raw() == move.to_node_id()) return {"complete"};
        return {"complete", "the target no longer fitted, so it runs on " +
                                std::string{replacement.body.node_name()}};
    }
    if (replacement.terminal() || replacement.client_status == state::ClientStatus::unknown ||
        (health.has_healthy() && !health.healthy()))
        return {"failed", "its replacement did not become healthy"};
    return {"moving"};
}

// A failed surge is called off, and then `job status` no longer shows what it has lacked.
std::string placement_failure(const state::StateView& view, const state::AllocationRow& row) {
    const schema::AllocMetric* metrics = nullptr;
    std::uint64_t newest = 0;
    std::string quota;
    for (const state::EvaluationPtr& one : view.evaluations_of(state::job_of(row))) {
        for (const schema::AllocMetricPair& failed : one->failed_tg_allocs()) {
            if (failed.key() != row.body.task_group() || one->modify_index() < newest ||
                one->modify_index() < row.body.modify_index())
                continue;
            newest = one->modify_index();
            metrics = &failed.value();
            quota = one->quota_limit_reached();
        }
    }
    if (metrics == nullptr) return "no replacement was placed; `drover job status` says why";
    if (!metrics->quota_exhausted().empty())
        return "the quota " + quota +
               " has no room for its replacement: " + metrics->quota_exhausted(0);
    const std::string text = "no node can take its replacement";
    if (!metrics->dimension_exhausted().empty())
        return text + ": " + metrics->dimension_exhausted(0).key() + " exhausted";
    if (metrics->constraint_filtered().empty()) return text;
    return text + " because of " + metrics->constraint_filtered(0).key();
}

class MoveRound {
public:
    MoveRound(const state::StateView& view, const Mint& mint) : view_{view}, mint_{mint} {}

    // Every move must come here before the first one advances.
    void note_quota_use(const schema::Move& move) {
        const state::AllocationPtr row = view_.allocation(state::to_uuid(move.id()));
        if (!row || state::quota_of(view_.tables(), move.namespace_()) == nullptr) return;
        const bool is_moving = status_of(move) == schema::MoveStatus::moving;
        if (is_moving || (row->terminal() && state::may_still_run(view_.tables(), *row)))
            busy_quotas_.insert(quota_of(move));
        if (is_moving && !row->terminal() && !state_of(*row).surges.contains(row->id))
            quotas_.reserve(*row);
    }

    // Moves must come in their order.
    void advance(const schema::Move& move) {
        using enum schema::MoveStatus;
        const state::JobKey key{move.namespace_(), move.job_id()};
        MoveProgress next{move.status(), move.status_description()};
        if (state::is_open(move)) {
            const state::AllocationPtr row = view_.allocation(state::to_uuid(move.id()));
            if (!row || !view_.job(key))
                next = {"skipped", "the allocation is gone"};
            else
                next = status_of(move) == moving ? follow(move, *row) : start(move, row);
            const bool is_called_off = next.is(failed) || next.is(skipped);
            if (status_of(move) == moving && is_called_off && row && !row->terminal())
                mark(*row, "");
        }
        if (next.is(failed)) failed_.insert(key);
        if (next.is(pending)) waiting_.insert(key);
        if (next.is(pending) || next.is(moving)) being_left_.insert(move.from_node_id());
        if (next.status == move.status() && next.description == move.status_description()) return;
        schema::Move& changed = *change_.add_moves() = move;
        changed.set_status(next.status);
        changed.set_status_description(next.description);
    }

    schema::RebalanceChange take() { return std::move(change_); }

private:
    struct JobState {
        state::JobPtr job;
        state::DisruptionBudget budget;
        std::map<Uuid, state::AllocationPtr> surges{};  // by the old allocation
        std::map<std::string_view, std::int64_t>
            surging{};  // by group; those that have or await one
        bool is_evaluated{};
    };

    [[nodiscard]] std::string quota_of(const schema::Move& move) const {
        const schema::QuotaSpec* const quota = state::quota_of(view_.tables(), move.namespace_());
        return quota != nullptr ? quota->name() : "";
    }

    JobState& state_of(const state::AllocationRow& member) {
        const state::JobKey key = state::job_of(member);
        if (const auto known = jobs_.find(key); known != jobs_.end()) return known->second;
        const state::JobPtr job = view_.job(key);
        JobState& added = jobs_[key] = {job, {view_, job, state::Disruption::drain}};
        for (const state::AllocationPtr& row : view_.allocations_of(key)) {
            if (row->server_terminal()) continue;
            if (state::is_surge(*row)) added.surges[state::to_uuid(row->body.surge_for())] = row;
            if (state::moves_by_surge(view_, job, *row)) ++added.surging[row->body.task_group()];
        }
        return added;
    }

    schema::DesiredTransition& mark(const state::AllocationRow& row, const std::string& target) {
        schema::AllocationTransition& body = *change_.mutable_allocations();
        const state::JobPtr job = view_.job(state::job_of(row));  // a purge has its own evaluation
        if (job && !std::exchange(state_of(row).is_evaluated, true))
            *body.add_evaluations() = new_evaluation(mint_, *job, "rebalance");
        schema::AllocationTransition::One& one = *body.add_transitions();
        one.set_allocation_id(row.id.raw());
        one.mutable_transition()->set_move_to(target);
        return *one.mutable_transition();
    }

    MoveProgress follow(const schema::Move& move, const state::AllocationRow& row) {
        if (const auto next = view_.allocation(state::to_uuid(row.body.next_allocation())))
            return status_by_health(*next, move);
        const auto& surges = state_of(row).surges;
        if (const auto surge = surges.find(row.id); surge != surges.end())
            return status_by_health(*surge->second, move);
        for (const state::EvaluationPtr& one : view_.waiting_evaluations_of(state::job_of(row))) {
            // A delayed evaluation is for another allocation, and may be hours away.
            if (status_of(*one) != schema::EvaluationStatus::pending || one->wait_until() != 0)
                continue;
            arriving_[move.to_node_id()] += row.usage;
            return {"moving"};
        }
        return {"failed", placement_failure(view_, row)};
    }

    MoveProgress start(const schema::Move& move, const state::AllocationPtr& row) {
        const state::JobKey key = state::job_of(*row);
        if (failed_.contains(key)) return {"skipped", "an earlier move of the job has failed"};
        // An earlier move may free the room, a port or a distinct value that this one needs.
        if (waiting_.contains(key) || being_left_.contains(move.to_node_id())) return {"pending"};
        if (const char* const reason = scheduler::reason_to_stay(view_, *row))
            return {"skipped", reason};
        const Uuid target = state::to_uuid(move.to_node_id());
        const state::NodeFacts* const facts = view_.node_facts().find(target);
        state::Usage used = view_.usage(target);
        (used += arriving_[move.to_node_id()]) += row->usage;
        if (facts == nullptr || !facts->ready ||
            scheduler::exceeded(facts->capacity, used) != nullptr)
            return {"skipped", "the target can no longer take it"};
        if (std::string obstacle = quotas_.obstacle(*row); !obstacle.empty()) {
            if (!busy_quotas_.contains(quota_of(move))) return {"skipped", std::move(obstacle)};
            SOMETIMES("control.move_awaits_quota");
            return {"pending", "it waits for other moves to free the quota " + quota_of(move)};
        }

        JobState& job = state_of(*row);
        const std::int64_t surges_max = state::surge_limit(job.job, *row, state::Disruption::drain);
        std::int64_t& surging = job.surging[row->body.task_group()];
        if (surges_max > 0 ? surging >= surges_max : !job.budget.take(row)) {
            SOMETIMES("control.move_awaits_budget");
            return {"pending", "it waits for the disruption budget"};
        }
        SOMETIMES("control.move_started");
        quotas_.reserve(*row);
        busy_quotas_.insert(quota_of(move));
        arriving_[move.to_node_id()] += row->usage;
        schema::DesiredTransition& transition = mark(*row, move.to_node_id());
        if (surges_max > 0)
            ++surging;
        else
            transition.set_migrate(true);
        return {"moving"};
    }

    const state::StateView& view_;
    const Mint& mint_;
    schema::RebalanceChange change_;
    std::map<state::JobKey, JobState> jobs_;
    std::set<state::JobKey> failed_, waiting_;
    scheduler::MoveQuotas quotas_{view_};
    std::set<std::string> busy_quotas_;             // a move uses room in these, and will free it
    std::set<std::string> being_left_;              // node IDs, as the keys of the next
    std::map<std::string, state::Usage> arriving_;  // of moves that are not placed yet
};

}  // namespace

void Rebalancer::wake(const state::StateView& view, Instant now) {
    if (!next_round_ && !view.tables().of<state::Moves>().empty()) next_round_ = now;
}

EntryPtr Rebalancer::work(const state::StateView& future, Instant now, const Mint& mint) {
    next_round_ = now + rebalance_interval;
    if (future.applied_index() == seen_index_) return nullptr;
    const auto moves = state::moves_in_order(future.tables());
    if (std::ranges::none_of(moves, [](const auto& move) { return state::is_open(*move); })) {
        next_round_.reset();
        return nullptr;
    }
    MoveRound round{future, mint};
    for (const auto& move : moves) round.note_quota_use(*move);
    for (const auto& move : moves) round.advance(*move);
    auto entry = new_entry(mint);
    *entry->mutable_change_rebalance() = round.take();
    if (entry->change_rebalance().moves().empty()) {
        seen_index_ = future.applied_index();
        return nullptr;
    }
    seal(*entry);
    return entry;
}

}  // namespace drover::control
