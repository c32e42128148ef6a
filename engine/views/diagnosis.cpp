#include "engine/views/diagnosis.hpp"

#include <algorithm>
#include <set>

#include "engine/scheduler/feasible/group_shape.hpp"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/scheduler_configuration.pb.h"
#include "engine/state/rules/children.hpp"
#include "engine/state/rules/follow_up.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/state/rules/placement_order.hpp"
#include "engine/state/rules/serving.hpp"
#include "engine/state/rules/start_waits.hpp"
#include "engine/views/causes/allocation_causes.hpp"
#include "engine/views/causes/budget_causes.hpp"
#include "engine/views/causes/deployment_causes.hpp"
#include "engine/views/causes/downtime.hpp"
#include "engine/views/causes/words.hpp"
#include "engine/views/waits/holder_waits.hpp"

namespace drover::views {
namespace {

using state::ClientStatus;

constexpr int node_scans_max = 5;

std::int64_t placed(const schema::GroupStatus& group) {
    return group.running() + group.pending() + group.unknown() + group.complete();
}

// Most jobs have one group. Its name is then known without a cache miss on the allocation's bytes.
std::string_view group_name(const state::AllocationRow& row) {
    return row.job->task_groups_size() == 1 ? std::string_view{row.job->task_groups(0).name()}
                                            : row.body.task_group();
}

Cause scheduler_cause(const state::StateView& view, const schema::Job& job, WallTime since) {
    const auto halted = [&](const char* reason, const char* command, const char* effect) {
        return make_cause(
            Cause::WAITING, Cause::SCHEDULER,
            job_wait(job, {}, 0, {WaitKind::scheduler, reason, {command, effect}, since}));
    };
    const auto& settings = view.scheduler_configuration();
    if (settings && settings->held())
        return halted("waits for `drover operator migrate release`",
                      "drover operator migrate release", "ends the hold of the whole cluster");
    if (settings && settings->pause_eval_broker())
        return halted("waits for the scheduler, which an operator has paused",
                      "drover operator scheduler set-config -pause-eval-broker=false",
                      "resumes the scheduler for all jobs");
    return make_cause(Cause::UPDATING, Cause::SCHEDULER, "waits for the scheduler");
}

// The unknown allocations of a group that have had a replacement.
struct ReplacedUnknown {
    std::int64_t all{};
    std::int64_t current{};  // those of the job's version
};

class JobExaminer {
public:
    JobExaminer(const state::StateView& view, const state::JobPtr& job, Amounts amounts,
                QuotaShortages* quotas, bool keeps_waits = false)
        : view_{view},
          job_{job},
          key_{state::key_of(*job)},
          amounts_{amounts},
          quotas_{quotas != nullptr ? *quotas : own_quotas_} {
        result_.causes = CauseSet{keeps_waits};
    }

