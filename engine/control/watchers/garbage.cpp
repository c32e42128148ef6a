// See garbage.hpp. It never collects what still runs, or what a decision may still look at: the
// reschedule history of a failed allocation, the turn of a rolling restart that failed, and
// everything of a batch job that could run twice.
#include "engine/control/watchers/garbage.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "engine/base/fault_site.hpp"
#include "engine/base/saturating.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/scheduler/reconcile/changes.hpp"
#include "engine/scheduler/reconcile/holders.hpp"
#include "engine/scheduler/reconcile/reschedule.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/entry.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/csi.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/state/rules/purged_job.hpp"
#include "engine/state/rules/restart_turns.hpp"

namespace drover::control {
namespace {

// A look of the leader's own, and its pause: a walk over a million rows takes half a minute, and no
// step of it more than a few milliseconds.
constexpr std::size_t rows_in_look = 2048;
constexpr Duration pause = std::chrono::milliseconds{50};
constexpr Duration forced_retry = std::chrono::seconds{1};
constexpr Duration restoration_age = std::chrono::hours{1};  // since its last piece came

// A forced collection has no age, and also takes what a wrong clock has dated in the future.
bool is_old(std::int64_t time_ns, Duration age, WallTime wall) {
    return age == Duration::zero() || WallTime{time_ns} + age <= wall;
}

bool job_is_over(const schema::Job* job) {
    return job == nullptr || job->stop() || job->status() == "dead";
}

const schema::ReschedulePolicy* reschedule_policy_of(const state::AllocationRow& row) {
    const auto* group = state::indexed_group(row.job, row.body.task_group());
    return group != nullptr && group->has_reschedule_policy() ? &group->reschedule_policy()
                                                              : nullptr;
}

// Its row is the evidence that others wait for.
bool is_holder(const state::StateView& view, const state::AllocationRow& row) {
    if (state::may_still_run(view.tables(), row)) return true;
    for (const auto& attachment : state::attachments_on(view.tables(), row.node_id)) {
        if (schema::claim_of(*attachment, row.id.raw()) != nullptr) return true;
    }
    return false;
}

bool may_be_forgotten(const state::StateView& view, const state::AllocationRow& row,
                      const schema::Job* job, Duration age, WallTime wall) {
    if (is_holder(view, row) || !is_old(row.body.modify_time(), age, wall)) return false;
    if (row.client_status == state::ClientStatus::running) return false;
    if (job_is_over(job) || row.server_terminal() || state::is_of_purged_job(row, *job))
        return true;
    if (row.client_status != state::ClientStatus::failed) return true;
    if (!row.body.next_allocation().empty()) return true;
    const auto* policy = reschedule_policy_of(row);
    if (policy == nullptr || (!policy->unlimited() && policy->attempts() == 0)) return true;
    const auto tracker = row.body.reschedule_tracker();
    if (policy->unlimited() || tracker.events().empty()) return false;
    // It waits for its delay, and its replacement needs its history.
    if (const auto next = scheduler::next_reschedule(row); next && next->eligible) return false;
    return is_old(tracker.events().rbegin()->reschedule_time(), Duration{policy->interval()}, wall);
}

// One look: what it may still read, and what it has found.
class Look {
public:
    Look(const state::StateView& view, const GarbageAges& ages, WallTime wall, std::size_t rows,
         schema::Reaping& reaping)
        : view_{view}, ages_{ages}, wall_{wall}, rows_{rows}, reaping_{reaping} {}

    void go_on(GarbageWalk& walk) {
        while (walk.stage != GarbageWalk::Stage::over && !is_full()) {
            if (!stage(walk)) return;
            walk.stage = static_cast<GarbageWalk::Stage>(static_cast<int>(walk.stage) + 1);
            walk.id = {};
        }
    }

private:
    // True once the stage has no more rows.
    bool stage(GarbageWalk& walk) {
        const state::Tables& tables = view_.tables();
        switch (walk.stage) {
            case GarbageWalk::Stage::jobs:
                return rows(tables.of<state::Jobs>(), walk.job,
                            [this](const auto& row) { job(*row); });
            case GarbageWalk::Stage::evaluations:
                return rows(tables.of<state::Evaluations>(), walk.id,
                            [this](const auto& row) { evaluation(*row); });
            case GarbageWalk::Stage::deployments:
                return rows(tables.of<state::Deployments>(), walk.id,
                            [this](const auto& row) { deployment(*row); });
            case GarbageWalk::Stage::nodes:
                return rows(tables.of<state::Nodes>(), walk.id,
                            [this](const auto& row) { node(*row); });
            case GarbageWalk::Stage::restoration:
                restoration();
                break;
            case GarbageWalk::Stage::over:
                break;
        }
        return true;
    }

