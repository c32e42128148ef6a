#include "sim/tools/what_if/verdict.hpp"

#include "engine/client/client.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/state/rules/group_index.hpp"
#include "engine/views/causes/words.hpp"
#include "sim/tools/what_if/lost_data.hpp"
#include "sim/tools/what_if/readers.hpp"

namespace drover::sim {
namespace {

bool is_dead(const WhatIf& what_if, const schema::ServerInfo& server) {
    return what_if.live.leader
               ? what_if.live.dead_servers.contains(state::to_uuid(server.id()).text())
               : server.departure() != schema::STAYS;
}

class CaseChecker {
public:
    CaseChecker(const CaseRecord& record, WhatIfOutcome& outcome)
        : record_{record}, what_if_{record.what_if}, changes_{record.changes}, outcome_{outcome} {}

    void run() {
        outcome_.assumptions = changes_.assumptions;
        judge_servers();
        judge_instances();
        judge_lost_data(record_, outcome_);
        for (const JobOutcome& job : outcome_.jobs) judge_outage(job);
        judge_readers(record_, outcome_, assumed_);
        for (const auto& [key, facts] : what_if_.jobs) {
            const state::JobPtr job = record_.after.job(key);
            if (!job) continue;
            judge_failure_mode(key, facts);
            if (record_.overdue.contains(key)) judge_overdue_drain(*job, facts);
            if (changes_.changed_jobs.contains(key)) judge_rollout(job, facts);
            note_open_deployment(key);
            note_warm_up(key);
            judge_places(key, facts);
            judge_hooks(job, facts);
            note_unknown_times(*job, facts);
        }
        for (const auto& [text, jobs] : assumed_)
            outcome_.assumptions.push_back(text + ": " + views::listed(jobs, job_label) + ".");
        outcome_.failed_seeds = outcome_.failures.empty() ? 0 : 1;
    }

private:
    void fail(std::string text) { outcome_.failures.push_back(std::move(text)); }
    void doubt(std::string text) { outcome_.doubts.push_back(std::move(text)); }
    void assume(std::string text) { outcome_.assumptions.push_back(std::move(text)); }

    void judge_servers() {
        if (!outcome_.keeps_quorum()) fail("The servers lose their quorum.");
        if (what_if_.live.settings.is_null() &&
            (!changes_.lost_nodes.empty() || !changes_.requests.empty()))
            assume(
                "The servers' settings are unknown, so the default heartbeat times and priorities "
                "apply.");
        if (!changes_.lost_nodes.empty() &&
            std::ranges::any_of(what_if_.voters,
                                [](const auto& one) { return one->datacenter().empty(); }))
            doubt(
                "A snapshot of Nomad does not show where its servers are; ask the running "
                "cluster.");
        if (changes_.lost_servers.empty()) return;
        for (const auto& server : what_if_.voters) {
            if (is_dead(what_if_, *server))
                assume("The server " + server->name() + " is not healthy now, and stays so.");
        }
        if (!outcome_.keeps_quorum()) return;
        if (!what_if_.live.leader) {
            const bool is_close = outcome_.servers_left - 1 <= outcome_.servers / 2;
            (is_close ? outcome_.doubts : outcome_.assumptions)
                .emplace_back("A snapshot does not show whether the other servers are alive.");
        }
        if (changes_.lost_nodes.empty()) return;
        const std::string wait = "the next leader waits failover_heartbeat_ttl for the lost nodes.";
        assume(!what_if_.live.leader
                   ? "The leader is unknown, so the times are the worst case: " + wait
               : quorum_after(what_if_, changes_).loses_leader
                   ? "The present leader is lost, so " + wait
                   : "The present leader remains. If a lost server led, " + wait);
    }

    [[nodiscard]] std::string busy_text() const {
        const std::string busy = "The cluster is still busy after " + whole_seconds(outcome_.time);
        const auto wait = std::ranges::find(outcome_.waits, false, &NamedWait::has_ended);
        return wait == outcome_.waits.end() || wait->length < outcome_.time / 2
                   ? busy + "; raise --horizon to see the end."
                   : busy + ". " + wait->sentence();
    }

    void judge_instances() {
        if (!outcome_.has_settled && outcome_.keeps_quorum()) return doubt(busy_text());
        if (const auto jobs = std::ranges::count_if(outcome_.jobs, &JobOutcome::newly_missing))
            fail(views::counted(outcome_.newly_missing(), "instance") + " of " +
                 views::counted(jobs, "job") + " cannot run.");
    }