    Diagnosis run() && {
        for (const schema::TaskGroup& group : job_->task_groups()) {
            schema::GroupStatus& status = result_.groups[group.name()];
            status.set_name(group.name());
            status.set_desired(job_->stop() || is_on_all_nodes_ ? 0 : group.count());
        }
        // The rows are scattered in memory. Prefetching lets their cache misses overlap.
        std::vector<const state::AllocationRow*> rows;
        for (const state::AllocationPtr& row : view_.allocations_of(key_)) {
            __builtin_prefetch(&row->client_status);
            __builtin_prefetch(&row->job);
            rows.push_back(row.get());
        }
        for (const auto* const row : rows) examine(*row);
        add_progress(Cause::STARTING, "is starting ", starting_);
        add_progress(Cause::STOPPING, "is stopping ", stopping_);
        add_progress(Cause::RESTART, "a rolling restart has yet to finish ", restarting_);
        if (!job_->stop()) {
            examine_failures();
            examine_evaluations();
            add_budget_causes(result_.causes, view_, job_, rows);
            examine_deployment();
        } else if (stopping_ != 0) {
            examine_evaluations();  // it is the scheduler that orders the stops
        }
        add_totals();
        if (!is_finite_) add_downtime(rows);
        result_.causes.assign_to(*job_);
        return std::move(result_);
    }

private:
    void examine(const state::AllocationRow& row) {
        const bool was_cut_short = is_finite_ && row.client_status == ClientStatus::failed &&
                                   row.body.desired_transition().migrate();
        if ((row.server_terminal() && !was_cut_short) || job_->stop()) {
            if (!row.client_terminal() && row.client_status != ClientStatus::unknown) ++stopping_;
            if (delays_replacement(row)) unfenced_[row.body.task_group()] = &row;
            return;
        }
        if (row.client_terminal() && (row.job->create_index() != job_->create_index() ||
                                      !row.body.next_allocation().empty()))
            return;
        const auto found = result_.groups.find(group_name(row));
        if (found == result_.groups.end()) return;
        schema::GroupStatus& group = found->second;
        const bool is_current = row.job->version() == job_->version();
        bool is_serving = false;
        switch (row.client_status) {
            case ClientStatus::failed:
            case ClientStatus::lost:
                return failures_.push_back(&row);
            case ClientStatus::complete:
                return group.set_complete(group.complete() + (is_finite_ && is_current ? 1 : 0));
            case ClientStatus::running:
                group.set_running(group.running() + 1);
                examine_checks(row);
                is_serving = state::serves(view_.tables(), row);
                if (is_serving) group.set_serving(group.serving() + 1);
                break;
            case ClientStatus::pending:
                group.set_pending(group.pending() + 1);
                break;
            case ClientStatus::unknown:
                group.set_unknown(group.unknown() + 1);
        }
        if (!is_current) group.set_outdated(group.outdated() + 1);
        if (row.client_status == ClientStatus::unknown && !row.body.next_allocation().empty()) {
            ReplacedUnknown& replaced = replaced_unknown_[found->first];
            ++replaced.all;
            if (is_current) ++replaced.current;
        }
        if (row.body.job_restart() != 0 || row.body.restart_wish() != 0) ++restarting_;
        if (auto cause = allocation_cause(view_, row))
            return result_.causes.add(std::move(*cause), {row.node_id});
        if (row.client_status == ClientStatus::pending) ++starting_;
        if (!is_serving && result_.causes.keeps_waits()) result_.causes.add_wait(serving_wait(row));
    }

    // A lost allocation is `running` again if its node has returned before it left once more.
    [[nodiscard]] bool delays_replacement(const state::AllocationRow& row) const {
        return state::needs_fence(row) && (row.client_status == ClientStatus::lost ||
                                           (!row.body.followup_eval_id().empty() &&
                                            state::is_away(view_.tables(), row.node_id)));
    }

    void add_failing_check(const state::AllocationRow& row, const std::string& text) {
        Cause cause = make_cause(Cause::FAILING, Cause::CHECK_FAILED, text);
        cause.set_allocations(1);
        cause.set_allocation_id(row.id.raw());
        result_.causes.add(std::move(cause), {row.node_id});
    }

    void examine_checks(const state::AllocationRow& row) {
        // The catalog has no check that runs in Consul. One that has never passed is still
        // starting.
        if (row.body.service_sequence() == 0) {
            if (!row.body.has_check_results()) return;
            const schema::CheckResults checks = row.body.check_results();
            const schema::AllocDeploymentStatus health = row.body.deployment_status();
            if (!checks.pass() && (checks.has_passed() || health.has_healthy()))
                add_failing_check(row, "the " + checks.failing() + " fails");
            return;
        }
        for (const auto& service :
             view_.tables().derived.services_by_allocation.from({row.id, {}})) {
            if (state::to_uuid(service->alloc_id()) != row.id) return;
            if (service->health() != schema::ServiceRegistration::FAILING) continue;
            return add_failing_check(
                row, "a health check of the service " + service->service_name() + " fails");
        }
    }

    // Allocations with the same slot take each other's place.
    [[nodiscard]] std::pair<std::string_view, Uuid> slot_of(const state::AllocationRow& row) const {
        return {row.body.name(), is_on_all_nodes_ ? row.node_id : Uuid{}};
    }

    // Nothing stops a failed allocation of a system job when a new version leaves its node.
    [[nodiscard]] bool is_left_behind(const state::AllocationRow& row) {
        if (!is_on_all_nodes_ || row.job->version() == job_->version()) return false;
        const schema::TaskGroup& group = *state::indexed_group(job_, row.body.task_group());
        const auto [at, is_new] = shapes_.try_emplace(group.name());
        if (is_new) at->second = scheduler::shape_of(job_, group, {});
        const scheduler::GroupShape& shape = at->second;
        const state::NodePtr node = view_.node(row.node_id);
        return shape.count == 0 || (node && (!scheduler::in_reach(*job_, *node) ||
                                             !scheduler::class_objection(shape, *node).empty() ||
                                             !scheduler::node_objection(shape, *node).empty()));
    }

