#include "sim/run/cluster_run.hpp"

#include <bit>
#include <set>

#include "engine/base/strings.hpp"
#include "sim/checks/placement/summaries.hpp"
#include "sim/run/assembly.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/script/faults/faults.hpp"
#include "sim/script/faults/lasting_partition.hpp"
#include "sim/script/faults/swarm.hpp"
#include "sim/script/workloads/rollouts.hpp"
#include "sim/script/workloads/workload.hpp"

namespace drover::sim {
namespace {

// A look reads whole tables, so a large imported state gets fewer of them.
Duration look_interval_of(const Scenario& scenario) {
    const auto& state = scenario.cluster.state;
    const auto rows = state ? std::ssize(state->view.tables().of<state::Allocations>()) : 0;
    return std::chrono::milliseconds{100 + rows / 20};
}

// These omissions hold for a whole run.
void count_omissions(World& world) {
    const Scenario& scenario = world.scenario;
    const Checks& checks = scenario.checks;
    world.omits("raft-off", !checks.raft);
    world.omits("digest-off", !checks.digest);
    world.omits("durable-off", !checks.durable);
    world.omits("names-off", !checks.double_placement);
    world.omits("capacity-off", !checks.capacity);
    world.omits("constraints-off", !checks.constraints);
    world.omits("orphans-off", !checks.orphans);
    world.omits("unlimited-faults", scenario.swarm.unlimited);
    world.omits("old-summaries", !has_exact_summaries(scenario));
    world.omits("old-trackers", !scenario.cluster.release.empty());
    if (!clients_of(scenario.clients, "tenant").empty())
        world.omits("tenants-in-regions", scenario.is_region);
    for (const NodeProcess& node : world.nodes) {
        std::set<Uuid> adopted;
        for (const RunningTask& task : node.tasks.running()) adopted.insert(task.key.allocation);
        world.omit("imported-tasks", {0, adopted.size()});
    }
}

}  // namespace

ClusterRun::ClusterRun(const Scenario& scenario, std::uint64_t seed, Trace trace,
                       Background& background, const std::function<void(Parts&)>& add_parts)
    : world{make_world(scenario, seed, trace, background, add_parts)},
      facts{world},
      assertions{scenario.checks},
      look_interval{look_interval_of(scenario)} {
    count_omissions(world);
}

ClusterRun::ClusterRun(const ClusterRun& other)
    : world{other.world},
      facts{world},
      assertions{other.assertions},
      look_interval{other.look_interval},
      next_look_{other.next_look_} {}

void ClusterRun::poll() {
    if (world.next_event_at() < next_look_) return;
    world.notify(&Observer::poll);
    next_look_ = world.next_event_at() + look_interval;
}

// A step whose condition has come true is an event of its own.
void ClusterRun::advance() {
    world.advance();
    look();
    while (world.part<Faults>().look(world, facts)) look();
}

void ClusterRun::heal() {
    world.part<SwarmFaults>().stop(world);
    world.part<Workload>().stop();
    if (world.scenario.phases.core_is_quorum) freeze_all_but_a_quorum();
    world.part<Faults>().heal(world);
    assertions.heal(world);
}

void ClusterRun::freeze_all_but_a_quorum() {
    Prng prng = world.stream("core");
    std::set<std::uint32_t> others;
    const std::size_t minority = (world.servers.size() - 1) / 2;
    while (others.size() < minority)
        others.insert(static_cast<std::uint32_t>(prng.below(world.servers.size())));
    // The healing that follows must not remove the cut.
    if (world.scenario.phases.cuts_off_others)
        return world.after({}, [others](World& later) { cut_off_minority(later, others); });
    for (const std::uint32_t server : others) world.freeze(server);
}

void ClusterRun::finish() {
    world.notify(&Observer::finish);
    if (world.failure()) return;
    look();  // checkers leave marks too
    std::string unfinished = world.part<Faults>().unfinished_steps(world);
    if (!unfinished.empty()) world.fail("timeline", std::move(unfinished));
    for (Endpoint machine = 0; machine < world.hardware.size(); ++machine) {
        if (world.hardware[machine].planned_crash)
            world.fail("timeline", world.machine_name(machine) + " misses its crash point");
    }
}

void ClusterRun::add_to(RunReport& report) {
    const auto& failure = world.failure();
    if (failure && report.check.empty()) {
        const std::string region{world.trace.region()};
        report.verdict = failure->verdict;
        report.check = failure->check;
        report.message = (region.empty() ? "" : "in " + region + ": ") + failure->message;
        // A step that the servers have refused is done, and often explains a false condition.
        if (is_one_of(failure->check, {"always", "eventually", "converge"}))
            report.message += world.part<Rollouts>().refusals_text();
        report.failed_at = failure->at.time_since_epoch();
        report.drawn.clear();
    }
    report.refusals += world.part<Rollouts>().refusals_text();
    if (report.drawn.empty()) report.drawn = world.part<SwarmFaults>().describe();
    report.hash = std::rotl(report.hash, 1) ^ world.trace.hash();
    report.events += world.trace.count();
    report.simulated = std::max(report.simulated, world.now().time_since_epoch());
    const Network::Counts& counts = world.network.counts();
    report.marks.add_all(world.marks);
    report.marks.add("network.lost", counts.lost);
    report.marks.add("network.duplicated", counts.duplicated);
    report.marks.add("network.reordered", counts.reordered);
    report.marks.add("network.slowed", counts.slowed);
    report.marks.add("network.dropped_by_cut", counts.cut);
    report.coverage.add(world.coverage);
    report.sometimes.insert(report.sometimes.end(), assertions.sometimes().begin(),
                            assertions.sometimes().end());
}

}  // namespace drover::sim