    // Returns the part of the job's outage that may be due to tasks that were never seen to stop.
    [[nodiscard]] Duration guessed_stop_time(const state::JobKey& key) const {
        const state::JobPtr job = record_.before.job(key);
        Duration longest{};
        if (!job || !record_.instances.of(key).has_stopped) return longest;
        for (const schema::TaskGroup& group : job->task_groups()) {
            for (const schema::Task& task : group.tasks()) {
                if (!is_hook(task) && !has_known_stop(task))
                    longest = std::max(longest, Duration{task.kill_timeout()});
            }
        }
        return std::min(longest, client::Config{}.kill_timeout_max);
    }

    void judge_outage(const JobOutcome& job) {
        const std::string subject = "The job " + job_label(job.job);
        if (job.was_down()) assume(down_sentence(job));
        if (job.is_down && outcome_.has_settled)
            return fail(subject + " has a group with no instance left.");
        if (job.outage == Duration{}) return;
        const std::string text = subject + " is down for " + whole_seconds(job.outage);
        const std::string limit = "--max-outage " + whole_seconds(what_if_.max_outage) + ".";
        Duration guess = guessed_stop_time(job.job);
        // A replacement has not waited for a stop that is longer than the whole outage.
        if (guess > job.outage && outcome_.has_settled) guess = {};
        if (job.outage - guess > what_if_.max_outage)
            return fail(text + ", which exceeds " + limit);
        if (job.outage > what_if_.max_outage)
            return doubt(text + " if its tasks need their whole kill_timeout, and exceeds " +
                         limit + " None of them was seen to stop.");
        if (guess >= job.outage / 2)
            assumed_["These jobs were never seen to stop, and need their whole kill_timeout"]
                .insert(job.job);
        // Real machines are slower than simulated ones, and their timers have another phase.
        if (job.outage + job.outage / 5 + std::chrono::seconds{1} > what_if_.max_outage)
            doubt(text + ", which is close to " + limit);
    }

    void judge_failure_mode(const state::JobKey& key, const JobFacts& facts) {
        const std::string name = job_label(key);
        if (facts.failure_mode == FailureMode::none) return;
        if (facts.failure_mode == FailureMode::unclear) {
            if (record_.instances.of(key).has_changed || changes_.changed_jobs.contains(key))
                doubt("Instances of " + name + " fail or wait today, and new ones may do so too.");
            return;
        }
        const bool crashes = facts.failure_mode == FailureMode::crashes;
        assumed_[crashes ? "These jobs crash today, and keep crashing"
                         : "The checks of these jobs fail today, and keep failing"]
            .insert(key);
    }

    void judge_overdue_drain(const schema::Job& job, const JobFacts& facts) {
        outcome_.drain_is_overdue = true;
        const state::JobKey key = state::key_of(job);
        if (job.type().ends_with("batch")) {
            assumed_["The drain waits until its deadline for the work of these jobs"].insert(key);
            return;
        }
        const std::string stalls = "The drain stalls";
        std::string details;
        for (const char* const kind : {"drain", "surge", "quota", "capacity"}) {
            for (const NamedWait& one : outcome_.waits) {
                if (one.job == key && one.kind == kind) details += " " + one.sentence();
            }
        }
        if (facts.failure_mode == FailureMode::crashes)
            return fail(stalls + ", because " + job_label(key) + " crashes." + details);
        if (facts.failure_mode == FailureMode::fails_checks)
            return fail(stalls + ", because " + job_label(key) + " fails its checks." + details);
        if (record_.is_stalled)
            fail_unless_hook_may_end(facts,
                                     stalls + " on the job " + job_label(key) + "." + details);
    }

    // A hook that has hung only briefly may still end, unlike its simulated copy.
    void fail_unless_hook_may_end(const JobFacts& facts, std::string text) {
        for (const auto* const hooks : {&facts.hanging_starts, &facts.hanging_tasks}) {
            for (const auto& [task, time] : *hooks) {
                if (time <= usual_start_max)
                    return doubt(text + " That holds only if its task " + task +
                                 ", which has run for " + whole_seconds(time) + ", does not end.");
            }
        }
        fail(std::move(text));
    }

    // Only the deployments of job files are followed to their deadlines.
    void note_open_deployment(const state::JobKey& key) {
        const auto own = std::ranges::find(outcome_.jobs, key, &JobOutcome::job);
        if (own == outcome_.jobs.end() || own->missing == 0 || changes_.changed_jobs.contains(key))
            return;
        const state::DeploymentPtr deployment = record_.after.latest_deployment(key);
        if (deployment && deployment->status() == "running" &&
            std::ranges::any_of(deployment->task_groups(), &schema::DeploymentState::auto_revert))
            assumed_["The deployments of these jobs still run, and a later revert is not shown"]
                .insert(key);
    }

