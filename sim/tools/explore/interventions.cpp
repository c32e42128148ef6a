#include "sim/tools/explore/interventions.hpp"

#include <algorithm>

#include "engine/schema/job.pb.h"
#include "engine/schema/json_value.hpp"
#include "sim/scenario/verb.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

// `object` names the subject, as the key that ends each step.
void add_trials(std::vector<Intervention>& all, VerbTable verbs, Trial::Subject subject,
                const std::string& object) {
    std::vector<Trial> trials;
    for (const Verb* verb : verbs) trials.insert(trials.end(), verb->trials);
    std::ranges::stable_sort(trials, {}, &Trial::rank);
    for (const Trial& trial : trials) {
        if (trial.subject != subject) continue;
        all.push_back({{0s, trial.step + object}});
        if (trial.next_step != nullptr)
            all.back().push_back({trial.pause, trial.next_step + object});
    }
}

void add_job_changes(std::vector<Intervention>& all, VerbTable verbs, const WaitingState& state,
                     const JobLoad& load) {
    const schema::Job& job = *state.job;
    const std::string object = ", job: " + schema::print_json(schema::JsonValue{job.id()});
    const auto add = [&](const char* step, auto number) {
        all.push_back({{0s, step + std::to_string(number) + object}});
    };
    add_trials(all, verbs, Trial::job, object);
    if (state.has_deployment) add_trials(all, verbs, Trial::deployment, object);
    // These steps depend on the job's state, so no row of a verb can hold them.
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
        add_trials(all, scenario.verbs, Trial::node,
                   ", target: node(" + std::to_string(node + 1) + ")");
    add_job_changes(all, scenario.verbs, state,
                    *std::ranges::find(scenario.jobs, state.job->id(), &JobLoad::id));
    add_trials(all, scenario.verbs, Trial::cluster, "");
    const std::string job = schema::print_json(schema::JsonValue{state.job->id()});
    for (const std::string_view kind : state.remedies)
        all.push_back({{0s, "end-wait, kind: " + std::string{kind} + ", job: " + job}});
    return all;
}

}  // namespace drover::sim
