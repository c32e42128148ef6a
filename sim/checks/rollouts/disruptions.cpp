#include "sim/checks/rollouts/disruptions.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string>

#include "engine/base/sometimes.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/services.hpp"
#include "engine/schema/rebalance.pb.h"
#include "engine/state/features.hpp"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/model/jobs/serving.hpp"
#include "sim/model/placement/fleet.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

std::string instance_name(const state::AllocationRow& row) {
    std::string name{row.body.name()};
    return runs_on_every_node(*row.job) ? name + " on " + row.node_id.text() : name;
}

bool is_told_to_restart(const state::AllocationRow& row) {
    return row.body.restart_granted() != 0 && row.body.restart_granted() == row.body.restart_wish();
}

bool is_told_to_leave(const state::AllocationRow& row) {
    return row.body.desired_transition().migrate();
}

class GroupDisruptions {
public:
    // With `doubts_reports`, a report between the two states may have shown an instance as down.
    GroupDisruptions(World& world, const JobChange& change, const schema::TaskGroup& group,
                     bool doubts_reports)
        : world_{world}, change_{change}, group_{group}, doubts_reports_{doubts_reports} {
        for (const state::AllocationPtr& row : change.after.rows) {
            const auto* const before =
                row->body.task_group() == group.name() ? change.before.find(row->id) : nullptr;
            if (before != nullptr && before->body.surge_for().empty() &&
                (runs_on_every_node(*row->job) || !before->body.deployment_status().canary()))
                add(*before, *row);
        }
    }

    [[nodiscard]] bool stops_any() const { return !stopped_.empty(); }

    [[nodiscard]] std::string violation() {
        if (stopped_.empty()) return {};
        std::set<std::string> names;
        for (const JobSnapshot* const snapshot : {&change_.before, &change_.after}) {
            for (const auto& row : snapshot->rows) {
                if (!row->terminal() && row->body.task_group() == group_.name())
                    names.insert(instance_name(*row));
            }
        }
        for (const std::string& name : unreplaced_) {
            if (std::ssize(names) < group_.count() && names.insert(name).second) out_.insert(name);
        }
        // A decision may not have seen the reports that were on their way through the log.
        for (const auto* const row : relapsed_) {
            if (WallTime{row->body.modify_time()} + std::chrono::seconds{10} < ordered_at_)
                out_.insert(instance_name(*row));
        }
        if (std::ssize(out_) <= limit_) return {};
        std::string text = stopped_ + " is stopped although max_parallel is " +
                           std::to_string(limit_) + ", and these are out of service:";
        out_.erase(stopped_);
        for (const std::string& name : out_) text += " " + name;
        return text;
    }

private:
    void add(const state::AllocationRow& before, const state::AllocationRow& after) {
        // One change may hold the end of a restart, the next turn, and then an order to leave.
        const bool may_have_returned = is_told_to_restart(before) && !is_told_to_leave(before) &&
                                       !is_told_to_restart(after) && is_told_to_leave(after);
        if (is_out(before) && is_out(after)) {
            if (may_have_returned) return;
            const auto follows = [&](const auto& row) {
                return row->body.name() == after.body.name() &&
                       row->body.create_index() > after.body.create_index();
            };
            if (!after.terminal()) {
                out_.insert(instance_name(after));
            } else if (std::ranges::any_of(change_.after.rows, follows)) {
                return;
            } else if (was_given_up(after)) {
                SOMETIMES("checks.migrated_instance_given_up");
            } else {
                unreplaced_.insert(instance_name(after));
            }
            return;
        }
        if (&before == &after && has_stopped_serving(after)) relapsed_.push_back(&after);
        if (before.terminal() || before.client_status != state::ClientStatus::running ||
            after.client_status != state::ClientStatus::running || is_out(before) ||
            !before.body.deployment_status().healthy() ||
            !after.body.deployment_status().healthy() || !serves(after))
            return;
        if (is_told_to_restart(after) && is_told_to_leave(after))
            SOMETIMES("checks.restart_and_drain_in_one_change");
        const auto limit = limit_of_order(after);
        if (!limit || may_be_reported_down(before, after) ||
            std::ranges::count_if(change_.before.rows, [&](const auto& row) {
                return !row->terminal() && row->body.name() == after.body.name() &&
                       (!runs_on_every_node(*row->job) || row->node_id == after.node_id);
            }) > 1)
            return;
        limit_ = std::max(limit_, *limit);
        out_.insert(stopped_ = instance_name(after));
        if (!is_told_to_restart(after) || change_.level >= state::serving_level)
            ordered_at_ = WallTime{after.body.modify_time()};
    }

