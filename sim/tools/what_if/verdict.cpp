#include "sim/tools/what_if/verdict.hpp"

#include "engine/schema/job.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/views/causes/words.hpp"
#include "engine/views/diagnosis.hpp"
#include "sim/tools/what_if/lost_data.hpp"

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
        const auto gone = lost_services();
        for (const auto& [key, facts] : what_if_.jobs) {
            const state::JobPtr job = record_.after.job(key);
            if (!job) continue;
            judge_failure_mode(key, facts);
            if (changes_.changed_jobs.contains(key)) judge_rollout(job);
            if (!views::is_parent(*job) && job->status() != "dead")
                judge_dependencies(key, facts, gone);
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

    void judge_instances() {
        if (!outcome_.has_settled && outcome_.keeps_quorum())
            return doubt("The cluster is still busy after " + whole_seconds(outcome_.time) +
                         "; raise --horizon to see the end.");
        if (const auto jobs = std::ranges::count_if(outcome_.jobs, &JobOutcome::newly_missing))
            fail(views::counted(outcome_.newly_missing(), "instance") + " of " +
                 views::counted(jobs, "job") + " cannot run.");
    }

    void judge_outage(const JobOutcome& job) {
        const std::string subject = "The job " + job_label(job.job);
        if (job.was_down()) assume(down_sentence(job));
        if (job.is_down && outcome_.has_settled)
            return fail(subject + " has a group with no instance left.");
        if (job.outage == Duration{}) return;
        const std::string text = subject + " is down for " + whole_seconds(job.outage);
        const std::string limit = "--max-outage " + whole_seconds(what_if_.max_outage) + ".";
        if (job.outage > what_if_.max_outage) return fail(text + ", which exceeds " + limit);
        // Real machines are slower than simulated ones, and their timers have another phase.
        if (job.outage + job.outage / 5 + std::chrono::seconds{1} > what_if_.max_outage)
            doubt(text + ", which is close to " + limit);
    }

    void judge_failure_mode(const state::JobKey& key, const JobFacts& facts) {
        const bool starts = record_.instances.of(key).has_new;
        const std::string name = job_label(key);
        if (starts && facts.lacks_variable)
            doubt("A template of " + name +
                  " reads a variable that does not exist, so new instances may wait.");
        if (facts.failure_mode == FailureMode::none) return;
        if (facts.failure_mode == FailureMode::unclear) {
            if (record_.instances.of(key).has_changed || changes_.changed_jobs.contains(key))
                doubt("Instances of " + name + " fail or wait today, and new ones may do so too.");
            return;
        }
        const bool crashes = facts.failure_mode == FailureMode::crashes;
        assumed_[crashes ? "These jobs crash today, and keep crashing"
                         : "The checks of these jobs fail today, and keep failing"]
            .push_back(key);
        if (record_.overdue.contains(key))
            fail("The drain stalls, because " + name +
                 (crashes ? " crashes." : " fails its checks."));
    }

    void judge_rollout(const state::JobPtr& job) {
        const state::JobKey key = state::key_of(*job);
        const auto own = std::ranges::find(outcome_.jobs, key, &JobOutcome::job);
        if (!outcome_.has_settled || (own != outcome_.jobs.end() && own->newly_missing() > 0))
            return;
        if (own != outcome_.jobs.end() && own->missing > 0)
            return fail("The job " + job_label(key) + " still lacks instances.");
        if (record_.instances.of(key).has_new &&
            what_if_.jobs.at(key).failure_mode == FailureMode::none)
            assumed_["The new instances of these jobs start, and pass their checks"].push_back(key);
        for (const auto& one : record_.after.deployments_of(key)) {
            if (one->create_index() <= record_.before.applied_index()) continue;
            if (one->status() == "failed")
                return fail("The rollout of " + job_label(key) + " fails.");
            if (one->status() != "running") continue;
            if (what_if_.jobs.at(key).failure_mode == FailureMode::fails_checks)
                return fail("The rollout of " + job_label(key) + " fails its checks.");
            doubt("The rollout of " + job_label(key) + " does not end by itself.");
        }
    }

    // Returns the services that lose their last instance, and whether that lasts. A name counts in
    // all namespaces, as it does in Consul.
    [[nodiscard]] std::map<std::string, bool> lost_services() const {
        std::map<std::pair<std::string, std::string>, Instances::History> services;
        for (const auto& [key, facts] : what_if_.jobs) {
            const auto& serving = record_.instances.of(key).serving;
            for (const auto& [name, group] : facts.services) {
                if (!serving.contains(group)) continue;
                for (const auto& [time, change] : serving.at(group))
                    services[{key.namespace_, name}].serving[""][time] += change;
            }
        }
        std::map<std::string, bool> lost;
        for (const auto& [key, history] : services) {
            if (history.outage_of("", record_.ended) > Duration{})
                lost[key.second] |= history.has_ceased("");
        }
        return lost;
    }

    // The state does not show what a task does with an empty list of instances.
    void judge_dependencies(const state::JobKey& key, const JobFacts& facts,
                            const std::map<std::string, bool>& gone) {
        if (!gone.empty() && facts.reads.contains("*"))
            assumed_
                ["The templates of these jobs do not show which services they read, and need none "
                 "that is down"]
                    .push_back(key);
        for (const std::string& service : facts.reads) {
            if (!gone.contains(service) || facts.services.contains(service)) continue;
            JobOutcome& job = row_of(key);
            const std::string text =
                "reads the service " + service + ", which loses its last instance";
            if (job.missing == 0) job.reason = "may fail: it " + text;
            job.lost_dependencies.push_back(service);
            job.lowest = 0;
            if (gone.at(service)) job.running = job.running_range.first = 0;
            doubt("The job " + job_label(key) + " " + text + ".");
        }
    }

    JobOutcome& row_of(const state::JobKey& key) {
        const auto found = std::ranges::find(outcome_.jobs, key, &JobOutcome::job);
        if (found != outcome_.jobs.end()) return *found;
        const std::int64_t simulated = record_.instances.of(key).before;
        const std::int64_t count =
            std::min(simulated, what_if_.jobs.at(key).serving.value_or(simulated));
        return outcome_.jobs.emplace_back(JobOutcome{.job = key,
                                                     .before = count,
                                                     .lowest = count,
                                                     .running = count,
                                                     .running_range = {count, count}});
    }

    void note_unknown_times(const schema::Job& job, const JobFacts& facts) {
        const state::JobKey key = state::key_of(job);
        const Instances::History& history = record_.instances.of(key);
        if (history.has_new && !facts.has_started)
            assumed_["These jobs have never started, so their downloads take no time"].push_back(
                key);
        if (!job.type().ends_with("batch")) return;
        if (record_.overdue.contains(key))
            assumed_["The drain waits until its deadline for the work of these jobs"].push_back(
                key);
        if (!facts.has_completed && (record_.overdue.contains(key) ||
                                     (history.latest() > 0 && outcome_.newly_missing() > 0)))
            assumed_["The work of these jobs has never finished, so it keeps running"].push_back(
                key);
    }

    const CaseRecord& record_;
    const WhatIf& what_if_;
    const WhatIfCase& changes_;
    WhatIfOutcome& outcome_;
    std::map<std::string, std::vector<state::JobKey>> assumed_;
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