    // A failure is history once a newer allocation has its slot, or its group is complete without
    // it.
    void examine_failures() {
        if (failures_.empty()) return;
        std::map<std::pair<std::string_view, Uuid>, state::PlacementOrder> newest;
        for (const auto* const row : failures_) newest[slot_of(*row)] = {};
        for (const state::AllocationPtr& row : view_.allocations_of(key_)) {
            const auto found = newest.find(slot_of(*row));
            if (found != newest.end() && !row->server_terminal())
                found->second = std::max(found->second, state::placement_order(*row));
        }
        const std::set<Uuid> full_nodes = blocked_nodes();
        for (const auto* const row : failures_) {
            schema::GroupStatus& group = result_.groups.at(row->body.task_group());
            const std::int64_t present =
                placed_once(group) -
                (row->job->version() == job_->version() ? group.outdated() : 0);
            if (newest.at(slot_of(*row)) > state::placement_order(*row) ||
                (!is_on_all_nodes_ && present >= group.desired()) || is_left_behind(*row))
                continue;
            group.set_failed(group.failed() + 1);
            Cause cause = allocation_cause(view_, *row).value_or(Cause{});
            // Only the fence helps then, and its wait counts this instance too.
            if (awaits_fence(group.name())) cause.clear_wait();
            // Its replacement has been tried, and waits for room.
            if (full_nodes.contains(row->node_id) && queued(group) != 0) cause.clear_wait();
            result_.causes.add(std::move(cause), {row->node_id});
        }
    }

    // A system job has one blocked evaluation for each node that lacks room.
    [[nodiscard]] std::set<Uuid> blocked_nodes() const {
        std::set<Uuid> nodes;
        if (!is_on_all_nodes_) return nodes;
        for (const auto& one : view_.waiting_evaluations_of(key_)) {
            if (status_of(*one) == schema::EvaluationStatus::blocked)
                nodes.insert(state::to_uuid(one->node_id()));
        }
        return nodes;
    }

    // A group places nothing until the node of a lost allocation has had the time to stop it.
    // Unlike the scheduler, a view has no clock, so the wait lasts until the follow-up has run.
    [[nodiscard]] bool awaits_fence(std::string_view group) const {
        const auto lost = unfenced_.find(group);
        if (lost == unfenced_.end() || is_on_all_nodes_) return false;
        const auto follow_up = state::pending_follow_up(view_, *lost->second);
        return follow_up && follow_up->wait_until() != 0;
    }

    [[nodiscard]] ReplacedUnknown replaced_unknown(const schema::GroupStatus& group) const {
        const auto found = replaced_unknown_.find(group.name());
        return found == replaced_unknown_.end() ? ReplacedUnknown{} : found->second;
    }

    // An unknown allocation and its replacement are one instance.
    [[nodiscard]] std::int64_t placed_once(const schema::GroupStatus& group) const {
        return placed(group) - replaced_unknown(group).all;
    }

    void examine_deployment() {
        auto cause = deployment_cause(view_, job_);
        if (!cause) return;
        // A failed deployment holds nothing back once every instance has its version.
        const bool is_rolled_out = std::ranges::all_of(result_.groups, [&](const auto& one) {
            const schema::GroupStatus& group = one.second;
            return group.outdated() + group.failed() == 0 && placed_once(group) >= group.desired();
        });
        if (cause->severity() == Cause::FAILING && is_rolled_out) cause->clear_wait();
        // Canaries on trial hold back only the instances that a group lacks.
        const bool lacks_instances = std::ranges::any_of(result_.groups, [&](const auto& one) {
            return placed_once(one.second) < one.second.desired();
        });
        if (cause->severity() == Cause::UPDATING && !lacks_instances) cause->clear_wait();
        result_.causes.add(std::move(*cause));
    }

    [[nodiscard]] std::int64_t queued(const schema::GroupStatus& group) const {
        return queued_allocations(view_, key_, group.name());
    }

    // The allocations of a system job that wait for room on a node that has none of the group.
    [[nodiscard]] std::int64_t unplaced(const schema::GroupStatus& group) const {
        if (blocked_at_ == WallTime{}) return 0;
        return std::max<std::int64_t>(queued(group) - group.outdated(), 0);
    }