    // Whoever brought the pieces of a snapshot has gone before the last one.
    void restoration() {
        const auto& pieces = view_.tables().of<state::RestorationPieces>();
        if (pieces.empty()) return;
        auto last = pieces.all().past();
        last.previous();
        if (is_old(last.row()->staged_at_ns(), restoration_age, wall_)) {
            reaping_.set_restoration(true);
        }
    }

    template <class Tree, class Key, class Visit>
    bool rows(const Tree& tree, Key& key, const Visit& visit) {
        const auto range = tree.from(key);
        for (auto at = range.begin(); at != range.end(); ++at) {
            key = at.key();
            if (is_full() || rows_ == 0) return false;
            --rows_;
            visit(*at);
        }
        return true;
    }

    [[nodiscard]] bool is_full() const {
        return reaping_.evaluation_ids_size() + reaping_.allocation_ids_size() +
                   reaping_.deployment_ids_size() + reaping_.node_ids_size() +
                   reaping_.jobs_size() >=
               garbage_ids_max;
    }
    void count(std::size_t rows) { rows_ -= std::min(rows, rows_); }

    // Nobody can start it again, or ask what it was: its evaluations and their allocations go
    // later, as those of a job that is no more.
    void job(const schema::Job& job) {
        if (state::effective_level(view_.feature_level()) < state::job_gc_level) return;
        const bool once = job.type() == "batch" || job.type() == "sysbatch";
        const bool is_parent = (job.has_periodic() && job.periodic().enabled()) ||
                               (job.has_parameterized_job() && !job.dispatched());
        if (job.status() != "dead" || (!job.stop() && (!once || is_parent))) return;
        if (!is_old(job.submit_time(), ages_.job, wall_)) return;
        const state::JobKey key = state::key_of(job);
        for (const state::JobPtr& version : view_.job_versions(key)) {
            if (version->has_version_tag()) return;
        }
        for (const state::EvaluationPtr& one : view_.evaluations_of(key)) {
            if (!may_be_forgotten_with_job(*one, job)) return;
        }
        schema::UnusedJob& unused = *reaping_.add_jobs();
        unused.set_namespace_(key.namespace_);
        unused.set_job_id(key.id);
        SOMETIMES("control.job_collected");
        unused.set_job_modify_index(job.job_modify_index());
    }

    bool may_be_forgotten_with_job(const schema::Evaluation& one, const schema::Job& job) {
        if (!has_ended(one) || !is_old(one.modify_time(), ages_.job, wall_)) return false;
        const auto rows = view_.allocations_by_evaluation(state::to_uuid(one.id()));
        count(rows.size());
        return std::all_of(rows.begin(), rows.end(), [&](const auto& row) {
            return may_be_forgotten(view_, *row, &job, ages_.job, wall_);
        });
    }

    void evaluation(const schema::Evaluation& evaluation) {
        const state::JobPtr job = view_.job({evaluation.namespace_(), evaluation.job_id()});
        const bool runs_once = evaluation.type() == "batch" || evaluation.type() == "sysbatch";
        const bool batch = runs_once && job;
        const Duration age = batch ? ages_.batch_evaluation : ages_.evaluation;
        if (!has_ended(evaluation) || !is_old(evaluation.modify_time(), age, wall_)) return;
        // A batch job's results say that it has run: they stay while the job could be looked at
        // again.
        const bool may_run_again = batch && !(job->status() == "dead" && job->stop());
        bool all = true;
        const auto rows = view_.allocations_by_evaluation(state::to_uuid(evaluation.id()));
        count(rows.size());
        for (const auto& row : rows) {
            const bool counts = (may_run_again && is_work_of(*row, job)) ||
                                (!job_is_over(job.get()) && is_needed(*row, *job));
            if (!counts && may_be_forgotten(view_, *row, job.get(), age, wall_)) {
                reaping_.add_allocation_ids(row->id.raw());
            } else {
                all = false;
                SOMETIMES("control.allocation_kept_from_collection");
            }
        }
        if (all) reaping_.add_evaluation_ids(evaluation.id());
    }