    // The group has since been complete without it. A higher count then makes a new instance.
    [[nodiscard]] bool was_given_up(const state::AllocationRow& row) const {
        return std::ranges::any_of(
            change_.view.deployments_of(state::job_of(row)), [&](const auto& one) {
                return one->status() == "successful" && one->job_version() > row.job->version();
            });
    }

    [[nodiscard]] bool serves(const state::AllocationRow& row) const {
        return change_.view.node(row.node_id) &&
               world_.node_with_id(row.node_id).checks.passes(world_, row.id);
    }

    // It was healthy, and its node has since reported that it does not serve.
    [[nodiscard]] static bool has_stopped_serving(const state::AllocationRow& row) {
        if (row.terminal() || !row.body.deployment_status().healthy()) return false;
        return row.client_status == state::ClientStatus::pending ||
               (row.client_status == state::ClientStatus::running && row.body.has_check_results() &&
                !row.body.check_results().pass());
    }

    // "An instance that is already out of service may be stopped without budget." The servers know
    // only its latest report, which may be older than its recovery.
    [[nodiscard]] bool may_be_reported_down(const state::AllocationRow& before,
                                            const state::AllocationRow& after) const {
        const auto has_waiting_task = [&](const state::AllocationRow& row) {
            const auto& tasks = group_named(*row.job, group_.name())->tasks();
            return std::ranges::any_of(row.body.task_states(), [&](const auto& state) {
                const auto task = std::ranges::find(tasks, state.task(), &schema::Task::name);
                return (state.state() != "running" || model::is_being_killed(state)) &&
                       (!task->has_lifecycle() || task->lifecycle().sidecar());
            });
        };
        // The services of a node that was marked down are out of the catalog until it reports.
        const bool is_unlisted =
            schema::has_native_services(*group_named(*after.job, group_.name())) &&
            !change_.before.listed.contains(before.id);
        const bool is_away = model::is_unreachable(change_.view.node(after.node_id)->status());
        return is_unlisted || is_away || change_.before.failing.contains(before.id) ||
               has_stopped_serving(before) || has_waiting_task(before) || has_waiting_task(after) ||
               may_be_newly_reported_down(before, after);
    }

    [[nodiscard]] bool may_be_newly_reported_down(const state::AllocationRow& before,
                                                  const state::AllocationRow& after) const {
        if (before.body.service_sequence() == after.body.service_sequence() &&
            before.body.check_results().since() == after.body.check_results().since())
            return false;
        const bool is_unlisted =
            schema::has_native_services(*group_named(*after.job, group_.name())) &&
            !change_.after.listed.contains(after.id);
        if (is_unlisted || change_.after.failing.contains(after.id) || has_stopped_serving(after))
            return true;
        // If no report has followed the order, the row shows what the servers knew when they gave
        // it. So it is with a restart that is granted in the entry of the report that asks for it.
        return doubts_reports_ && after.body.modify_index() != after.body.alloc_modify_index();
    }