    [[nodiscard]] bool has_nothing() const {
        return std::ranges::all_of(result_.groups, [](const auto& one) {
            return placed(one.second) + one.second.failed() == 0;
        });
    }

    template <class Predicate>
    [[nodiscard]] const schema::Evaluation* latest_evaluation(Predicate matches) const {
        const schema::Evaluation* latest = nullptr;
        for (const auto& one : view_.evaluations_of(key_)) {
            if (one->create_index() < job_->create_index() || !matches(*one)) continue;
            if (latest == nullptr || one->modify_index() > latest->modify_index())
                latest = one.get();
        }
        return latest;
    }

    void examine_evaluations() {
        bool is_blocked = false, is_queued = false;
        WallTime queued_at{};
        for (const auto& one : view_.waiting_evaluations_of(key_)) {
            if (status_of(*one) == schema::EvaluationStatus::blocked) {
                is_blocked = true;
                blocked_at_ = WallTime{one->create_time()};
                blocked_index_ = one->create_index();
            } else if (one->wait_until() == 0) {
                if (!std::exchange(is_queued, true)) queued_at = WallTime{one->create_time()};
            } else if (next_evaluation_ == 0 || one->wait_until() < next_evaluation_) {
                next_evaluation_ = one->wait_until();
            }
        }
        if (is_queued) result_.causes.add(scheduler_cause(view_, *job_, queued_at));
        if (job_->stop()) return;
        awaits_new_version_ = is_queued && blocked_index_ < job_->job_modify_index();
        // A system job that matches no node has no blocked evaluation.
        const bool is_nowhere =
            type_of(*job_) == schema::JobType::system && !is_queued && has_nothing();
        if (is_blocked || is_nowhere) examine_placement(is_blocked);
    }

    void examine_placement(bool is_blocked) {
        // An older blocked evaluation is cancelled after the newer one was written.
        const auto* const failed = latest_evaluation([](const auto& one) {
            return !one.failed_tg_allocs().empty() &&
                   status_of(one) != schema::EvaluationStatus::canceled;
        });
        int explained = 0;
        const auto explain = [&](const schema::TaskGroup& group, const schema::AllocMetric* metrics,
                                 std::int64_t count) {
            const Amounts amounts = ++explained <= node_scans_max ? amounts_ : Amounts::none;
            const bool may_lack_quota =
                metrics != nullptr ? !metrics->quota_exhausted().empty() : is_blocked;
            const auto shortage = may_lack_quota ? quotas_.of(job_, group, count) : std::nullopt;
            Cause cause = make_cause(Cause::WAITING, Cause::NOT_PLACED,
                                     shortage ? shortage->text
                                     : metrics != nullptr || is_blocked
                                         ? placement_text(view_, job_, group, metrics, amounts)
                                         : no_node_text(view_, *job_, amounts));
            const bool surges = group.update().max_surge() > 0 || group.migrate().max_surge() > 0;
            if (surges && placed(result_.groups.at(group.name())) >= group.count())
                cause.set_text("has no room to start a replacement first (max_surge): " +
                               cause.text());
            cause.set_group(group.name());
            cause.set_allocations(count);
            // The new version may fit, and its deployment would refuse the command for the old one.
            if (!awaits_new_version_)
                *cause.mutable_wait() = placement_wait(group, shortage, count, cause.text());
            if (metrics != nullptr) (*cause.mutable_metrics() = *metrics).clear_placement_scores();
            result_.causes.add(std::move(cause));
        };
        // If the evaluation that has blocked was collected, an older one names other groups.
        const bool is_current = failed != nullptr && failed->modify_index() >= blocked_index_;
        std::map<std::string_view, const schema::AllocMetric*> old_metrics;
        for (const auto& pair :
             (failed != nullptr ? *failed : schema::Evaluation::default_instance())
                 .failed_tg_allocs()) {
            const auto& metrics = pair.value();
            const auto* const group = state::indexed_group(job_, pair.key());
            if (group == nullptr) continue;
            if (is_on_all_nodes_) {
                explain(*group, &metrics, metrics.nodes_exhausted());
            } else if (is_current) {
                explain(*group, &metrics, metrics.coalesced_failures() + 1);
            } else {
                old_metrics[group->name()] = &metrics;
            }
        }
        if (explained != 0) return;
        for (const schema::TaskGroup& group : job_->task_groups()) {
            const schema::GroupStatus& status = result_.groups.at(group.name());
            const std::int64_t up_to_date =
                placed(status) - status.outdated() - replaced_unknown(status).current;
            const std::int64_t missing = group.count() - up_to_date;
            if (missing > 0) explain(group, old_metrics[group.name()], missing);
        }
    }