    [[nodiscard]] bool is_needed(const state::AllocationRow& row, const schema::Job& job) {
        if (!row.terminal() || state::is_of_purged_job(row, job)) return false;
        return has_awaited_data(row) || is_owed(row) || turns_.contains(row);
    }

    // Its node deletes the files with the row, so the row stays until the replacement has started.
    [[nodiscard]] bool has_awaited_data(const state::AllocationRow& row) const {
        const auto* const group = state::indexed_group(row.job, row.body.task_group());
        if (group == nullptr || !group->ephemeral_disk().migrate()) return false;
        if (const auto next = view_.allocation(state::to_uuid(row.body.next_allocation())))
            return !next->terminal() && next->client_status == state::ClientStatus::pending;
        constexpr Duration placement_wait = std::chrono::minutes{10};
        return scheduler::is_missed(row) && !is_old(row.body.modify_time(), placement_wait, wall_);
    }

    // While a rollout rests, only what was there before is placed anew: this one tells that it was.
    [[nodiscard]] bool is_owed(const state::AllocationRow& row) const {
        if (row.job->type() != "service" || !scheduler::is_missed(row)) return false;
        // Until its replacement has a place, it also names the version and uses the budget.
        if (row.server_terminal() && !view_.waiting_evaluations_of(state::job_of(row)).empty())
            return true;
        const auto deployment = view_.latest_deployment(state::job_of(row));
        return deployment && deployment->status() != "successful" &&
               deployment->status() != "cancelled";
    }

    // Of this version, or of an earlier one that did the same: what it has done is not done again.
    bool is_work_of(const state::AllocationRow& row, const state::JobPtr& stored) {
        const schema::Job& job = *stored;
        if (row.body.job_create_index() != job.create_index()) return false;
        if (row.body.job_version() == job.version()) return true;
        const std::string group{row.body.task_group()};
        const auto [known, first] =
            same_work_.try_emplace({state::key_of(job), row.body.job_version(), group});
        if (first) known->second = !scheduler::needs_replacement(row.job, stored, group);
        return known->second;
    }

    // Without its failed deployment, the next evaluation would roll the same version out again.
    [[nodiscard]] bool halts_its_job(const schema::Deployment& deployment) const {
        const state::JobPtr job = view_.job({deployment.namespace_(), deployment.job_id()});
        return deployment.status() == "failed" && job && !job->stop() &&
               job->create_index() == deployment.job_create_index() &&
               job->version() == deployment.job_version();
    }

    void deployment(const schema::Deployment& deployment) {
        if (!has_ended(deployment) || !is_old(deployment.modify_time(), ages_.deployment, wall_))
            return;
        if (halts_its_job(deployment)) return;
        const auto rows = view_.allocations_by_deployment(state::to_uuid(deployment.id()));
        count(rows.size());
        if (all_terminal(rows)) {
            SOMETIMES("control.deployment_collected");
            reaping_.add_deployment_ids(deployment.id());
        }
    }

    void node(const schema::Node& node) {
        const std::int64_t since = node.status_updated_at() * 1'000'000'000;
        if (node.status() != "down" || !is_old(since, ages_.node, wall_)) return;
        // At level 4 its removal ends its claims, although it may only be cut off and still write.
        // So not even a forced collection is early.
        constexpr Duration claims_kept = std::chrono::hours{24};
        if (!state::attachments_on(view_.tables(), state::to_uuid(node.id())).empty() &&
            !is_old(since, claims_kept, wall_))
            return;
        const auto may_run = [&](const auto& row) {
            return state::may_still_run(view_.tables(), *row);
        };
        if (std::ranges::none_of(view_.allocations_on(state::to_uuid(node.id())), may_run)) {
            SOMETIMES("control.node_collected");
            reaping_.add_node_ids(node.id());
        }
    }