    // The allocation has an order to go down, or is a replacement that has not come up yet.
    [[nodiscard]] bool is_out(const state::AllocationRow& row) const {
        if (row.terminal())
            return is_told_to_leave(row) && row.body.next_allocation().empty() &&
                   !runs_on_every_node(*row.job);
        if (row.client_status == state::ClientStatus::unknown) return false;
        if (is_told_to_leave(row) || is_told_to_restart(row)) return true;
        if (row.body.previous_allocation().empty() || row.body.deployment_status().has_healthy() ||
            serves(row))
            return false;
        // Where no node judges health, the servers know only that the tasks have started.
        const bool is_judged =
            row.body.deployment_id().empty()
                ? !runs_on_every_node(*row.job)
                : group_named(*row.job, group_.name())->update().health_check() == "checks";
        return is_judged || row.client_status == state::ClientStatus::pending;
    }

    // Returns no limit if the allocation has no order, or one that need not respect the budget.
    [[nodiscard]] std::optional<std::int32_t> limit_of_order(
        const state::AllocationRow& row) const {
        const std::int32_t parallel = group_.update().max_parallel();
        if (is_told_to_leave(row)) {
            // One change may hold several entries: a restart, and a drain of the restarting
            // instance.
            const std::int32_t restarts = is_told_to_restart(row) ? parallel : 0;
            if (is_drained_before_deadline(row) || is_rebalanced(row))
                return std::max(group_.migrate().max_parallel(), restarts);
        } else if (is_told_to_restart(row)) {
            if (change_.level >= state::holders_level) return std::max(parallel, 1);
        } else if (row.server_terminal() && parallel > 0 && !row.body.next_allocation().empty() &&
                   row.body.unpack().desired_description().starts_with("alloc is being updated")) {
            return parallel;
        }
        return std::nullopt;
    }

    [[nodiscard]] bool is_rebalanced(const state::AllocationRow& row) const {
        const auto move = change_.view.find<state::Moves>(row.id);
        return move && move->status() == "moving" &&
               move->modify_index() == row.body.alloc_modify_index();
    }

    [[nodiscard]] bool is_drained_before_deadline(const state::AllocationRow& row) const {
        const state::NodePtr node = change_.view.node(row.node_id);
        // System jobs and CSI plugins leave last, all at once.
        if (runs_on_every_node(*row.job) ||
            std::ranges::any_of(group_.tasks(), &schema::Task::has_csi_plugin_config) ||
            !node->has_drain_strategy() || node->modify_index() > row.body.alloc_modify_index())
            return false;
        const std::int64_t deadline = node->drain_strategy().force_deadline();
        for (const auto& one : change_.view.evaluations_of(state::job_of(row))) {
            if (one->create_index() != row.body.alloc_modify_index() ||
                one->triggered_by() != "node-drain")
                continue;
            if (deadline == 0) return true;
            // A leader replaces a deadline that a wrong clock has put over a minute ahead.
            const Duration left{deadline - one->create_time()};
            const auto is_exact = [&](const ServerProcess& server) {
                return world_.hardware[server.number()].clock.is_exact();
            };
            return left > Duration{} && (left < std::chrono::minutes{1} ||
                                         std::ranges::all_of(world_.servers, is_exact));
        }
        return false;
    }

    World& world_;
    const JobChange& change_;
    const schema::TaskGroup& group_;
    bool doubts_reports_;
    std::set<std::string> out_, unreplaced_;
    std::vector<const state::AllocationRow*> relapsed_;  // see has_stopped_serving()
    WallTime ordered_at_{};                              // of an order that must count those
    std::string stopped_;   // one of the instances that this change tells to stop
    std::int32_t limit_{};  // the highest limit of these orders
};

}  // namespace

void check_disruptions(World& world, const JobChange& change) {
    for (const schema::TaskGroup& group : change.after.job->task_groups()) {
        GroupDisruptions strict{world, change, group, false};
        if (strict.stops_any()) world.judge("disruption-budget");
        const std::string violation = strict.violation();
        if (violation.empty()) continue;
        if (!GroupDisruptions{world, change, group, true}.violation().empty() ||
            !world.excuses("report-overwritten", world.now()))
            world.fail("disruption-budget", violation);
    }
}

}  // namespace drover::sim
