#include "engine/state/rules/serving.hpp"

#include <algorithm>

#include "engine/base/saturating.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/rules/catalog.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::state {
namespace {

// Hooks end, and the allocation serves without them.
bool is_lasting(const schema::Task& task) {
    return task.lifecycle().hook().empty() || task.lifecycle().sidecar();
}

std::vector<schema::TaskState> lasting_tasks(const AllocationRow& row,
                                             const schema::TaskGroup& group) {
    std::vector<schema::TaskState> states = row.body.task_states();
    std::erase_if(states, [&](const schema::TaskState& state) {
        const auto task = std::ranges::find(group.tasks(), state.task(), &schema::Task::name);
        return task == group.tasks().end() || !is_lasting(*task);
    });
    return states;
}

// Returns when the task's present process got the signal to end, as for a restart, or else 0.
std::int64_t signalled_at(const schema::TaskState& task) {
    const auto& events = task.events();
    for (auto one = events.rbegin(); one != events.rend() && one->type() != "Started"; ++one) {
        // With a reason, the event only announces a stop, which a restart of the agent may undo.
        if (one->type() == "Killing" && one->kill_reason().empty()) return one->time();
        if (one->type() == "Pausing") return one->time();
    }
    return 0;
}

bool lasting_tasks_run(const AllocationRow& row, const schema::TaskGroup& group) {
    // These cases spare most rows the parsing of their task states.
    const auto mentions = [&](std::string_view text) { return row.body.task_states_contain(text); };
    if (!mentions("Killing") && !mentions("Pausing") &&
        (group.tasks_size() == 1 || (!mentions(stored_text(schema::TaskStatus::pending)) &&
                                     !mentions(stored_text(schema::TaskStatus::dead)))))
        return true;
    const bool is_finite = runs_to_completion(*row.job);
    return std::ranges::all_of(lasting_tasks(row, group), [&](const schema::TaskState& task) {
        if (status_of(task) == schema::TaskStatus::running) return signalled_at(task) == 0;
        return is_finite && status_of(task) == schema::TaskStatus::dead && !task.failed();
    });
}

bool any_lasting_service(const schema::TaskGroup& group, auto matches) {
    return std::ranges::any_of(group.services(), matches) ||
           std::ranges::any_of(group.tasks(), [&](const schema::Task& task) {
               return is_lasting(task) && std::ranges::any_of(task.services(), matches);
           });
}

// Such a check may fail on a healthy instance, for example on a standby.
bool has_readiness_check(const schema::TaskGroup& group) {
    const auto in_services = [](const auto& owner) {
        return std::ranges::any_of(owner.services(), [](const schema::Service& service) {
            return std::ranges::any_of(
                service.checks(), [](const auto& check) { return check.on_update() == "ignore"; });
        });
    };
    return in_services(group) || std::ranges::any_of(group.tasks(), in_services);
}

bool is_missing_from_catalog(const Tables& tables, const AllocationRow& row,
                             const schema::TaskGroup& group) {
    const auto is_native = [](const schema::Service& one) { return one.provider() == "nomad"; };
    return row.body.service_sequence() != 0 && any_lasting_service(group, is_native) &&
           instances_of(tables, row.id).empty();
}

// Returns when the task's latest process stopped working, or 0 if it works or never ran.
std::int64_t ended_at(const schema::TaskState& task) {
    if (status_of(task) == schema::TaskStatus::running) return signalled_at(task);
    const auto& events = task.events();
    const auto last = std::find_if(events.rbegin(), events.rend(),
                                   [](const auto& one) { return one.type() == "Terminated"; });
    if (last != events.rend()) return last->time();
    return status_of(task) == schema::TaskStatus::dead ? task.finished_at() : task.last_restart();
}

}  // namespace

ChecksSay checks_in_catalog(const Tables& tables, const AllocationRow& row,
                            const schema::TaskGroup& group) {
    using schema::ServiceRegistration;
    ChecksSay results = ChecksSay::nothing;
    for (const auto& one : instances_of(tables, row.id)) {
        if (one->health() == ServiceRegistration::PENDING ||
            one->health() == ServiceRegistration::FAILING)
            return has_readiness_check(group) ? ChecksSay::nothing : ChecksSay::fail;
        results = ChecksSay::pass;
    }
    return results;
}

