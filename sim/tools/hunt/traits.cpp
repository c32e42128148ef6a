#include "sim/tools/hunt/traits.hpp"

#include <algorithm>
#include <cctype>

#include "engine/schema/job.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/state/features.hpp"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/model/access/refusals.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/scenario/verb.hpp"

namespace drover::sim {
namespace {

void add_trait(Traits& traits, std::string_view name, bool holds) {
    if (holds) traits.emplace(name);
}

bool has_verb(const Scenario& scenario, std::string_view name) {
    return std::ranges::any_of(scenario.timeline,
                               [&](const Step& step) { return step.verb->form.name == name; });
}

bool is_fixed(const Scenario& scenario) {
    return scenario.regions || has_verb(scenario, "replace-servers") ||
           has_verb(scenario, "resume-evaluations") || has_verb(scenario, "release-cluster");
}

DrawnCluster cluster_traits(const Scenario& scenario) {
    const Cluster& spec = scenario.cluster;
    DrawnCluster cluster;
    cluster.servers = spec.servers;
    for (const NodeClass& nodes : spec.nodes) cluster.nodes += nodes.count;
    cluster.level = spec.level != 0 ? spec.level : state::newest_level;
    if (spec.state) cluster.level = std::min(cluster.level, spec.state->view.feature_level());
    for (const state::FeatureLevel& one : state::feature_levels()) {
        if (scenario.releases().contains(std::string{one.release}))
            cluster.level = std::min(cluster.level, one.level);
    }
    const bool is_current = cluster.level == state::newest_level;
    Traits& traits = cluster.traits;
    for (const ClientLoad& client : scenario.clients) traits.insert(client.kind);
    add_trait(traits, "peers", spec.servers > 1);
    add_trait(traits, "level 2", cluster.level > state::oldest_level);
    add_trait(traits, "current", is_current);
    add_trait(traits, "acl", spec.knobs.acl.value_or(false));
    add_trait(traits, "slow plans", scenario.world.plan.high >= std::chrono::seconds{1});
    add_trait(traits, "spare server", has_verb(scenario, "remove-server"));
    add_trait(traits, "quotas", is_current && has_verb(scenario, "set-quota"));
    add_trait(traits, "restores", has_verb(scenario, "restore-snapshot"));
    add_trait(traits, "import", has_verb(scenario, "import-cluster"));
    return cluster;
}

void add_group_traits(Traits& traits, const schema::TaskGroup& group) {
    add_trait(traits, "canary", group.update().canary() > 0);
    add_trait(traits, "surge", group.update().max_surge() > 0 || group.migrate().max_surge() > 0);
    add_trait(traits, "migrating", group.ephemeral_disk().migrate());
    add_trait(traits, "disconnect", group.disconnect().lost_after() > 0);
    add_trait(traits, "stops alone", group.disconnect().stop_on_client_after() > 0);
    add_trait(traits, "pinned", group.migrate().has_rebalance() && !group.migrate().rebalance());
    add_trait(traits, "slow reschedule",
              Duration{group.reschedule_policy().delay()} >= std::chrono::minutes{1});
    add_trait(traits, "run limit", group.max_run_duration() > 0);
    for (const schema::Task& task : group.tasks()) {
        if (task.has_lifecycle()) traits.insert(task.lifecycle().hook());
    }
}

DrawnJob job_traits(const JobLoad& load, const Traits& of_cluster) {
    DrawnJob job{load.id, of_cluster, {}};
    Traits& traits = job.traits;
    traits.insert(load.type);
    add_trait(traits, "finite", load.type.ends_with("batch"));
    const bool is_single =
        std::ranges::any_of(load.spec->task_groups(), model::access::has_single_writer);
    add_trait(traits, "counted", !load.on_every_node() && !is_single);
    add_trait(traits, "periodic", !load.cron.empty());
    add_trait(traits, "parameterized", load.parameterized);
    add_trait(traits, "rolling", load.rolls);
    add_trait(traits, "vault", load.vault.has_value());
    if (load.service) traits.insert(load.service->is_in_consul ? "consul" : "catalog");
    for (const schema::TaskGroup& group : load.spec->task_groups()) add_group_traits(traits, group);
    return job;
}

// No volume is released without its plugin, and a pattern cannot quote an unusual ID.
bool may_be_named(const JobLoad& load) {
    const auto is_plain = [](unsigned char letter) {
        return letter < 128 &&
               (std::isalnum(letter) != 0 || letter == '-' || letter == '_' || letter == '.');
    };
    return std::ranges::all_of(load.id, is_plain) &&
           std::ranges::none_of(load.spec->task_groups(), [](const auto& group) {
               return std::ranges::any_of(group.tasks(), &schema::Task::has_csi_plugin_config);
           });
}

// Only a job from a file may wait for capacity. Launches that overlap and fail for ever outgrow any
// cluster unless a step stops their job last.
bool forbids_steps(const JobLoad& load) {
    return !load.spec || (!load.cron.empty() && !load.spec->periodic().prohibit_overlap() &&
                          is_meant_to_fail(*load.spec));
}

}  // namespace

ScenarioTraits traits_of(const Scenario& scenario) {
    ScenarioTraits traits{cluster_traits(scenario), {}, is_fixed(scenario)};
    if (traits.is_fixed || scenario.swarm.enabled || traits.cluster.nodes == 0 ||
        std::ranges::any_of(scenario.jobs, forbids_steps))
        return traits;
    for (const JobLoad& load : scenario.jobs) {
        if (may_be_named(load)) traits.jobs.push_back(job_traits(load, traits.cluster.traits));
    }
    return traits;
}

}  // namespace drover::sim
