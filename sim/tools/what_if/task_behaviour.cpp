#include "sim/tools/what_if/task_behaviour.hpp"

#include "engine/scheduler/reconcile/changes.hpp"
#include "engine/schema/job.pb.h"
#include "engine/state/rules/catalog.hpp"
#include "engine/state/rules/serving.hpp"
#include "engine/views/waits/holder_waits.hpp"
#include "sim/scenario/import/template_reads.hpp"
#include "sim/scenario/task_environment.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

state::JobKey family_of(const schema::Job& job) {
    return {job.namespace_(), job.parent_id().empty() ? job.id() : job.parent_id()};
}

// A task that runs has recovered once it has lived much longer than before its last failure.
bool is_crashing(const schema::TaskState& task, WallTime now) {
    if (task.state() == "dead") return task.failed();
    std::int64_t started_at = 0, failed_at = 0;
    Duration life{};
    bool is_requested = false;
    for (const schema::TaskEvent& event : task.events()) {
        if (event.type() == "Started") started_at = event.time();
        if (event.type() == "Restart Signaled" || event.type() == "Pausing") is_requested = true;
        if (event.type() != "Restarting" || std::exchange(is_requested, false)) continue;
        failed_at = event.time();
        life = time_between(started_at, failed_at);
    }
    if (failed_at == 0) return false;
    return task.state() == "pending" ||
           time_between(started_at, now.value()) < std::min<Duration>(2 * life + 2s, 1min);
}

bool fails_checks(const state::StateView& view, const state::AllocationRow& row, WallTime now) {
    if (row.client_status != state::ClientStatus::running || state::serves(view.tables(), row))
        return false;
    if (row.body.has_check_results()) {
        const schema::CheckResults checks = row.body.check_results();
        const bool is_overdue = checks.has_passed() || row.body.deployment_status().has_healthy() ||
                                time_between(checks.since(), now.value()) > usual_start_max;
        if (!checks.pass() && is_overdue) return true;
    }
    return std::ranges::any_of(state::instances_of(view.tables(), row.id), [](const auto& one) {
        return one->health() == schema::ServiceRegistration::FAILING;
    });
}

// The simulation has the holder of a name, but no plugin, Consul or Vault to wait for.
bool is_slow_to_start(const state::StateView& view, const state::AllocationRow& row, WallTime now) {
    return row.client_status == state::ClientStatus::pending && !state::is_paused(row) &&
           time_between(row.body.create_time(), now.value()) > usual_start_max &&
           !views::holder_wait(view, row);
}

FailureMode failure_mode_in(const state::StateView& view, const state::AllocationRow& row,
                            WallTime now) {
    const auto tasks = row.body.task_states();
    if (std::ranges::any_of(tasks, [&](const auto& one) { return is_crashing(one, now); }))
        return FailureMode::crashes;
    if (fails_checks(view, row, now)) return FailureMode::fails_checks;
    if (is_slow_to_start(view, row, now)) return FailureMode::unclear;
    const bool has_results = !state::instances_of(view.tables(), row.id).empty();
    const auto health = row.body.deployment_status();
    const auto waits_for_data = [](const schema::TaskState& task) {
        return task.state() == "pending" && !task.events().empty() &&
               task.events().rbegin()->display_message().starts_with("Missing: ");
    };
    const bool is_unhealthy = health.has_healthy() && !health.healthy() && !has_results;
    return is_unhealthy || std::ranges::any_of(tasks, waits_for_data) ? FailureMode::unclear
                                                                      : FailureMode::none;
}

// A replacement that has only just started says less than the failure before it.
const state::AllocationRow& witness_for(const state::StateView& view,
                                        const state::AllocationRow& row, WallTime now) {
    const auto previous = view.allocation(state::to_uuid(row.body.previous_allocation()));
    const bool is_new = time_between(row.body.create_time(), now.value()) < 5s &&
                        !row.body.deployment_status().healthy();
    return is_new && previous && previous->client_status == state::ClientStatus::failed &&
                   previous->body.job_version() == row.body.job_version()
               ? *previous
               : row;
}

bool has_imported_process(const state::AllocationRow& row) {
    const std::vector<schema::TaskState> tasks = row.body.task_states();
    return !row.client_terminal() &&
           std::ranges::count(tasks, "running", &schema::TaskState::state) != 0;
}

// The simulated node makes a task with this variable wait, as the real one would.
void await_missing_variable(schema::Task& copy) {
    for (const schema::Template& block : copy.templates()) {
        for (const VariableRead& one : reads_of(block, {}).variables) {
            if (one.is_missing && one.waits == VariableRead::Waits::always)
                set_variable(copy, needed_variable_key, one.path + "@" + one.namespace_);
        }
    }
}

}  // namespace

TaskBehaviour::TaskBehaviour(const state::StateView& view, WallTime now) {
    for (const auto& row : view.allocations()) {
        const std::string name{row->body.task_group()};
        Group& group = groups_[{family_of(*row->job), name}];
        group.times.add(*row, now);
        const bool has_failed = row->client_status == state::ClientStatus::failed;
        if (has_failed || state::serves(view.tables(), *row)) {
            state::AllocationPtr& latest = group.latest[row->node_id];
            if (!latest || latest->body.create_index() < row->body.create_index()) latest = row;
        }
        if (row->job->type().ends_with("batch") || !row->body.next_allocation().empty() ||
            row->server_terminal() || (row->client_terminal() && !has_failed))
            continue;
        auto version = std::ranges::find_if(group.versions, [&](const Version& one) {
            return one.job == row->job || !scheduler::needs_replacement(one.job, row->job, name);
        });
        if (version == group.versions.end()) version = group.versions.insert(version, {row->job});
        const FailureMode failure_mode = failure_mode_in(view, witness_for(view, *row, now), now);
        ++version->instances[failure_mode];
        if (failure_mode != FailureMode::none && !state::serves(view.tables(), *row))
            stuck_.insert(row->id);
    }
    add_successors_of_hanging_tasks(view);
}

