#include "sim/run/convergence.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "engine/client/records/records.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/state/rules/children.hpp"
#include "engine/state/view.hpp"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/checks/service_catalog.hpp"
#include "sim/checks/variable_keys.hpp"
#include "sim/run/job_report.hpp"
#include "sim/script/faults/disk_faults.hpp"
#include "sim/script/workloads/cluster_import.hpp"
#include "sim/script/workloads/drains.hpp"
#include "sim/script/workloads/members.hpp"
#include "sim/script/workloads/rollouts.hpp"
#include "sim/script/workloads/waits/wait_operator.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/failing_jobs.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// What the looks at jobs and tasks look at, and whether they tell all that is known.
struct Sight {
    const World& world;
    const state::StateView& view;
    bool in_full;

    [[nodiscard]] std::string job(const std::string& id) const {
        return in_full ? tell_job(world, view, id) : std::string{};
    }
    [[nodiscard]] std::string agent(const NodeProcess& node, const Uuid& allocation) const {
        return in_full ? describe_agent_view(node, allocation) : std::string{};
    }
};

std::string servers_agree(const World& world, const ServerProcess& leader) {
    const state::StateView& view = leader.view();
    for (const auto& server : world.servers) {
        if (world.frozen(server.number())) continue;
        const std::string name = "server " + std::to_string(server.number() + 1);
        if (leader.conf().votes(server.raft_id()) == world.part<Members>().out(server.number())) {
            return name + (world.part<Members>().out(server.number()) ? " is still a voter"
                                                                      : " is not a voter");
        }
        if (world.part<Members>().out(server.number())) continue;
        if (!server.runs()) return name + " does not run";
        const std::uint64_t applied = server.view().applied_index();
        if (applied != view.applied_index()) {
            return name + " applied " + std::to_string(applied) + ", the leader " +
                   std::to_string(view.applied_index());
        }
    }
    return {};
}

std::string nodes_ready(const World& world, const state::StateView& view) {
    for (const auto& node : world.nodes) {
        if (node.lost()) continue;
        const auto row = view.node(node.id());
        if (!row || row->status() != "ready") {
            return "node " + node.id().text() + " is " + (row ? row->status() : "unknown");
        }
    }
    return {};
}

// What one node owes each group of a system job: one running allocation, of this version; of a
// sysbatch job: one that has ended or still runs. A failure waits for the job's next evaluation.
std::string node_serves(const state::StateView& view, const schema::Job& job,
                        const schema::Node& node, std::optional<std::uint64_t> version) {
    const auto rows = view.allocations_on(state::to_uuid(node.id()));
    for (const auto& group : job.task_groups()) {
        std::int32_t running = 0, ended = 0;
        state::AllocationPtr newest;
        for (const auto& row : rows) {
            if (row->body.job_id() != job.id() || row->body.task_group() != group.name()) continue;
            if (!newest || row->body.create_index() > newest->body.create_index()) newest = row;
            if (row->client_terminal()) ++ended;
            const bool current =
                job.type() == "sysbatch" || !version || row->body.job_version() == *version;
            const bool runs = row->client_status == state::ClientStatus::running;
            if (!row->terminal() && runs && current) ++running;
        }
        if (running == group.count() || (job.type() == "sysbatch" && ended > 0)) continue;
        if (newest && newest->client_status == state::ClientStatus::failed &&
            newest->body.job_version() == job.version())
            continue;
        return "job " + job.id() + " runs " + std::to_string(running) + " times on node " +
               state::to_uuid(node.id()).text() + ", where it ended " + std::to_string(ended);
    }
    return {};
}

std::string served_everywhere(const Sight& sight, const schema::Job& job) {
    const state::StateView& view = sight.view;
    // A rollout that failed leaves the version before wherever it had not come to.
    const auto deployment = view.latest_deployment(sight.world.key_of(job.id()));
    std::optional<std::uint64_t> version = job.version();
    if (deployment && deployment->status() == "failed") version.reset();
    for (const auto& node : view.nodes()) {
        const bool in_use = node->status() == "ready" && !node->has_drain_strategy() &&
                            node->scheduling_eligibility() == "eligible";
        if (!in_use || !allows_node(job, *node)) continue;
        auto reason = node_serves(view, job, *node, version);
        if (!reason.empty()) return reason + sight.job(job.id());
    }
    return {};
}

