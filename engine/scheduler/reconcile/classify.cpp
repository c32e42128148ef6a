#include "engine/scheduler/reconcile/classify.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/scheduler/reconcile/reschedule.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/disconnect.hpp"
#include "engine/state/rules/future_times.hpp"
#include "engine/state/view.hpp"

namespace drover::scheduler {
namespace {

using state::ClientStatus;
using state::DesiredStatus;

constexpr Duration reschedule_window = std::chrono::seconds{1};

AllocationSet Classes::* class_of_stopped(const state::AllocationRow& row) {
    // A batch allocation that was drained keeps its slot until it is rescheduled or lost.
    // One that was preempted before the drain has passed the slot to its replacement.
    const bool is_lost = row.client_status == ClientStatus::lost && replaced_on_disconnect(row);
    const bool keeps_slot = row.body.desired_transition().migrate_disable_placement() &&
                            row.body.next_allocation().empty() && !is_lost;
    return keeps_slot ? &Classes::untainted : &Classes::ignore;
}

AllocationSet Classes::* class_on_disconnected(const state::AllocationRow& row) {
    if (row.client_status == ClientStatus::unknown) return &Classes::untainted;
    if (row.client_status == ClientStatus::pending) {
        SOMETIMES("scheduler.pending_on_disconnected_node");
        return &Classes::lost;
    }
    const bool awaited = lost_after(row).count() > 0 || !replaced_on_disconnect(row);
    return awaited ? &Classes::disconnecting : &Classes::lost;
}

AllocationSet Classes::* class_on_down(const state::AllocationRow& row) {
    if (!replaced_on_disconnect(row)) {
        if (row.client_status == ClientStatus::unknown) return &Classes::untainted;
        if (row.client_status == ClientStatus::running) return &Classes::disconnecting;
    }
    return &Classes::lost;
}

// The first rule that applies decides.
AllocationSet Classes::* class_of(const state::AllocationRow& row, const TaintedNodes& tainted,
                                  WallTime now) {
    const bool reconnect = needs_to_reconnect(row);
    const bool failed = row.client_status == ClientStatus::failed;
    if (reconnect && failed && row.desired_status == DesiredStatus::run) {
        return &Classes::reconnecting;
    }
    // A node that is down will not report whether the drain has interrupted this batch work.
    if (is_cut_off(row, tainted) && row.body.desired_transition().migrate_disable_placement() &&
        row.body.next_allocation().empty() && replaced_on_disconnect(row)) {
        return &Classes::lost;
    }
    if (row.server_terminal() && (!reconnect || failed_in_drain(row))) return class_of_stopped(row);
    if (row.terminal() && !reconnect) {
        return is_canary(row) && should_migrate(row) ? &Classes::migrate : &Classes::untainted;
    }
    if (is_expired(row, now)) {
        SOMETIMES("scheduler.disconnect_expires");
        return &Classes::expiring;
    }
    if (reconnect && failed && row.desired_status == DesiredStatus::stop) return &Classes::ignore;
    if (row.client_status == ClientStatus::unknown && should_migrate(row) &&
        row.body.desired_transition().force_reschedule()) {
        SOMETIMES("scheduler.unknown_stopped_by_operator");
        return &Classes::lost;
    }

    const auto taint = tainted.find(row.node_id);
    const bool is_tainted = taint != tainted.end();
    const schema::Node* node = is_tainted ? taint->second.get() : nullptr;
    if (node != nullptr && node->status() == "disconnected") return class_on_disconnected(row);
    const bool is_given_up = row.client_status == ClientStatus::unknown &&
                             is_cut_off(row, tainted) &&
                             (node == nullptr || replaced_on_disconnect(row));
    if (should_migrate(row) && !is_given_up) return &Classes::migrate;
    if (is_tainted && node == nullptr) {
        SOMETIMES("scheduler.node_purged_under_allocation");
        return &Classes::lost;
    }
    if (is_tainted && node->status() == "down") return class_on_down(row);
    return reconnect ? &Classes::reconnecting : &Classes::untainted;
}

enum class Filter : std::uint8_t { keep, drop, consider };

Filter filter_batch(const state::AllocationRow& row) {
    if (failed_in_drain(row)) return Filter::consider;
    const auto transition = row.body.desired_transition();
    // A drain cannot stop the work of a disconnected node, so its disconnect block applies.
    const bool is_away = row.client_status == ClientStatus::unknown && !row.server_terminal();
    if (transition.migrate_disable_placement() && !is_away) {
        SOMETIMES("scheduler.drained_batch_not_replaced");
        return Filter::keep;
    }
    if (transition.reschedule()) return Filter::consider;
    if (row.desired_status == DesiredStatus::stop) {
        if (ran_successfully(row)) return Filter::keep;
        return last_reschedule_failed(row) ? Filter::consider : Filter::drop;
    }
    // After a restore, a node may report a desired allocation as lost. Its work is not done.
    if (row.desired_status == DesiredStatus::evict || row.client_status == ClientStatus::lost)
        return Filter::drop;
    const bool replaced =
        row.client_status == ClientStatus::failed || row.client_status == ClientStatus::unknown;
    return replaced ? Filter::consider : Filter::keep;
}

Filter filter_service(const state::AllocationRow& row) {
    if (row.server_terminal()) {
        return last_reschedule_failed(row) ? Filter::consider : Filter::drop;
    }
    const bool gone =
        row.client_status == ClientStatus::complete || row.client_status == ClientStatus::lost;
    return gone ? Filter::drop : Filter::consider;
}

// The clock that dated the failure or the disconnect was ahead of the leader's.
bool is_dated_ahead(const state::AllocationRow& row, WallTime now) {
    const bool has_failed = row.client_status == ClientStatus::failed;
    return state::is_in_future(has_failed ? fail_time_of(row) : last_unknown(row).value_or(now),
                               now);
}

std::optional<RescheduleTime> time_of(const state::AllocationRow& row,
                                      const RescheduleInputs& inputs) {
    if (inputs.disconnecting) return next_reschedule_from(row, inputs.now);
    const auto time = row.client_status == ClientStatus::unknown
                          ? next_reschedule_from(row, last_unknown(row).value_or(inputs.now))
                          : next_reschedule(row);
    if (!time || !is_dated_ahead(row, inputs.now)) return time;
    SOMETIMES("scheduler.failure_dated_ahead");
    return next_reschedule_from(row, inputs.now);
}

void consider(const state::AllocationPtr& allocation, const RescheduleInputs& inputs,
              Rescheduling& found) {
    const auto& row = *allocation;
    const auto transition = row.body.desired_transition();
    const bool out_of_reach = inputs.disconnecting || row.client_status == ClientStatus::unknown;
    // A deployment decides about those that fail before they have proved themselves, and about no
    // others: to be out of reach is no failure.
    const bool deployed = !out_of_reach && inputs.deployment != nullptr &&
                          !transition.reschedule() && !row.body.deployment_status().healthy() &&
                          row.body.deployment_id() == inputs.deployment->id();
    const auto keep = [&] { found.untainted.emplace(row.id, allocation); };
    if (deployed) {
        SOMETIMES("scheduler.deployment_owns_failure");
        return keep();
    }
    if (transition.force_reschedule() && row.client_terminal()) {
        SOMETIMES("scheduler.reschedule_forced");
        found.now.emplace(row.id, allocation);
        return;
    }
    if (out_of_reach && !replaced_on_disconnect(row)) {
        SOMETIMES("scheduler.unknown_not_replaced");
        return keep();
    }

    const auto time = time_of(row, inputs);
    if (!time || !time->eligible) return keep();
    // Evaluations that were made for it come for others as well, and may be a little early.
    const bool is_follow_up = !row.body.followup_eval_id().empty() &&
                              state::to_uuid(row.body.followup_eval_id()) == inputs.evaluation_id;
    const Duration early = is_follow_up ? follow_up_window : reschedule_window;
    // The follow-up has waited for the delay, whatever the date says. A failure without a finished
    // task is dated by the allocation's last change, and naming the follow-up is such a change.
    // So is the note that its replacement has found no room.
    const bool is_undated = row.client_status == ClientStatus::failed &&
                            fail_time_of(row).value() == row.body.modify_time();
    const bool has_waited = (is_follow_up && (is_undated || is_dated_ahead(row, inputs.now))) ||
                            (is_undated && last_reschedule_failed(row));
    if (has_waited || time->at - inputs.now <= early) {
        found.now.emplace(row.id, allocation);
        return;
    }
    keep();
    if (!inputs.looks.before(time->at)) {
        SOMETIMES("scheduler.reschedule_delayed");
        found.later.push_back({allocation, time->at});
    }
}

}  // namespace

AllocationSet without(AllocationSet set, const AllocationSet& taken) {
    for (const auto& [id, allocation] : taken) set.erase(id);
    return set;
}

AllocationSet together(AllocationSet set, const AllocationSet& more) {
    set.insert(more.begin(), more.end());
    return set;
}

bool should_migrate(const state::AllocationRow& row) {
    return row.body.desired_transition().migrate();
}

bool is_canary(const state::AllocationRow& row) { return row.body.deployment_status().canary(); }

bool ran_successfully(const state::AllocationRow& row) {
    const auto tasks = row.body.task_states();
    return !tasks.empty() && std::all_of(tasks.begin(), tasks.end(), [](const auto& task) {
        return task.state() == "dead" && !task.failed();
    });
}

Duration lost_after(const state::AllocationRow& row) {
    const auto* group = group_of(row);
    return group == nullptr ? Duration{0} : schema::lost_after(*group);
}

bool replaced_on_disconnect(const state::AllocationRow& row) {
    const auto* group = group_of(row);
    return group == nullptr || schema::replaces_unknown(*group);
}

bool needs_to_reconnect(const state::AllocationRow& row) {
    const bool possible = row.client_status == ClientStatus::unknown ||
                          row.client_status == ClientStatus::running ||
                          row.client_status == ClientStatus::failed;
    return possible && last_unknown(row).has_value();
}

bool is_expired(const state::AllocationRow& row, WallTime now) {
    if (row.client_status != ClientStatus::unknown) return false;
    const auto since = last_unknown(row);
    if (!since) return false;
    const Duration limit = lost_after(row);
    // Who is not to be replaced and has no limit is waited for, however long it takes.
    if (limit == Duration::zero() && !replaced_on_disconnect(row)) return false;
    return *since + limit <= now;
}

TaintedNodes tainted_nodes(const state::StateView& view,
                           const std::vector<state::AllocationPtr>& allocations) {
    TaintedNodes tainted;
    std::set<Uuid> seen;
    for (const auto& row : allocations) {
        if (!seen.insert(row->node_id).second) continue;
        auto node = view.node(row->node_id);
        const bool fine = node != nullptr && node->status() != "down" &&
                          node->status() != "disconnected" && !node->has_drain_strategy();
        if (!fine) tainted.emplace(row->node_id, std::move(node));
    }
    return tainted;
}

bool is_cut_off(const state::AllocationRow& row, const TaintedNodes& tainted) {
    if (row.client_terminal()) return false;
    const auto taint = tainted.find(row.node_id);
    if (taint == tainted.end()) return false;
    return taint->second == nullptr || taint->second->status() == "down";
}

Classes classify(const AllocationSet& all, const TaintedNodes& tainted, WallTime now) {
    Classes classes;
    for (const auto& [id, allocation] : all) {
        (classes.*class_of(*allocation, tainted, now)).emplace(id, allocation);
    }
    return classes;
}

Rescheduling reschedule(const AllocationSet& set, const RescheduleInputs& inputs) {
    Rescheduling found;
    for (const auto& [id, allocation] : set) {
        const auto& row = *allocation;
        // Who was replaced and stopped is history. Others may have been replaced for a while.
        if (!row.body.next_allocation().empty() && row.server_terminal()) continue;
        const Filter filter = inputs.batch ? filter_batch(row) : filter_service(row);
        if (filter == Filter::drop) continue;
        if (filter == Filter::keep && !inputs.disconnecting) {
            found.untainted.emplace(id, allocation);
        } else {
            consider(allocation, inputs, found);
        }
    }
    return found;
}

}  // namespace drover::scheduler