    [[nodiscard]] Wait placement_wait(const schema::TaskGroup& group,
                                      const std::optional<QuotaShortage>& shortage,
                                      std::int64_t count, const std::string& reason) const {
        if (shortage) {
            const Remedy raise{shortage->command, "makes room for it and for the jobs ahead of it"};
            return job_wait(*job_, group.name(), count,
                            {WaitKind::quota, reason, raise, blocked_at_});
        }
        const std::int64_t present = placed(result_.groups.at(group.name()));
        return job_wait(*job_, group.name(), count,
                        {WaitKind::capacity, reason,
                         remedies::give_up_placements(view_, *job_, group, present), blocked_at_});
    }

    void add_downtime(std::span<const state::AllocationRow* const> rows) {
        std::map<std::string_view, std::vector<const state::AllocationRow*>> down;
        for (const auto& [name, group] : result_.groups) {
            if (group.desired() > 0 && group.serving() == 0) down[name];
        }
        if (down.empty()) return;
        for (const auto* const row : rows) {
            const auto group = down.find(row->body.task_group());
            if (group != down.end()) group->second.push_back(row);
        }
        for (const auto& [name, own] : down) {
            if (std::ranges::any_of(own, [](const auto* row) { return state::is_paused(*row); }))
                continue;
            const std::int64_t since = down_since(view_, job_, name, own).value();
            result_.groups.at(name).set_down_since(since);
            if (result_.down_since == 0 || since < result_.down_since) result_.down_since = since;
        }
    }

    void add_progress(Cause::Kind kind, const char* verb, std::int64_t allocations) {
        if (allocations != 0)
            result_.causes.add(
                make_cause(Cause::UPDATING, kind, verb + counted(allocations, "allocation")));
    }

    void examine_fence(std::string_view name, const state::AllocationRow& lost) {
        const auto group = result_.groups.find(name);
        if (group == result_.groups.end() || next_evaluation_ == 0) return;
        const std::int64_t missing = group->second.desired() - placed_once(group->second);
        if (missing <= 0) return;
        const auto follow_up = view_.evaluation(state::to_uuid(lost.body.followup_eval_id()));
        Cause cause = make_cause(Cause::WAITING, Cause::NODE_DOWN, state::wait_reason(view_, lost));
        cause.set_retry_at(follow_up ? follow_up->wait_until() : next_evaluation_);
        *cause.mutable_wait() = job_wait(*job_, name, missing,
                                         {.kind = WaitKind::fence,
                                          .reason = without_remedy(state::wait_reason(view_, lost)),
                                          .remedy = remedies::fence_node(lost.node_id),
                                          .since = WallTime{lost.body.modify_time()},
                                          .until = WallTime{cause.retry_at()},
                                          .holder_node = lost.node_id});
        result_.causes.add(std::move(cause), {lost.node_id});
    }

    void add_totals() {
        std::int64_t missing = 0;
        for (auto& [name, group] : result_.groups) {
            if (is_on_all_nodes_)
                group.set_desired(placed(group) + group.failed() + unplaced(group));
            result_.running += group.running();
            result_.serving += group.serving();
            result_.desired += group.desired();
            result_.outdated += group.outdated();
            missing += std::max<std::int64_t>(group.desired() - placed_once(group), 0);
        }
        for (const auto& [name, row] : unfenced_) examine_fence(name, *row);
        if (missing == 0 || !result_.causes.empty()) return;
        const auto* const last = latest_evaluation(
            [](const auto& one) { return status_of(one) != schema::EvaluationStatus::pending; });
        const bool has_failed =
            last != nullptr && status_of(*last) == schema::EvaluationStatus::failed;
        // Finished work may have been collected or have an earlier version, so it is not missing.
        if (is_finite_ && !has_failed) return;
        Cause cause = has_failed ? make_cause(Cause::FAILING, Cause::SCHEDULER,
                                              "cannot be scheduled: " + last->status_description())
                                 : make_cause(Cause::WAITING, Cause::MISSING,
                                              "lacks " + counted(missing, "allocation") +
                                                  " until its next evaluation");
        cause.set_retry_at(next_evaluation_);
        *cause.mutable_wait() = job_wait(
            *job_, {}, missing,
            {WaitKind::reschedule, cause.text(), remedies::reschedule(*job_),
             WallTime{last != nullptr ? last->modify_time() : 0}, WallTime{next_evaluation_}});
        result_.causes.add(std::move(cause));
    }

