// Judges the plans and the moves of rebalances. See commit.hpp.

#include "engine/state/rows.hpp"
#include "engine/views/answer.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/checks/sampling/sampler.hpp"
#include "sim/model/jobs/rebalances.hpp"
#include "sim/model/jobs/surges.hpp"
#include "sim/model/placement/placer.hpp"

namespace drover::sim {
namespace {

bool is_unfinished(const schema::Move& move) {
    return move.status() == "pending" || move.status() == "moving";
}

bool any_move(const state::StateView& view, const auto& holds) {
    return std::ranges::any_of(view.tables().of<state::Moves>().all(),
                               [&](const auto& one) { return holds(*one); });
}

// Judges the leader's next step with one move.
class MoveReview {
public:
    MoveReview(const Commit& commit, const schema::Move& move) : commit_{commit}, move_{move} {}

    [[nodiscard]] bool may_follow(const std::string& status) const {
        const std::string& next = move_.status();
        if (old_ == nullptr || !records_.job) return next == "skipped";
        if (status == "moving") return next == status_by_replacement();
        if (next == "skipped") return has_obstacle() || may_lack_room();
        return next == "pending" ||
               (next == "moving" && !has_obstacle() && !follows("pending") && is_ordered());
    }

private:
    // An earlier move of the job has this status.
    [[nodiscard]] bool follows(std::string_view status) const {
        return any_move(commit_.after, [&](const schema::Move& one) {
            return one.position() < move_.position() && one.status() == status &&
                   one.namespace_() == move_.namespace_() && one.job_id() == move_.job_id();
        });
    }
    [[nodiscard]] bool has_obstacle() const {
        const model::Host* const target = fleet_.hosts.find(move_.to_node_id());
        return follows("failed") || !model::may_rebalance(fleet_, records_, *old_) ||
               target == nullptr || !model::takes_work(*target->node);
    }
    [[nodiscard]] bool may_lack_room() const {
        const auto competes = [&](const schema::Move& one) {
            return one.status() == "moving" && one.to_node_id() == move_.to_node_id();
        };
        return any_move(commit_.after, competes) ||
               model::fits_on(fleet_, *fleet_.hosts.find(move_.to_node_id()), request_of(*old_))
                       .answer != model::Fit::yes;
    }
    [[nodiscard]] bool is_ordered() const {
        const auto order =
            commit_.after.allocation(state::to_uuid(move_.id()))->body.desired_transition();
        return order.move_to() == move_.to_node_id() &&
               order.migrate() !=
                   model::gets_surge(fleet_, *old_, old_->group().migrate().max_surge());
    }
    [[nodiscard]] std::string status_by_replacement() const {
        const model::Instance* next = records_.find((*old_)->next_allocation());
        if (next != nullptr && next->is_healthy()) return "complete";
        for (const model::Instance& one : records_.surges) {
            if (next == nullptr && one.is_wanted() && one->surge_for() == move_.id()) next = &one;
        }
        const auto is_queued = [](const auto& one) {
            return one->status() == "pending" && one->wait_until() == 0;
        };
        if (next == nullptr)
            return std::ranges::any_of(records_.waiting, is_queued) ? "moving" : "failed";
        const bool is_unhealthy = (*next)->deployment_status().has_healthy() && !next->is_healthy();
        return !next->is_live() || next->is("unknown") || is_unhealthy ? "failed" : "moving";
    }

