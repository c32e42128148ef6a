// The scheduling lanes: each takes an evaluation from the broker, has it planned outside the step,
// and when the plan is back, re-checks it on the future view and proposes what may be committed.
// Committing is pipelined: the next evaluation is planned while earlier plans are on their way.
//
// The leader's own lane can do everything. The others (workers.hpp) are there for more than it can
// do alone: each plans for jobs to which a part of the nodes is as good as all of them, on a part
// of its own, since two that look at the same nodes choose the same best ones and refuse each
// other. Whatever they do not bring to its end is planned again by the leader's lane, on all nodes.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/control/evaluations/broker.hpp"
#include "engine/control/evaluations/plan_check.hpp"
#include "engine/control/evaluations/workers.hpp"
#include "engine/control/mint.hpp"
#include "engine/state/view.hpp"

namespace drover::schema {
class SchedulerOutput;
}  // namespace drover::schema

namespace drover::control {

struct Moment {
    Instant now;
    WallTime wall;
};

// Heavy work that leaves the step as a value; answered by plan_computed with the same number, or
// not at all.
struct PlanWanted {
    std::uint64_t work{};
    state::StateView view;  // or any later one
    EvaluationPtr evaluation;
    WallTime wall;
    std::uint64_t seed{};
    scheduler::NodePart nodes;
    std::optional<Worker> worker;  // none: for the leader's own lane
};

[[nodiscard]] bool worth_planning(const state::EvaluationPtr& evaluation);

class Lanes {
public:
    explicit Lanes(const Config& config) : config_{config}, workers_{config} {}

    void offer(std::set<Worker> workers) { workers_.offer(std::move(workers)); }

    // Cheap to ask, unlike the view that taking up needs.
    [[nodiscard]] bool may_take_up(const Broker& broker, const state::StateView& applied,
                                   Instant now) const;
    // Returns the evaluation that take_up() tries first. It requires may_take_up().
    [[nodiscard]] EvaluationPtr upcoming(const Broker& broker) const;
    // The next evaluation for a lane that has none, or one that must be planned again; none while
    // nothing is ready, or too much is being committed.
    [[nodiscard]] std::optional<PlanWanted> take_up(Broker& broker, const state::StateView& future,
                                                    Moment moment, Prng& prng);
    // Entries to propose, in order. `future` must be the view up to this moment.
    [[nodiscard]] std::vector<EntryPtr> plan_computed(std::uint64_t work,
                                                      const schema::SchedulerOutput& output,
                                                      const state::StateView& future,
                                                      const Mint& mint);
    // The nodes that refused a part of a plan for no good reason since this was last asked, once
    // for each plan.
    [[nodiscard]] std::vector<Uuid> take_refusing() { return std::exchange(refusing_, {}); }
    // The entry with this request id was applied.
    void applied(const Uuid& request);
    // It could not be proposed: the evaluation it would have finished, to be tried again.
    [[nodiscard]] std::optional<Uuid> refused(const Uuid& request);
    // Nothing more is planned: what was under way, and is not decided yet, goes back to the broker.
    void stop(Broker& broker);
    // Whoever was to plan this cannot be asked.
    void give_up(std::uint64_t work, Instant now);
    // A plan that does not come back is given up. A worker's goes to the leader's lane; that one's
    // own is handed out again by the broker.
    void pass_time(Instant now);
    [[nodiscard]] std::optional<Instant> next_deadline() const;

    [[nodiscard]] bool working_on(const Uuid& evaluation) const;

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    struct Run {
        EvaluationPtr evaluation;
        std::uint32_t attempts{};
        scheduler::NodePart nodes{};
        std::optional<Worker> worker{};
        state::StateView view{};  // on which it is planned, or a later one
        Instant since{};
    };
    [[nodiscard]] bool leader_is_idle() const;
    [[nodiscard]] EvaluationPtr next(Broker& broker, const state::StateView& future, Instant now,
                                     bool for_part);
    [[nodiscard]] PlanWanted start(Run run, const state::StateView& future, Moment moment,
                                   Prng& prng);
    [[nodiscard]] Run end(std::map<std::uint64_t, Run>::iterator planned);
    void again_on_all_nodes(Run run);
    [[nodiscard]] bool note_refusals(const CheckedPlan& checked, const Run& run,
                                     const state::StateView& future);
    void drop(const JobKey& job);
    [[nodiscard]] Duration patience_with(const Run& run) const;
    [[nodiscard]] std::uint32_t attempts_max(const schema::Evaluation& evaluation) const;

    Config config_;
    Workers workers_;
    std::uint64_t last_work_ = 0;
    std::map<std::uint64_t, Run> planning_;  // by the number of the work
    std::deque<Run> again_;                  // for the leader's lane
    std::vector<Uuid> refusing_;
    std::map<Uuid, Uuid> committing_;  // request id of the last entry -> evaluation
};

}  // namespace drover::control