// Of a periodic job there may always be one that has just begun, but none that nobody looks after.
std::string children_served(const Sight& sight, const schema::Job& job) {
    const World& world = sight.world;
    const state::StateView& view = sight.view;
    for (const auto& child : state::children_of(view.tables(), world.key_of(job.id()))) {
        if (child->status() == "pending" && !job.has_periodic()) {
            return "job " + child->id() + " is pending" + sight.job(child->id());
        }
    }
    return {};
}

// A rollout that waits for an operator is at rest: its canaries run beside the version before.
struct Halt {
    bool halted = false;
    std::vector<std::string> canaries;
};

Halt halt_of(const state::DeploymentPtr& deployment) {
    Halt halt;
    if (!deployment) return halt;
    halt.halted = deployment->status() == "paused";
    if (!halt.halted && deployment->status() != "running") return halt;
    for (const auto& group : deployment->task_groups()) {
        const bool on_trial = group.desired_canaries() > 0 && !group.promoted();
        if (!on_trial) continue;
        const auto& placed = group.placed_canaries();
        halt.halted = halt.halted || !group.auto_promote();
        halt.canaries.insert(halt.canaries.end(), placed.begin(), placed.end());
    }
    return halt;
}

// It has failed as often as its job bears.
bool was_given_up(const state::AllocationRow& row) {
    if (row.client_status != state::ClientStatus::failed) return false;
    if (row.server_terminal() && !row.body.desired_transition().migrate_disable_placement())
        return false;
    const auto& policy = row.job->task_groups(0).reschedule_policy();
    return !policy.unlimited() && row.body.next_allocation().empty() &&
           row.body.reschedule_tracker().events_size() >= policy.attempts();
}

// A job leaves the state only once it is dead, or with the whole state.
bool may_be_gone(const World& world, const JobLoad& load) {
    const auto seen = [&](MarkName mark) { return world.marks.count(mark.text()) > 0; };
    if (!world.part<Workload>().must_exist(load.id)) return true;
    if (world.part<Workload>().was_purged(load.id)) return true;  // a late purge may come last
    if (seen("cluster.restored") || seen("cluster.replaced")) return true;
    const bool can_end = load.type != "service" || load.spec || seen("job.stopped");
    // An earlier attempt of a refused request may still take effect.
    const bool was_refused = world.marks.count("garbage.collected.refused") > 0;
    return can_end && (seen("garbage.collected") || was_refused || seen("clock.jumped"));
}

// The state says what the job is: the scenario only names it.
std::string job_settled(const Sight& sight, const JobLoad& load) {
    const World& world = sight.world;
    const state::StateView& view = sight.view;
    const state::JobKey key = world.key_of(load.id);
    const auto job = view.job(key);
    if (!job) return may_be_gone(world, load) ? "" : "job " + load.id + " is not in the state";
    if (job->stop() || load.spec) return {};
    if (job->has_periodic() || job->has_parameterized_job()) return children_served(sight, *job);
    if (runs_on_every_node(*job)) return served_everywhere(sight, *job);
    const std::uint32_t wanted = desired_count(*job);
    std::uint32_t running = 0, complete = 0, outdated = 0, lost_cause = 0;
    const auto deployment = view.latest_deployment(key);
    const Halt halt = halt_of(deployment);
    for (const auto& row : view.allocations_of(key)) {
        if (row->client_status == state::ClientStatus::complete) ++complete;
        if (was_given_up(*row)) ++lost_cause;
        if (row->terminal() || row->client_status != state::ClientStatus::running) continue;
        const auto& canaries = halt.canaries;
        const bool on_trial =
            std::find(canaries.begin(), canaries.end(), row->id.raw()) != canaries.end();
        if (halt.halted && on_trial) continue;
        ++running;
        if (row->body.job_version() != job->version()) ++outdated;
    }
    const bool given_up = deployment && deployment->status() == "failed";
    // JobRest has asked the model which allocations a failed rollout may lack.
    const bool may_lack = given_up && running < wanted;
    if (job->type() == "service" && running != wanted && !may_lack) {
        return "job " + load.id + " runs " + std::to_string(running) + " of " +
               std::to_string(wanted) + sight.job(load.id);
    }
    if (job->type() == "service" && outdated > 0 && !given_up && !halt.halted) {
        return "job " + load.id + " still runs " + std::to_string(outdated) +
               " allocations of older versions" + sight.job(load.id);
    }
    if (job->type() == "batch" && !keeps_failing(world, *job) &&
        complete + running + lost_cause < wanted) {
        return "job " + load.id + " completed " + std::to_string(complete) + " of " +
               std::to_string(wanted) + sight.job(load.id);
    }
    return {};
}

