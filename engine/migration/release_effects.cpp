#include "engine/migration/release_effects.hpp"

#include <map>

#include "engine/client/task/task_events.hpp"
#include "engine/scheduler/feasible/names.hpp"
#include "engine/scheduler/reconcile/changes.hpp"
#include "engine/scheduler/reconcile/classify.hpp"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/disruptions/replacements.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/views/diagnosis.hpp"
#include "engine/views/waits/quota_shortage.hpp"
#include "engine/views/waits/wait_kinds.hpp"

namespace drover::migration {
namespace {

using enum Finding::Kind;
using Reason = std::optional<std::string>;

bool is_current(const state::AllocationRow& row, const schema::Job& job) {
    return row.job->create_index() == job.create_index() && row.job->version() == job.version();
}

bool is_in_restart_delay(const schema::TaskState& task) {
    return client::events::restart_time(task).has_value();
}

class JobEffects {
public:
    JobEffects(const state::StateView& held, const state::StateView& after, state::JobKey key,
               Findings& all)
        : held_{held},
          after_{after},
          key_{std::move(key)},
          job_{held.job(key_)},
          final_job_{after.job(key_)},
          all_{all} {}

    void judge(views::QuotaShortages& quotas) {
        for (const state::AllocationPtr& row : held_.allocations_of(key_)) {
            if (!row->client_terminal()) judge_stop(*row);
            const schema::Allocation live =
                row->terminal() ? schema::Allocation{} : row->body.unpack();
            if (std::ranges::any_of(live.task_states(), is_in_restart_delay))
                add(ordered, allocation_label(*row) + " restarts: a task is in its restart delay");
            auto& last = last_of_slot_[slot_of(*row)];
            if (!last || state::held_name_later(*row, *last)) last = row;
        }
        if (job_ && runs_to_completion(*job_)) {
            for (const state::AllocationPtr& row : after_.allocations_of(key_)) {
                if (!held_.allocation(row->id)) judge_run(*row);
            }
        }
        for (const auto& wait : views::waits_of(after_, key_, views::Amounts::none, &quotas))
            add(wait.kind() == views::name_of(views::WaitKind::restore) ? blocks : ordered,
                wait.subject() + ": " + wait.reason());
    }

private:
    using Slot = std::pair<std::string, Uuid>;

    static Slot slot_of(const state::AllocationRow& row) {
        return {std::string{row.body.name()},
                type_of(*row.job) == schema::JobType::sysbatch ? row.node_id : Uuid{}};
    }

    void add(Finding::Kind kind, const std::string& text) {
        all_.insert({kind, job_subject(key_), text});
    }

    [[nodiscard]] Reason reason_on_node(const state::AllocationRow& row) const {
        const state::NodePtr node = held_.node(row.node_id);
        if (!node) return "its node is purged";
        if (schema::is_away(*node)) return "its node " + node->name() + " is " + node->status();
        if (node->has_drain_strategy()) return "its node " + node->name() + " is drained";
        return std::nullopt;
    }

    [[nodiscard]] Reason reason_in_job(const state::AllocationRow& row) const {
        if (!job_ || job_->stop()) return "its job is stopped";
        const schema::TaskGroup* const group = state::indexed_group(job_, row.body.task_group());
        if (group == nullptr) return "its group is removed";
        if (!runs_on_every_node(*job_) &&
            std::cmp_greater_equal(scheduler::index_of(row.body.name()), group->count()))
            return "its group is scaled down";
        const auto deployment = held_.latest_deployment(key_);
        const bool is_of_job = deployment && deployment->job_version() == job_->version() &&
                               deployment->job_create_index() == job_->create_index();
        const bool has_ended = is_of_job && schema::has_ended(*deployment);
        if (!is_current(row, *job_) && !has_ended)
            return "version " + std::to_string(job_->version()) + " of its job is rolled out";
        const auto own = after_.deployment(state::to_uuid(row.body.deployment_id()));
        const bool has_failed =
            own && status_of(*own).is_any_of(schema::DeploymentStatus::failed,
                                             schema::DeploymentStatus::cancelled);
        if (has_failed && row.body.deployment_status().canary())
            return "it is a canary of a deployment that has ended";
        const auto outcome =
            is_of_job && !has_ended ? after_.deployment(state::to_uuid(deployment->id())) : nullptr;
        if (outcome && status_of(*outcome) == schema::DeploymentStatus::failed)
            return "its job's deployment fails: " + outcome->status_description();
        return std::nullopt;
    }