// An import has no process for the poststop task of a failed allocation, or for one between two
// attempts. Its successor then starts, and that must not show as a recovery.
void TaskBehaviour::add_successors_of_hanging_tasks(const state::StateView& view) {
    for (const auto& row : view.allocations()) {
        if (row->terminal() || row->client_status != state::ClientStatus::pending) continue;
        const auto wait = views::holder_wait(view, *row);
        const auto holder = view.allocation(state::to_uuid(row->body.previous_allocation()));
        if (wait && wait->needs_operator && !(holder && has_imported_process(*holder)) &&
            !hanging_tasks_of(holder ? *holder->job : *row->job, "poststop").empty())
            stuck_.insert(row->id);
    }
}

const TaskBehaviour::Group& TaskBehaviour::find(const schema::Job& job,
                                                const std::string& name) const {
    static const Group unknown;
    const auto found = groups_.find({family_of(job), name});
    return found == groups_.end() ? unknown : found->second;
}

FailureMode TaskBehaviour::failure_mode_of(const state::JobPtr& job,
                                           const std::string& name) const {
    bool has_failure = false;
    for (const Version& one : find(*job, name).versions) {
        const FailureMode failure_mode =
            one.instances.size() == 1 ? one.instances.begin()->first : FailureMode::unclear;
        if (!scheduler::needs_replacement(one.job, job, name)) return failure_mode;
        has_failure |= failure_mode != FailureMode::none;
    }
    return has_failure ? FailureMode::unclear : FailureMode::none;
}

FailureMode TaskBehaviour::failure_mode_of(const state::JobPtr& job) const {
    for (const schema::TaskGroup& group : job->task_groups()) {
        if (const FailureMode failure_mode = failure_mode_of(job, group.name());
            failure_mode != FailureMode::none)
            return failure_mode;
    }
    return FailureMode::none;
}

bool TaskBehaviour::has_started(const schema::Job& job) const {
    return std::ranges::all_of(job.task_groups(), [&](const schema::TaskGroup& group) {
        return find(job, group.name()).times.has_started();
    });
}

std::map<std::string, Duration> TaskBehaviour::hanging_tasks_of(const schema::Job& job,
                                                                std::string_view hook) const {
    std::map<std::string, Duration> tasks;
    for (const schema::TaskGroup& group : job.task_groups()) {
        for (const schema::Task& task : group.tasks()) {
            if (task.lifecycle().hook() != hook) continue;
            if (const auto time = find(job, group.name()).times.overrun_of(task))
                tasks[task.name()] = *time;
        }
    }
    return tasks;
}

std::set<std::pair<std::string, Uuid>> TaskBehaviour::failed_places_of(
    const state::JobPtr& job) const {
    std::set<std::pair<std::string, Uuid>> places;
    for (const schema::TaskGroup& group : job->task_groups()) {
        for (const auto& [node, row] : find(*job, group.name()).latest) {
            if (row->client_status == state::ClientStatus::failed &&
                !scheduler::needs_replacement(row->job, job, group.name()))
                places.emplace(group.name(), node);
        }
    }
    return places;
}

void TaskBehaviour::apply(const state::JobPtr& original, schema::Job& copy) const {
    for (int i = 0; i < copy.task_groups_size(); ++i) {
        schema::TaskGroup& group = *copy.mutable_task_groups(i);
        const TaskTimes& times = find(copy, group.name()).times;
        for (auto written = original->task_groups(i).tasks().begin();
             schema::Task& task : *group.mutable_tasks()) {
            times.apply(*written++, copy.type().ends_with("batch"), task);
            await_missing_variable(task);
        }
        make_fail(group, failure_mode_of(original, group.name()));
    }
}

void make_fail(schema::TaskGroup& copy, FailureMode mode) {
    for (schema::Task& task : *copy.mutable_tasks()) {
        if (mode == FailureMode::fails_checks) set_variable(task, "SIM_HANGS_AFTER_NS", 0);
        if (mode != FailureMode::crashes || task.has_lifecycle()) continue;
        set_variable(task, "SIM_RUN_FOR_NS", 1);
        set_variable(task, "SIM_EXIT_CODE", 1);
    }
}

std::string_view awaited_variable(const schema::TaskGroup& copy) {
    for (const schema::Task& task : copy.tasks()) {
        const std::string_view path = variable_of(task, needed_variable_key);
        if (!path.empty() && (!is_hook(task) || task.lifecycle().hook() == "prestart")) return path;
    }
    return {};
}

bool always_crashes(const schema::TaskGroup& copy) {
    return std::ranges::any_of(copy.tasks(), [](const schema::Task& task) {
        return !variable_of(task, "SIM_EXIT_CODE").empty();
    });
}

bool always_fails_checks(const schema::TaskGroup& copy) {
    return std::ranges::any_of(copy.tasks(), [](const schema::Task& task) {
        return !variable_of(task, "SIM_HANGS_AFTER_NS").empty();
    });
}

}  // namespace drover::sim
