#include "sim/tools/upgrade_plan/plan.hpp"

#include "engine/base/release.hpp"
#include "engine/schema/server.pb.h"
#include "engine/state/features.hpp"
#include "engine/views/causes/words.hpp"
#include "sim/tools/upgrade_proof/schemas.hpp"
#include "sim/world/releases/releases.hpp"

namespace drover::sim {
namespace {

// The probes have the lowest priority and a pool of their own, so they displace nothing.
constexpr const char* own_cluster = R"(
format: sim/1
name: own-cluster
budget: {wall: 168h, events: 100000000000}
cluster:
  state: snapshot
  nodes: [{count: 2, pool: upgrade-probe, cpu: 64, mem: 256GiB}]
  knobs: {trailing_entries: 30}
load:
  - job: {id: upgrade-probe-web, pool: upgrade-probe, priority: 1, count: 2, at: 5s, every: 7s}
  - job: {id: upgrade-probe-api, pool: upgrade-probe, priority: 1, count: 2, at: 5s,
          service: {check: 1s}}
  - job: {id: upgrade-probe-work, pool: upgrade-probe, priority: 1, type: batch, at: 6s, every: 9s}
check: {imported_tasks: keep-running}
)";
// The new level changes rolling restarts, so both releases must agree on them until it is reached.
constexpr const char* probe_steps = R"(
- {id: accept-probes, at: 3s, do: accept-jobs}
- {id: probe, at: 12s, every: 4s, do: restart-job, job: upgrade-probe-api, optional: true}
)";

void add_steps(UpgradePlan& plan, const state::StateView& view) {
    const std::string release{own_release};
    plan.steps = {"Save a snapshot with `drover operator snapshot save`, and keep the " +
                  plan.from + " package."};
    std::set<std::string> servers;
    for (const auto& server : view.servers()) {
        if (state::newest_level_of(*server) < state::newest_level &&
            server->departure() == schema::STAYS)
            servers.insert(server->name());
    }
    for (const std::string& name : servers) {
        plan.steps.push_back("Install " + release + " on server " + name +
                             ", restart its agent, and wait until all servers are alive.");
    }
    if (const auto nodes = static_cast<std::int64_t>(view.node_count()); nodes > 0) {
        plan.steps.push_back("Install " + release + " on " + views::counted(nodes, "node") +
                             " in any order, and restart each agent.");
    }
    plan.steps.emplace_back("Run `drover operator upgrade finalize`.");
}

// The recommended path and the way back come first, because a large cluster has time for
// few paths. The built-in paths add ACLs, locks and templates.
Result<std::vector<ProofCase>> paths_for(const Backup& backup, const std::string& from) {
    // A deployment in progress would restart the readers of its services, whatever the upgrade
    // does.
    Scrubber without_templates{[](const state::JobPtr& /*original*/, schema::Job& copy) {
        for (schema::TaskGroup& group : *copy.mutable_task_groups())
            std::ranges::for_each(*group.mutable_tasks(), &schema::Task::clear_templates);
    }};
    auto own = proof_cases({from, "HEAD", own_cluster, "plan",
                            import_state(backup, std::move(without_templates)), probe_steps});
    auto built_in = proof_cases({from, "HEAD", {}, {}});
    if (!own || !built_in) return own ? built_in : own;
    const auto is_way_back = [](const ProofCase& one) {
        return one.name.starts_with("back after");
    };
    std::ranges::stable_partition(
        *own, [](const auto& one) { return one.name.starts_with("agents up and back"); });
    if (const auto last = std::find_if(own->rbegin(), own->rend(), is_way_back);
        last != own->rend())
        std::rotate(own->begin(), std::prev(last.base()), last.base());
    std::ranges::stable_partition(
        *own, [](const auto& one) { return one.name == "agents after servers"; });
    for (ProofCase& one : *own) {
        one.name = own_path_prefix + one.name;
        one.scenario.phases.converge = std::chrono::minutes{20};
        if (backup.view.node_count() < 100) one.scenario.cluster.knobs.snapshot_entries = 120;
    }
    for (ProofCase& one : *built_in) one.name = "built-in load: " + one.name;
    own->insert(own->end(), built_in->begin(), built_in->end());
    return own;
}

}  // namespace

Result<UpgradePlan> plan_upgrade(const Backup& backup, Duration limit, const RunPath& run_path) {
    using Verdict = UpgradePlan::Verdict;
    using Clock = std::chrono::steady_clock;
    const auto end = Clock::now() + limit;
    const std::uint32_t level = state::effective_level(backup.view.feature_level());
    UpgradePlan plan{std::string{state::find_feature_level(level)->release}};
    if (level == state::newest_level) return UpgradePlan{plan.from, Verdict::up_to_date};
    if (level + 1 < state::newest_level) {
        return fail(Errc::unsupported, "the cluster is at " + state::level_text(level) +
                                           ", and no release may be skipped; upgrade to " +
                                           state::level_text(level + 1) +
                                           " and finalize that first");
    }
    if (const auto engine = Releases::all().find(plan.from); !engine)
        return tl::unexpected{engine.error()};
    const auto schemas = compare_schemas({plan.from, "HEAD", {}, {}});
    if (!schemas) return tl::unexpected{schemas.error()};
    const auto paths = paths_for(backup, plan.from);
    if (!paths) return tl::unexpected{paths.error()};

    add_steps(plan, backup.view);
    if (backup.meta.conf.voters.size() < 3)
        plan.warnings.emplace_back(
            "With fewer than 3 servers, the API is down while one restarts.");
    plan.changes = changed_behaviour(backup.view);
    plan.jobs_with_templates = jobs_with_templates(backup.view);
    Duration own_path_time{};
    for (const ProofCase& path : *paths) {
        const auto began = Clock::now();
        const bool is_own = path.scenario.cluster.state != nullptr;
        if (began + (is_own ? own_path_time : Duration{}) >= end) {
            plan.paths.push_back({path.name, 0, Class::budget, {}, {}, {}, {}});
            continue;
        }
        plan.paths.push_back(run_path(path, end - began));
        if (is_own) own_path_time = Clock::now() - began;
    }
    if (plan.paths.at(0).verdict == Class::budget || plan.paths.at(1).verdict == Class::budget)
        plan.verdict = Verdict::incomplete;
    plan.paths.push_back(*schemas);
    for (const ProofRow& row : plan.paths) {
        if (row.verdict != Class::pass && row.verdict != Class::budget)
            plan.verdict = Verdict::unsafe;
    }
    return plan;
}

}  // namespace drover::sim