    const Commit& commit_;
    const schema::Move& move_;
    const ModelReader& reader_ = commit_.world.part<ModelReader>();
    const model::JobRecords records_ =
        reader_.records(commit_.before, {move_.namespace_(), move_.job_id()});
    const model::Fleet fleet_ = model::with_job(
        reader_.sampled_fleet(commit_.world, commit_.before, {state::to_uuid(move_.to_node_id())}),
        records_);
    const model::Instance* old_ = records_.find(move_.id());
};

void check_move_changes(const Commit& commit) {
    using Change = schema::RebalanceChange;
    const Change& change = commit.entry.change_rebalance();
    const bool starts = change.kind() == Change::START, cancels = change.kind() == Change::CANCEL;
    const bool is_allowed =
        (!starts && !cancels) || cancels == any_move(commit.before, is_unfinished);
    commit.require("rebalance", is_allowed == commit.refusal.empty(), "a start or a cancellation",
                   "gets the wrong answer");
    if (!is_allowed) return;
    commit.require("rebalance",
                   starts ? std::cmp_equal(commit.after.tables().of<state::Moves>().size(),
                                           change.moves_size())
                          : !cancels || !any_move(commit.after, is_unfinished),
                   "a start or a cancellation", "leaves the wrong moves");
    if (starts) return;
    commit.for_each_change<state::Moves>([&](const auto& was, const auto& now) {
        const bool is_right = was && now && is_unfinished(*was) &&
                              (cancels ? now->status() == "cancelled"
                                       : MoveReview{commit, *now}.may_follow(was->status()));
        commit.require("rebalance", is_right, "the move of " + (now ? now : was)->name(),
                       "must not be " + (now ? now->status() : "gone"));
        if (now && now->status() == "complete") commit.world.marks.add("rebalance.moved");
    });
    for (const state::AllocationPtr& row : commit.after.allocations()) {
        const schema::DesiredTransition order = row->body.desired_transition();
        if (row->terminal() || order.migrate() || order.move_to().empty()) continue;
        const auto move = commit.after.find<state::Moves>(row->id);
        commit.require("rebalance", move && move->status() == "moving", row->body.name(),
                       "must move, although no running rebalance asks for that");
    }
}

std::string first_vacant_name(const model::JobRecords& records, const schema::TaskGroup& group) {
    for (int index = 0;; ++index) {
        std::string name =
            records.job->id() + "." + group.name() + "[" + std::to_string(index) + "]";
        if (std::ranges::none_of(records.instances, [&](const auto& one) {
                return one.is_live() && one->name() == name;
            }))
            return name;
    }
}

// Each allocation is tried on each node, and each such move is compared on all nodes. Returns the
// work of that.
std::size_t choose_tried_moves(World& world, model::RebalanceCase& cluster) {
    constexpr std::size_t work_max = 1'000'000;
    const std::size_t nodes = cluster.fleet.hosts.size();
    const std::size_t work = 1 + nodes * (50 + (nodes + cluster.movable.size()) / 4);
    Prng prng = world.part<Sampler>().next_stream();
    cluster.tried = cluster.movable;
    if (!is_small(world)) keep_sample(cluster.tried, 1 + work_max / work, prng);
    world.omit("rebalance-moves",
               {cluster.tried.size(), cluster.movable.size() - cluster.tried.size()});
    return work * cluster.tried.size();
}

// An operator may ask for a plan at any time. Returns its work.
std::size_t check_rebalance_plans(const Commit& commit) {
    const state::StateView& view = commit.after;
    const auto& reader = commit.world.part<ModelReader>();
    model::RebalanceCase cluster{reader.fleet(view)};
    for (const state::JobPtr& job : view.jobs()) {
        const model::JobRecords records = reader.records(view, state::key_of(*job));
        std::ranges::copy_if(
            records.instances, std::back_inserter(cluster.movable),
            [&](const auto& one) { return model::may_rebalance(cluster.fleet, records, one); });
        const auto lacks_capacity = [](const auto& one) {
            return one->status() == "blocked" && one->quota_limit_reached().empty();
        };
        if (job->stop() || std::ranges::none_of(records.waiting, lacks_capacity)) continue;
        for (const auto& summary : view.job_summary(state::key_of(*job))->summary()) {
            const schema::TaskGroup* const group = model::find_group(*job, summary.group());
            if (group != nullptr && summary.queued() > 0)
                cluster.blocked.push_back({*job, *group, first_vacant_name(records, *group)});
        }
    }
    const std::size_t work = choose_tried_moves(commit.world, cluster);
    for (const std::string goal : {"blocked", "preferences", "empty"}) {
        schema::Query query;
        query.mutable_rebalance_plan()->add_goals(goal);
        schema::Response response;
        views::answer_rebalance_plan({view, "*", query}, response);
        const std::string wrong = response.has_failure()
                                      ? "is refused"
                                      : model::wrong_rebalance(cluster, goal, response.rebalance());
        commit.require("rebalance", wrong.empty(), "the plan for the goal " + goal, wrong);
    }
    return work;
}

}  // namespace

void check_moves(const Commit& commit) {
    constexpr std::uint64_t entries_between_plans = 100;
    const bool is_rebalance = commit.entry.has_change_rebalance();
    if (is_rebalance) check_move_changes(commit);
    if (!is_rebalance && (commit.after.applied_index() % entries_between_plans != 0 ||
                          commit.after.feature_level() < 5))
        return;
    if (!ModelReader::is_readable(commit.after))
        return commit.world.omit("rebalance-plans", {0, 1});
    commit.world.part<ModelReader>().sample(commit.world, "rebalance-plans", is_rebalance,
                                            [&] { return check_rebalance_plans(commit); });
}

}  // namespace drover::sim
