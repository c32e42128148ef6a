#include "sim/run/regions/request_effects.hpp"

#include <algorithm>

#include "engine/state/rules/global_rows.hpp"

namespace drover::sim {
namespace {

std::string missing_job_effect(const Wan& wan, const SimulatedRegion& home, const SharedJob& shared,
                               const RegionStep& step, const schema::Response& response) {
    const state::JobKey key{shared.load.namespace_, shared.load.id};
    const state::JobPtr own = home.latest.job(key);
    if (!own || !own->multiregion().has_rollout()) return {};
    const bool registers = step.verb == RegionVerb::run_job;
    if (registers && response.job_written().job_modify_index() == 0)
        return "has no index in its response";
    if (registers && own->job_modify_index() == response.index() &&
        own->version() != own->multiregion().rollout().version())
        return "has not got the version of its rollout";
    for (const schema::MultiregionRegion& listed : shared.multiregion.regions()) {
        const SimulatedRegion* const other = wan.find(listed.name());
        const state::JobPtr copy = other != nullptr ? other->latest.job(key) : nullptr;
        if (registers && (!copy || copy->stop())) return "does not run in " + listed.name();
        if (step.verb == RegionVerb::stop_job && step.global && copy && !copy->stop())
            return "still runs in " + listed.name();
    }
    return {};
}

// The response to a global write waits up to two seconds for the write to reach the asked region.
std::string missing_global_effect(const SimulatedRegion& home, const RegionStep& step,
                                  Instant now) {
    const state::StateView& view = home.latest;
    if (!state::region_row(view.tables())->has_source() ||
        now - Instant{step.at} >= std::chrono::seconds{2})
        return {};
    const bool has_policy = view.find<state::AclPolicies>(step.name) != nullptr;
    const bool is_missing =
        (step.verb == RegionVerb::put_namespace && !view.find<state::Namespaces>(step.name)) ||
        (step.verb == RegionVerb::put_pool && !view.find<state::NodePools>(step.name)) ||
        (step.verb == RegionVerb::put_policy && !has_policy) ||
        (step.verb == RegionVerb::delete_policy && has_policy);
    return is_missing ? "does not show in " + home.name() : "";
}

}  // namespace

std::string missing_effect(const RegionsScenario& scenario, const Wan& wan, const RegionStep& step,
                           const schema::Response& response) {
    const auto* const home = step.region.empty() ? &wan.regions[step.in] : wan.find(step.region);
    if (home == nullptr || state::region_row(home->latest.tables()) == nullptr) return {};
    if (step.verb < RegionVerb::run_job)
        return missing_global_effect(*home, step, wan.regions[step.in].world->now());
    const auto shared = std::ranges::find(scenario.jobs, step.name,
                                          [](const SharedJob& one) { return one.load.id; });
    return shared == scenario.jobs.end() ? ""
                                         : missing_job_effect(wan, *home, *shared, step, response);
}

}  // namespace drover::sim