bool serves(const Tables& tables, const AllocationRow& row) {
    if (row.terminal() || row.client_status != ClientStatus::running) return false;
    const schema::TaskGroup* const group = indexed_group(row.job, row.body.task_group());
    if (group == nullptr || !lasting_tasks_run(row, *group) ||
        is_missing_from_catalog(tables, row, *group))
        return false;
    if (row.body.has_check_results()) return row.body.check_results().pass();
    // Nodes before release 0.6.0 report no results, and servers store none below level 6.
    return row.body.service_sequence() == 0 ||
           checks_in_catalog(tables, row, *group) != ChecksSay::fail;
}

bool is_paused(const AllocationRow& row) {
    const schema::TaskGroup* const group = indexed_group(row.job, row.body.task_group());
    if (group == nullptr || row.terminal() || !row.body.task_states_contain("pause")) return false;
    return std::ranges::any_of(lasting_tasks(row, *group), [](const schema::TaskState& task) {
        return task.paused().ends_with("pause");
    });
}

std::string remaining_poststop_task(const AllocationRow& row) {
    const schema::TaskGroup* const group = indexed_group(row.job, row.body.task_group());
    if (group == nullptr || !row.body.task_states_contain(stored_text(schema::TaskStatus::dead)))
        return {};
    std::string remaining;
    for (const schema::TaskState& state : row.body.task_states()) {
        const auto task = std::ranges::find(group->tasks(), state.task(), &schema::Task::name);
        if (status_of(state) == schema::TaskStatus::dead || task == group->tasks().end()) continue;
        if (task->lifecycle().hook() != "poststop") return {};
        if (remaining.empty()) remaining = state.task();
    }
    return remaining;
}

WallTime stop_ordered_at(const AllocationRow& row) {
    const schema::TaskGroup* const group = indexed_group(row.job, row.body.task_group());
    const bool skips_delay = row.body.desired_transition().no_shutdown_delay();
    const std::int64_t delay = group != nullptr && !skips_delay ? group->shutdown_delay() : 0;
    // The group's shutdown delay has no event, and the node reports little while it lasts.
    std::int64_t earliest = row.body.modify_time();
    for (const schema::TaskState& task : row.body.task_states()) {
        const auto& events = task.events();
        for (auto one = events.rbegin(); one != events.rend() && one->type() != "Started"; ++one) {
            if (one->type() == "Killing" || one->type() == "Waiting for shutdown delay")
                earliest = std::min(earliest, saturating_add(one->time(), -delay));
        }
    }
    return WallTime{std::max(earliest, row.body.create_time())};
}

WallTime served_until(const AllocationRow& row) {
    const schema::TaskGroup* const group = indexed_group(row.job, row.body.task_group());
    if (group == nullptr) return {};
    const std::vector<schema::TaskState> tasks = lasting_tasks(row, *group);
    if (tasks.empty() || std::ranges::count(tasks, 0, &schema::TaskState::started_at) != 0)
        return {};
    std::int64_t until =
        (row.server_terminal() ? stop_ordered_at(row).value() : row.body.modify_time());
    const auto end_at = [&](std::int64_t time) {
        if (time > 0) until = std::min(until, time);
    };
    if (row.body.has_check_results()) {
        const schema::CheckResults checks = row.body.check_results();
        if (!checks.has_passed()) return {};
        if (!checks.pass()) end_at(checks.since());
    }
    for (const schema::TaskState& task : tasks) end_at(ended_at(task));
    const std::vector<schema::AllocState> states = row.body.alloc_states();
    if (!states.empty() &&
        client_status_of(states.back())
            .is_any_of(schema::ClientStatus::lost, schema::ClientStatus::unknown))
        end_at(states.back().time());
    return WallTime{until};
}

}  // namespace drover::state