    [[nodiscard]] Reason reason_to_stop(const state::AllocationRow& row,
                                        const state::AllocationRow& end) const {
        if (row.server_terminal()) return "the servers have ordered that already";
        if (Reason reason = reason_on_node(row)) return reason;
        const auto transition = row.body.desired_transition();
        if (transition.migrate() || transition.reschedule()) return "it is marked to be replaced";
        if (Reason reason = reason_in_job(row)) return reason;
        if (end.client_status == state::ClientStatus::failed) return "its tasks keep failing";
        if (!end.body.unpack().preempted_by_allocation().empty())
            return "work of a higher priority waits for its resources";
        return std::nullopt;
    }

    // A drain or a rollout may outlast the simulation.
    [[nodiscard]] bool stops_later(const state::AllocationRow& end) const {
        if (end.client_terminal()) return false;
        const state::NodePtr node = after_.node(end.node_id);
        if (node && node->has_drain_strategy())
            return !node->drain_strategy().ignore_system_jobs() || !runs_on_every_node(*end.job);
        const auto deployment = after_.latest_deployment(key_);
        if (!final_job_ || !deployment ||
            status_of(*deployment) != schema::DeploymentStatus::running)
            return false;
        const std::string group{end.body.task_group()};
        for (const schema::DeploymentState& one : deployment->task_groups()) {
            if (one.group() == group && (one.desired_canaries() == 0 || one.promoted()))
                return scheduler::needs_replacement(end.job, final_job_, group);
        }
        return false;
    }

    void judge_stop(const state::AllocationRow& row) {
        const state::AllocationPtr end = after_.allocation(row.id);
        if (end && !end->server_terminal() && !stops_later(*end)) {
            if (end->client_status == state::ClientStatus::failed)
                add(ordered, allocation_label(row) + " fails: its tasks keep failing");
            return;
        }
        // The simulation may have collected the row.
        const Reason reason = reason_to_stop(row, end ? *end : row);
        if (reason) return add(ordered, allocation_label(row) + " stops: " + *reason);
        if (!end) return;
        add(blocks, allocation_label(row) + " stops, although nothing has ordered that (" +
                        end->body.unpack().desired_description() +
                        "); compare the job's constraints with `drover node status -verbose`");
    }

    void judge_run(const state::AllocationRow& placed) {
        const auto found = last_of_slot_.find(slot_of(placed));
        if (found == last_of_slot_.end()) return;
        const state::AllocationRow& last = *found->second;
        const std::string text = allocation_label(last) + " runs again";
        if (!last.client_terminal() || last.server_terminal() || !scheduler::ran_successfully(last))
            return add(ordered, text + ": it has not succeeded");
        if (!is_current(last, *job_)) return add(ordered, text + ": its job has a new version");
        add(blocks, text + ", although it has succeeded; stop the job");
    }

    const state::StateView &held_, &after_;
    state::JobKey key_;
    state::JobPtr job_, final_job_;
    Findings& all_;
    std::map<Slot, state::AllocationPtr> last_of_slot_;
};

}  // namespace

Findings release_effects(const state::StateView& held, const state::StateView& after) {
    std::set<state::JobKey> jobs;
    for (const state::JobPtr& job : held.jobs()) jobs.insert(state::key_of(*job));
    for (const state::AllocationPtr& row : held.allocations()) jobs.insert(state::job_of(*row));
    Findings all;
    views::QuotaShortages quotas{after};
    for (const state::JobKey& key : jobs) JobEffects{held, after, key, all}.judge(quotas);
    return all;
}

}  // namespace drover::migration