    template <class Rows>
    static bool all_terminal(const Rows& rows) {
        return std::all_of(rows.begin(), rows.end(),
                           [](const auto& row) { return row->terminal(); });
    }

    const state::StateView& view_;
    const GarbageAges& ages_;
    WallTime wall_;
    std::size_t rows_;
    schema::Reaping& reaping_;
    std::map<std::tuple<state::JobKey, std::uint64_t, std::string>, bool> same_work_;
    state::TurnRecords turns_{view_};
};

}  // namespace

GarbageAges ages_of(const Config& config) {
    return {config.job_garbage_age, config.evaluation_garbage_age,
            config.batch_evaluation_garbage_age, config.deployment_garbage_age,
            config.node_garbage_age};
}

void collect_garbage(const state::StateView& view, const GarbageAges& ages, WallTime wall,
                     std::size_t rows_max, GarbageWalk& walk, schema::Reaping& reaping) {
    Look{view, ages, wall, rows_max, reaping}.go_on(walk);
}

bool is_dispensable(const state::StateView& view, const schema::Evaluation& evaluation,
                    WallTime wall) {
    const state::JobPtr job = view.job({evaluation.namespace_(), evaluation.job_id()});
    if (job_is_over(job.get())) return true;
    const auto rows = view.allocations_by_evaluation(state::to_uuid(evaluation.id()));
    return std::all_of(rows.begin(), rows.end(), [&](const auto& row) {
        return may_be_forgotten(view, *row, job.get(), Duration::zero(), wall);
    });
}

EntryPtr collect_everything(const state::StateView& view, const Mint& mint,
                            std::shared_ptr<schema::Entry> entry) {
    schema::Reaping& reaping = *entry->mutable_reap();
    reaping.set_everything(true);
    GarbageWalk walk;
    collect_garbage(view, {}, mint.wall, garbage_ids_max, walk, reaping);
    seal(*entry);
    return entry;
}

GarbageCollector::GarbageCollector(const Config& config, Instant now)
    : interval_{config.garbage_interval},
      ages_{ages_of(config)},
      next_look_{saturating_add(now, interval_)} {}

void GarbageCollector::applied(const schema::Entry& entry, Instant now) {
    if (in_flight_ == state::to_uuid(entry.request_id())) in_flight_.reset();
    if (!entry.reap().everything()) return;
    walk_ = {};
    everything_ = true;
    next_look_ = now;
}

void GarbageCollector::refused(const Uuid& request, Instant now) {
    if (in_flight_ != request) return;
    in_flight_.reset();
    walk_ = {};  // what it would have taken is behind the walk by now
    // A forced collection ignores ages, so it must not go on minutes after its command.
    everything_ = everything_ || is_flight_forced_;
    if (everything_) SOMETIMES("control.forced_collection_retried");
    next_look_ = saturating_add(now, everything_ ? forced_retry : interval_);
}

EntryPtr GarbageCollector::work(const state::StateView& view, Moment moment, Prng& prng) {
    if (in_flight_ || moment.now < next_look_) return nullptr;
    is_flight_forced_ = everything_;
    schema::Reaping reaping;
    collect_garbage(view, everything_ ? GarbageAges{} : ages_, moment.wall,
                    is_forced(FaultSite::collection_cut) ? 1 : rows_in_look, walk_, reaping);
    next_look_ = moment.now + pause;
    if (walk_.stage == GarbageWalk::Stage::over) {
        walk_ = {};
        everything_ = false;
        next_look_ = saturating_add(moment.now, interval_);
    }
    if (reaping.ByteSizeLong() == 0) return nullptr;
    auto entry = new_entry(Mint{moment.wall, prng});
    *entry->mutable_reap() = std::move(reaping);
    seal(*entry);
    in_flight_ = state::to_uuid(entry->request_id());
    return entry;
}

std::optional<Instant> GarbageCollector::next_deadline() const {
    if (in_flight_) return std::nullopt;
    return next_look_;
}

}  // namespace drover::control