    void note_warm_up(const state::JobKey& key) {
        const state::DeploymentPtr real = what_if_.state->view.latest_deployment(key);
        if (!real || real->status() != "running" || !is_touched(key)) return;
        const state::DeploymentPtr later = record_.before.deployment(state::to_uuid(real->id()));
        if (later && later->status() != "running" && later->status() != "paused")
            assumed_["The running deployments of these jobs end shortly before the change"].insert(
                key);
    }

    // A job with a hanging poststop task may also change by itself: see TaskBehaviour.
    [[nodiscard]] bool is_touched(const state::JobKey& key) const {
        if (changes_.changed_jobs.contains(key) || record_.instances.of(key).has_restarted)
            return true;
        for (const auto& row : record_.before.allocations_of(key)) {
            const state::AllocationPtr now = record_.after.allocation(row->id);
            if (!row->terminal() && (!now || now->server_terminal() ||
                                     now->client_status == state::ClientStatus::unknown))
                return true;
        }
        return false;
    }

    // The state does not show whether a failure was due to its node.
    void judge_places(const state::JobKey& key, const JobFacts& facts) {
        if (facts.failure_mode != FailureMode::none || record_.after.job(key)->type() == "batch")
            return;
        for (const auto& place : record_.instances.of(key).new_places) {
            if (facts.failed_places.contains(place))
                return doubt("The job " + job_label(key) + " starts on the node " +
                             record_.after.node(place.second)->name() +
                             ", where its last instance has failed.");
        }
    }

    void judge_hooks(const state::JobPtr& job, const JobFacts& facts) {
        const state::JobKey key = state::key_of(*job);
        const Instances::History& history = record_.instances.of(key);
        const bool hangs = !facts.hanging_starts.empty() || !facts.hanging_tasks.empty();
        if (hangs && std::ranges::count(outcome_.jobs, key, &JobOutcome::job) != 0)
            assumed_
                ["A hook of these jobs hangs today, and an allocation that waits for it now "
                 "never serves"]
                    .insert(key);
        if (!history.has_changed && !changes_.changed_jobs.contains(key)) return;
        if (!facts.hanging_tasks.empty() && !is_touched(key)) return;
        for (const auto& [task, time] : facts.hanging_tasks)
            doubt("The poststop task " + task + " of " + job_label(key) + " has not ended after " +
                  whole_seconds(time) + " today, and a new instance waits for its end.");
        for (const auto& [group, name] : history.hooks) {
            // A poststop task belongs to the version that stops.
            for (const state::JobPtr& version : {record_.before.job(key), job}) {
                const schema::TaskGroup* const spec = state::indexed_group(version, group);
                if (spec == nullptr) continue;
                const auto task = std::ranges::find(spec->tasks(), name, &schema::Task::name);
                if (task == spec->tasks().end()) continue;
                const bool is_poststop = task->lifecycle().hook() == "poststop";
                if (!is_poststop && version != job) continue;
                if (!has_known_length(*task) && !facts.hanging_tasks.contains(name))
                    judge_unknown_hook(*job, *spec, *task);
                break;
            }
        }
    }

    // Its length decides the verdict only if the group has no instance in the meantime.
    void judge_unknown_hook(const schema::Job& job, const schema::TaskGroup& group,
                            const schema::Task& task) {
        const state::JobKey key = state::key_of(job);
        const std::string& hook = task.lifecycle().hook();
        const bool is_awaited =
            hook == "prestart" || (hook == "poststop" && !group.allow_overlap());
        const Instances::History& history = record_.instances.of(key);
        if (is_awaited && history.has_new && !job.type().ends_with("batch") &&
            history.outage_of(group.name(), record_.ended) > Duration{})
            return doubt("The job " + job_label(key) + " is down until its " + hook + " task " +
                         task.name() + " ends, which was never seen to finish.");
        const auto& hanging = what_if_.jobs.at(key).hanging_starts;
        // A backup shows a hook's age at its last write, which may have been long before.
        if (const auto found = hanging.find(task.name());
            found != hanging.end() && history.has_new &&
            (found->second > usual_start_max || !what_if_.live.time))
            return doubt("The prestart task " + task.name() + " of " + job_label(key) +
                         " has not ended after " + whole_seconds(found->second) +
                         " today, and that of a new instance may hang too.");
        assumed_["These jobs have a hook that was never seen to finish, and it ends soon"].insert(
            key);
    }

