#include "sim/run/quiescence.hpp"

#include "engine/schema/entry.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/state/view.hpp"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/world/failing_jobs.hpp"
#include "sim/world/world.hpp"

#include <algorithm>

namespace drover::sim {
namespace {

// Describes a log entry by the name of its body field and by the evaluations in it.
std::string kind_of(const raft::Entry& entry) {
    schema::Entry command;
    if (entry.kind != raft::EntryKind::normal) return "a membership change";
    if (!command.ParseFromString(std::string{entry.payload()})) return "an unknown entry";
    const auto* const body =
        schema::Entry::descriptor()->FindFieldByNumber(static_cast<int>(command.body_case()));
    std::string kind = body == nullptr ? "an empty entry" : std::string{body->name()};
    for (const auto& one : command.upsert_evaluations().evaluations()) {
        kind += " (" + one.triggered_by() + " of job " + one.job_id() + ", " + one.status() +
                (one.status_description().empty() ? "" : ": " + one.status_description()) + ")";
    }
    return kind;
}

bool signals_periodically(const JobLoad& job) {
    return job.identity_change != "noop" ||
           (job.vault && (job.vault->token_max_ttl || job.vault->lease_max_ttl));
}

// An idle cluster still rotates its root key. It also records the signal after each renewal of an
// identity, and after a token or a lease has reached its maximum TTL.
bool is_periodic(const std::string& kind, const Scenario& scenario) {
    if (kind == "change_root_key") return scenario.cluster.knobs.key_rotation.has_value();
    return kind == "update_allocations" && std::ranges::any_of(scenario.jobs, signals_periodically);
}

// The scenario asks for tasks that end or restart again and again.
bool is_restless(const World& world, const schema::Job& job) {
    const Scenario& scenario = world.scenario;
    const auto load = std::ranges::find(scenario.jobs, job.id(), &JobLoad::id);
    if (load == scenario.jobs.end() || load->is_imported || signals_periodically(*load))
        return true;
    for (const schema::TaskGroup& group : job.task_groups()) {
        for (const schema::Task& task : group.tasks()) {
            if (task.has_schedule() || !variable_of(task, "SIM_HANGS_AFTER_NS").empty())
                return true;
        }
    }
    return job.type().ends_with("batch") || keeps_failing(world, job) ||
           scenario.world.tasks.exit_chance.ppm > 0;
}

// Returns when the first delayed evaluation is due, such as one that checks whether a disconnected
// node has returned.
std::optional<WallTime> first_due(const state::StateView& view) {
    std::optional<WallTime> first;
    for (const auto& one : view.tables().derived.waiting_by_job.all()) {
        if (one->status() != "pending" || (one->wait_until() == 0 && one->wait() == 0)) continue;
        const WallTime due{one->wait_until() != 0 ? one->wait_until()
                                                  : one->create_time() + one->wait()};
        if (!first || due < *first) first = due;
    }
    return first;
}

}  // namespace

IdleCheck::IdleCheck(const World& world) : before_{activity_of(world)}, began_{world.now()} {
    const ServerProcess* const leader = world.leader();
    if (leader == nullptr) return;
    applied_ = leader->view().applied_index();
    due_ = first_due(leader->view());
}

IdleCheck::Activity IdleCheck::activity_of(const World& world) {
    const ServerProcess* const leader = world.leader();
    Activity all{leader == nullptr ? raft::Term{} : leader->term(), 0, 0};
    for (const auto& node : world.nodes) {
        all.tasks_started += node.tasks.started_count();
        all.tasks_running += node.tasks.running_count();
    }
    return all;
}

bool IdleCheck::have_tasks_changed(const World& world) const {
    const Activity now = activity_of(world);
    return now.tasks_started != before_.tasks_started || now.tasks_running != before_.tasks_running;
}

std::string IdleCheck::restarted_task(const World& world, const state::StateView& view) const {
    for (const auto& row : view.allocations()) {
        if (row->body.modify_index() <= applied_ || is_restless(world, *row->job)) continue;
        for (const schema::TaskState& task : row->body.task_states()) {
            if (task.restarts() > 0 && !row->server_terminal())
                return "the restarts of " + std::string{row->body.name()};
        }
    }
    return {};
}

std::string IdleCheck::work_done(World& world) const {
    const ServerProcess* const leader = world.leader();
    if (leader == nullptr || leader->term() != before_.term)
        return world.excuses("new-leader", began_) ? "" : "those of an election";
    std::string work;
    for (std::uint64_t i = applied_ + 1; i <= leader->view().applied_index(); ++i) {
        const auto entry = leader->disk().entry(raft::Index{i});
        const std::string kind = entry ? kind_of(*entry) : "an entry";
        if (is_periodic(kind, world.scenario)) continue;
        work += (work.empty() ? "" : ", ") + kind;
    }
    if (have_tasks_changed(world)) {
        std::string restarts = restarted_task(world, leader->view());
        if (!restarts.empty() || work.empty() || world.excuses("busy-tasks", began_))
            return restarts;
    }
    const bool was_due = !work.empty() && due_ && *due_ <= world.wall();
    return was_due && world.excuses("delayed-evaluation", began_) ? "" : work;
}

}  // namespace drover::sim
