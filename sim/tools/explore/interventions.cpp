#include "sim/tools/explore/interventions.hpp"

#include <algorithm>

#include "engine/schema/job.pb.h"
#include "engine/schema/json_value.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

struct InterventionForm {
    std::string_view step;
    Duration pause{};
    std::string_view next_step{};
};

// With the default settings, a node is down after 30 s at most. The times are on both sides of
// that.
constexpr InterventionForm node_forms[]{
    {"drain, for: 60s"},
    {"drain, deadline: 0, for: 60s"},
    {"undrain"},
    {"make-ineligible, for: 40s"},
    {"stop-allocations"},
    {"stop-allocations, force: true"},
    {"purge-node"},
    {"restart-tasks"},
    {"restart-tasks, all_tasks: true"},
    {"signal-tasks"},
    {"pause-tasks, for: 10s"},
    {"collect-allocations"},
    {"exit-tasks, code: 1"},
    {"exit-tasks, code: 0"},
    {"fail-checks, for: 20s"},
    {"kill, restart: 1s"},
    {"kill, restart: 45s"},
    {"crash-in-write, restart: 1s"},
    {"lose, for: 5s"},
    {"lose, for: 60s"},
    {"lose, for: 60s", 40s, "fence-node"},
    {"partition, for: 5s"},
    {"partition, for: 60s"},
    {"pause, for: 45s"},
    {"suspend, for: 45s"},
    {"jump-clock, by: 1h, for: 30s"},
    {"jump-clock, by: -1h, for: 30s"},
    {"fill-disk, for: 15s"},
    {"stall-disk, for: 15s"},
    {"disk-pressure, for: 15s"},
    {"restart-engine, for: 15s"},
    {"move"},
};

constexpr InterventionForm job_forms[]{
    {"register-job"},
    {"register-job, in_place: true"},
    {"register-job, broken: true", 30s, "register-job"},
    {"stop-job", 40s, "register-job"},
    {"stop-job, purge: true", 40s, "register-job"},
    {"restart-job"},
    {"cancel-restart"},
    {"change-templates"},
    {"set-quota, name: explored, memory: 1", 30s, "set-quota, name: explored, memory: 0"},
};

constexpr InterventionForm deployment_forms[]{
    {"promote"},
    {"fail-deployment", 40s, "register-job"},
    {"pause-deployment", 20s, "resume-deployment"},
    {"mark-healthy"},
    {"mark-unhealthy", 40s, "register-job"},
};

constexpr InterventionForm cluster_forms[]{
    {"collect-garbage"},
    {"heal"},
    {"allow-overlap", 30s, "disallow-overlap"},
    {"rebalance, goal: empty"},
    {"cancel-rebalance"},
    {"save-snapshot", 20s, "restore-snapshot"},
    {"hold-cluster", 30s, "release-cluster"},
    {"pause-evaluations, target: leader", 30s, "resume-evaluations, target: servers"},
    {"crash, target: leader, restart: 3s"},
    {"crash-after-append, target: leader, restart: 3s"},
    {"pause, target: leader, for: 15s"},
    {"partition, target: leader, for: 15s"},
    {"jump-clock, target: leader, by: 1h, for: 30s"},
    {"jump-clock, target: leader, by: -1h, for: 30s"},
};

void add_forms(std::vector<Intervention>& all, std::span<const InterventionForm> forms,
               const std::string& object) {
    for (const InterventionForm& form : forms) {
        all.push_back({{0s, std::string{form.step} + object}});
        if (!form.next_step.empty())
            all.back().push_back({form.pause, std::string{form.next_step} + object});
    }
}

void add_job_changes(std::vector<Intervention>& all, const WaitingState& state,
                     const JobLoad& load) {
    const schema::Job& job = *state.job;
    const std::string object = ", job: " + schema::print_json(schema::JsonValue{job.id()});
    const auto add = [&](const char* step, auto number) {
        all.push_back({{0s, step + std::to_string(number) + object}});
    };
    add_forms(all, job_forms, object);
    if (state.has_deployment) add_forms(all, deployment_forms, object);
    if (job.version() > 0) add("revert-job, version: ", job.version() - 1);
    if (load.on_every_node()) return;
    const std::int32_t count = job.task_groups(0).count();
    if (count > 0) add("scale-job, count: ", count - 1);
    if (load.may_wait) add("scale-job, count: ", count + 1);
}

}  // namespace

std::vector<Intervention> interventions_for(const WaitingState& state, const Scenario& scenario) {
    std::vector<Intervention> all;
    for (const std::uint32_t node : state.nodes)
        add_forms(all, node_forms, ", target: node(" + std::to_string(node + 1) + ")");
    add_job_changes(all, state, *std::ranges::find(scenario.jobs, state.job->id(), &JobLoad::id));
    add_forms(all, cluster_forms, "");
    const std::string job = schema::print_json(schema::JsonValue{state.job->id()});
    for (const std::string_view kind : state.remedies)
        all.push_back({{0s, "end-wait, kind: " + std::string{kind} + ", job: " + job}});
    return all;
}

}  // namespace drover::sim