    void judge_rollout(const state::JobPtr& job, const JobFacts& facts) {
        const state::JobKey key = state::key_of(*job);
        const auto own = std::ranges::find(outcome_.jobs, key, &JobOutcome::job);
        const bool is_broken = has_tried_broken_version(record_.after, key);
        const bool has_failed = has_failed_deployment(record_, key);
        if (is_broken || has_failed)
            outcome_.rollbacks.push_back(
                rollback_of(record_, key, own == outcome_.jobs.end() ? nullptr : &*own));
        if (!outcome_.has_settled || (own != outcome_.jobs.end() && own->newly_missing() > 0))
            return;
        if (own != outcome_.jobs.end() && own->missing > 0) {
            const std::string text = "The job " + job_label(key) + " still lacks instances.";
            const bool stays_broken = is_broken && is_assumed_broken(*job);
            return stays_broken ? fail(text) : fail_unless_hook_may_end(facts, text);
        }
        if (is_broken) return;
        if (has_failed) {
            const auto obstacle = record_.obstacles.find(key);
            return fail_unless_hook_may_end(
                facts, "The rollout of " + job_label(key) + " fails" +
                           (obstacle == record_.obstacles.end() ? "" : ": " + obstacle->second) +
                           ".");
        }
        if (record_.instances.of(key).has_new &&
            what_if_.jobs.at(key).failure_mode == FailureMode::none)
            assumed_
                ["The new instances of these jobs start and pass their checks as the old ones do"]
                    .insert(key);
        for (const auto& one : record_.after.deployments_of(key)) {
            if (one->create_index() <= record_.before.applied_index()) continue;
            if (one->status() == "failed")
                return fail("The rollout of " + job_label(key) + " fails.");
            if (one->status() != "running") continue;
            if (what_if_.jobs.at(key).failure_mode == FailureMode::fails_checks)
                return fail("The rollout of " + job_label(key) + " fails its checks.");
            for (const schema::TaskGroup& group : job->task_groups()) {
                if (const std::string path{awaited_variable(group)}; !path.empty())
                    return fail("The rollout of " + job_label(key) + " waits for the variable " +
                                path + ", which does not exist.");
            }
            doubt("The rollout of " + job_label(key) + " does not end by itself.");
        }
    }

    void note_unknown_times(const schema::Job& job, const JobFacts& facts) {
        const state::JobKey key = state::key_of(job);
        const Instances::History& history = record_.instances.of(key);
        const bool starts = history.has_new || history.has_restarted;
        if (starts && !facts.has_started)
            assumed_["These jobs were never seen to start, and their starts take no time"].insert(
                key);
        if (starts && std::ranges::any_of(job.task_groups(), lacks_ready_time))
            assumed_["The checks of these jobs were never timed, and pass at once"].insert(key);
        if (!job.type().ends_with("batch")) return;
        const auto has_unknown_length = [](const schema::TaskGroup& group) {
            return std::ranges::any_of(group.tasks(), [](const schema::Task& task) {
                return !task.has_lifecycle() && !has_known_length(task);
            });
        };
        if (std::ranges::any_of(job.task_groups(), has_unknown_length) &&
            (record_.overdue.contains(key) ||
             (history.latest() > 0 && outcome_.newly_missing() > 0)))
            assumed_["The work of these jobs has never finished, so it keeps running"].insert(key);
    }

    const CaseRecord& record_;
    const WhatIf& what_if_;
    const WhatIfCase& changes_;
    WhatIfOutcome& outcome_;
    JobAssumptions assumed_;
};

}  // namespace

Quorum quorum_after(const WhatIf& what_if, const WhatIfCase& changes) {
    const auto& lost = changes.lost_servers;
    const auto remains = [&](const state::ServerPtr& one) {
        return !is_dead(what_if, *one) && !lost.contains(state::to_uuid(one->id()).text());
    };
    return {std::ssize(what_if.voters), std::ranges::count_if(what_if.voters, remains),
            what_if.live.leader ? lost.contains(*what_if.live.leader) : !lost.empty()};
}

void judge_case(const CaseRecord& record, WhatIfOutcome& outcome) {
    outcome.jobs = job_outcomes(record, outcome.keeps_quorum());
    CaseChecker{record, outcome}.run();
}

}  // namespace drover::sim