    const state::StateView& view_;
    const state::JobPtr& job_;
    const state::JobKey key_;
    const Amounts amounts_;
    QuotaShortages own_quotas_{view_};
    QuotaShortages& quotas_;
    const bool is_on_all_nodes_ = runs_on_every_node(*job_);
    const bool is_finite_ = runs_to_completion(*job_);
    Diagnosis result_;
    std::vector<const state::AllocationRow*> failures_;         // without a replacement
    std::map<std::string_view, scheduler::GroupShape> shapes_;  // by group
    // By group, a lost allocation that delays its replacement.
    std::map<std::string_view, const state::AllocationRow*> unfenced_;
    std::map<std::string_view, ReplacedUnknown> replaced_unknown_;  // by group
    std::int64_t starting_{}, stopping_{}, restarting_{};
    std::int64_t next_evaluation_{};  // when the first delayed evaluation is due
    WallTime blocked_at_{};
    std::uint64_t blocked_index_{};
    bool awaits_new_version_{};  // the scheduler has not seen the job since it was changed
};

Diagnosis diagnose_children(const state::StateView& view, const schema::Job& job, Amounts amounts,
                            QuotaShortages* quotas) {
    QuotaShortages own_quotas{view};
    Diagnosis sum;
    std::vector<state::JobPtr> children = state::children_of(view.tables(), state::key_of(job));
    if (children.empty()) return sum;
    const state::JobPtr latest = std::ranges::max(children, {}, [](const auto& one) {
        return std::pair{one->create_index(), one->submit_time()};
    });
    sum.children = std::ssize(children);
    sum.last_run = latest->submit_time();
    std::erase_if(children, [&](const auto& one) {
        return status_of(*one) == schema::JobState::dead && (one != latest || job.stop());
    });
    for (const state::JobPtr& child : children) {
        Diagnosis one =
            diagnose(view, child, std::ssize(children) <= node_scans_max ? amounts : Amounts::none,
                     quotas != nullptr ? quotas : &own_quotas);
        sum.causes.merge(std::move(one.causes));
        sum.running += one.running;
        sum.serving += one.serving;
    }
    return sum;
}

std::string_view state_of(const schema::Job& job, const Diagnosis& diagnosis) {
    if (!diagnosis.causes.empty()) {
        const Cause::Severity severity = diagnosis.causes.severity();
        if (severity == Cause::FAILING) return "failing";
        return severity == Cause::WAITING ? "waiting" : "updating";
    }
    if (job.stop()) return "stopped";
    if (diagnosis.running > 0) return "running";
    return runs_to_completion(job) && !is_parent(job) ? "complete" : "idle";
}

}  // namespace

bool is_parent(const schema::Job& job) {
    return job.has_periodic() || (job.has_parameterized_job() && !job.dispatched());
}

Diagnosis diagnose(const state::StateView& view, const state::JobPtr& job, Amounts amounts,
                   QuotaShortages* quotas) {
    Diagnosis diagnosis = is_parent(*job) ? diagnose_children(view, *job, amounts, quotas)
                                          : JobExaminer{view, job, amounts, quotas}.run();
    diagnosis.state = state_of(*job, diagnosis);
    return diagnosis;
}

std::vector<Wait> waits_of(const state::StateView& view, const state::JobKey& key, Amounts amounts,
                           QuotaShortages* quotas) {
    std::vector<Wait> waits;
    if (const state::JobPtr job = view.job(key); job && !is_parent(*job))
        waits = JobExaminer{view, job, amounts, quotas, true}.run().causes.take_waits();
    for (const state::AllocationPtr& row : view.allocations_of(key)) {
        if ((state::is_stopping(*row) || is_ending_by_itself(*row)) &&
            !state::is_away(view.tables(), row->node_id))
            waits.push_back(stop_wait(*row));
    }
    return waits;
}

}  // namespace drover::views