std::string no_orphans(const Sight& sight, JobRest& jobs) {
    const World& world = sight.world;
    const state::StateView& view = sight.view;
    for (const auto& node : world.nodes) {
        for (const auto& task : node.tasks.running()) {
            const auto row = view.allocation(task.key.allocation);
            if (!row || (row->server_terminal() && !jobs.excuses_cleanup(world, *row))) {
                return "task " + task.key.task + " of allocation " + task.key.allocation.text() +
                       " is running, but should have stopped" +
                       sight.agent(node, task.key.allocation);
            }
        }
    }
    return {};
}

// An agent must delete the records of a removed allocation and of its job, or its disk fills up.
std::string leftover_record(const NodeProcess& node) {
    namespace records = client::records;
    if (!node.agent_runs() || !node.release().empty()) return {};
    std::set<std::string> used_jobs;
    std::set<Uuid> damaged;
    const NodeDisk::Records& stored = node.disk.records();
    for (const auto& [key, value] : stored) {
        const std::optional<Uuid> id = records::allocation_of(key);
        if (!id) continue;
        const auto progress = node.progress(*id);
        if (!progress) return node.name() + " keeps a record of allocation " + id->text();
        if (progress->is_removed &&
            std::ranges::all_of(progress->tasks, &client::AllocationProgress::Task::is_dead))
            return node.name() + " does not finish the removal of allocation " + id->text();
        if (node.disk.has_damaged(*id)) damaged.insert(*id);
        if (key == records::job_name_key(*id)) used_jobs.insert(records::job_key(*value));
    }
    const auto unused = std::ranges::count_if(stored, [&](const auto& record) {
        return record.first.starts_with(records::job_key("")) && !used_jobs.contains(record.first);
    });
    // Each damaged allocation has one job, whose name it may have lost.
    if (unused <= std::ssize(damaged)) return {};
    return node.name() + " keeps the record of a job that none of its allocations has";
}

}  // namespace

Convergence::Standing Convergence::standing_of(const World& world, std::uint64_t applied_index) {
    Standing standing{applied_index, 0, 0};
    for (const auto& node : world.nodes) {
        standing.tasks_started += node.tasks.started_count();
        standing.tasks_running += node.tasks.running_count();
    }
    return standing;
}

std::string Convergence::missing(const World& world, bool in_full) {
    const ServerProcess* const leader = world.leader();
    if (leader == nullptr) return "there is no leader";
    const state::StateView& view = leader->view();
    if (auto reason = servers_agree(world, *leader); !reason.empty()) return reason;
    if (!world.part<Members>().settled()) return "a membership change is not acknowledged yet";
    if (!world.part<DiskFaults>().are_repaired()) return "a damaged server is not repaired yet";
    if (auto reason = world.part<Drains>().unfinished(); !reason.empty()) return reason;
    if (!world.part<ClusterImport>().settled()) return "an import is not released yet";
    if (!world.part<Rollouts>().settled()) return "an operator's request is still pending";
    if (!world.part<Workload>().settled()) return "a job's registration is not acknowledged yet";
    if (auto reason = world.part<WaitOperator>().unfinished(); !reason.empty()) return reason;
    if (auto reason = nodes_ready(world, view); !reason.empty()) return reason;
    if (auto reason = catalog_difference(world, view); !reason.empty()) return reason;
    for (const auto& node : world.nodes) {
        if (auto reason = node.overdue_work(world, view); !reason.empty()) return reason;
    }
    if (auto reason = unfinished_key_work(world, view); !reason.empty()) return reason;
    const Standing standing = standing_of(world, view.applied_index());
    if (settled_ == standing) return {};
    if (auto reason = jobs_.missing(world, view, in_full); !reason.empty()) return reason;
    const Sight sight{world, view, in_full};
    for (const auto& load : world.scenario.jobs) {
        if (auto reason = job_settled(sight, load); !reason.empty()) return reason;
    }
    if (world.scenario.checks.orphans) {
        if (auto reason = no_orphans(sight, jobs_); !reason.empty()) return reason;
    }
    for (const auto& node : world.nodes) {
        if (auto reason = node.directories.leftover(world); !reason.empty()) return reason;
        if (auto reason = leftover_record(node); !reason.empty()) return reason;
    }
    settled_ = standing;
    return {};
}

}  // namespace drover::sim
