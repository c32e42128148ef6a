// Everything that only a leader does, as one value: made from the replicated state when leadership
// is gained, dropped when it is lost. It proposes entries and asks for plans through Orders, and
// learns what became of them by observing what is applied.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/control/config.hpp"
#include "engine/control/evaluations/blocked.hpp"
#include "engine/control/evaluations/broker.hpp"
#include "engine/control/evaluations/future.hpp"
#include "engine/control/evaluations/lanes.hpp"
#include "engine/control/evaluations/refusals.hpp"
#include "engine/control/leader/doings.hpp"
#include "engine/control/watchers/deployments.hpp"
#include "engine/control/watchers/drainer.hpp"
#include "engine/control/watchers/fences.hpp"
#include "engine/control/watchers/garbage.hpp"
#include "engine/control/watchers/heartbeats.hpp"
#include "engine/control/watchers/periodic.hpp"
#include "engine/control/watchers/rebalancer.hpp"
#include "engine/control/watchers/surges.hpp"

namespace drover::control {

// To be carried out in this order; every entry is proposed or handed back through refused().
struct Orders {
    std::vector<EntryPtr> proposals;
    std::optional<PlanWanted> plan;
    [[nodiscard]] bool empty() const { return proposals.empty() && !plan; }
};

class Leader {
public:
    // `applied` must hold every entry of earlier terms.
    Leader(const Config& config, state::StateConfig state_config, Prng prng,
           const state::StateView& applied, Moment moment);

    // Every entry that this leader appends, whoever asked for it, in order.
    void proposed(std::uint64_t index, EntryPtr entry);
    // One of our own orders could not be proposed (too much is uncommitted).
    void refused(const EntryPtr& entry, Moment moment);
    void applied(std::uint64_t index, const schema::Entry& entry, const state::ApplyResult& result,
                 const state::StateView& after, Moment moment);
    void applied_empty(std::uint64_t index) { future_.applied(index); }
    // What applying this entry leads to, where that is known: instead of applying it.
    [[nodiscard]] std::optional<Foreseen> take_foreseen(std::uint64_t index,
                                                        const schema::Entry& entry) {
        return future_.take(index, entry);
    }
    // Taken in by work(), when everything before it is proposed.
    void plan_computed(std::uint64_t work, std::shared_ptr<const schema::SchedulerOutput> output) {
        computed_.push_back({work, std::move(output)});
    }
    // A client of this node was heard of: how long its next word may take.
    [[nodiscard]] Duration heard_of(const Uuid& node, Instant now);
    void postpone_expiry(const Uuid& node, Instant now) { heartbeats_.postpone(node, now); }

    // Who can plan for it, beside itself.
    void offer(std::set<Worker> workers) { lanes_.offer(std::move(workers)); }
    // Whoever was to plan this cannot be asked.
    void give_up_plan(std::uint64_t work, Instant now) { lanes_.give_up(work, now); }

    // What is due now. Called until nothing comes back; bounded, because every lane computes one
    // plan at a time and every timer moves on.
    [[nodiscard]] Orders work(const state::StateView& applied, Moment moment);
    [[nodiscard]] state::StateView future(const state::StateView& applied) {
        return future_.view(applied);
    }
    [[nodiscard]] std::optional<Instant> next_deadline() const;

    // ---- for checkers and metrics

    // Whether it looks after what waits in the state: a queue, a timer or a change that it awaits
    // will end the wait.
    [[nodiscard]] bool looks_after(const schema::Evaluation& waiting) const;
    [[nodiscard]] bool looks_after(const schema::Deployment& active) const;
    [[nodiscard]] bool looks_after(const schema::Node& node) const;
    [[nodiscard]] bool looks_after(const schema::Job& periodic) const;
    [[nodiscard]] const Broker& broker() const { return broker_; }
    [[nodiscard]] const BlockedEvaluations& blocked() const { return blocked_; }
    [[nodiscard]] const Heartbeats& heartbeats() const { return heartbeats_; }
    [[nodiscard]] std::size_t plans_waiting() const { return computed_.size(); }
    // Since the last call of the next.
    [[nodiscard]] const Doings& doings() const { return doings_; }
    void forget_doings() {
        doings_.plans.clear();
        doings_.refusing_nodes.clear();
        doings_.served.clear();
    }

    [[nodiscard]] BrokenInvariant broken_invariant(const state::StateView& applied) const;

private:
    struct Computed {
        std::uint64_t work{};
        std::shared_ptr<const schema::SchedulerOutput> output;
    };
    void take_over(const state::StateView& applied, Moment moment);
    void await_nodes(const state::StateView& applied, Instant now);
    void take_in_plan(const Computed& computed, const state::StateView& applied, Moment moment);
    void observe_evaluation(const EvaluationPtr& evaluation, const state::StateView& view,
                            Moment moment);
    void observe_nodes(const state::Changes& changes, Moment moment);
    void observe_capacity(std::uint64_t index, const schema::Entry& entry,
                          const state::Changes& changes, const state::StateView& after,
                          Moment moment);
    void enqueue(const std::vector<EvaluationPtr>& evaluations, Moment moment);
    void expire_heartbeats(const state::StateView& applied, Moment moment);
    void close_evaluations(Moment moment, const state::StateView& applied);
    void begin_configuration(const state::StateView& applied, const Mint& mint);
    void do_rounds(const state::StateView& applied, Moment moment);

    Config config_;
    Prng prng_;
    Future future_;
    Broker broker_;
    BlockedEvaluations blocked_;
    Heartbeats heartbeats_;
    Fences fences_;
    Lanes lanes_;
    Refusals refusals_;
    Deployments deployments_;
    Drainer drainer_;
    SurgeWatcher surges_;
    Rebalancer rebalancer_;
    Periodic periodic_;
    GarbageCollector garbage_;
    std::deque<Computed> computed_;
    std::vector<EntryPtr> outbox_;
    Instant next_unblock_failed_;
    bool configuration_begun_ = false;
    bool is_held_ = false;
    std::map<Uuid, Uuid> expiring_;    // request id of a missed heartbeat on its way -> its node
    std::vector<EntryPtr> postponed_;  // could not be proposed, and nobody else tries again
    Instant next_postponed_;
    Doings doings_;
};

}  // namespace drover::control
