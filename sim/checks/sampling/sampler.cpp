#include "sim/checks/sampling/sampler.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/scenario/reader/step_keys.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

struct ModelCredit {
    std::uint64_t at_start{}, per_event{};
};
constexpr ModelCredit touched_credit{100'000'000, 200}, usual_credit{5'000'000, 20};
constexpr ModelCredit bulk_credit{0, 8};  // a `large` scenario is there to be fast

// In a `large` scenario, the smallest jobs count as touched up to so many instances in all.
constexpr std::uint64_t touched_instances_max = 2000;

// Returns the number of instances from which on a job of the load is a bulk load.
std::uint64_t bulk_size(const Scenario& scenario) {
    std::map<std::uint64_t, std::uint64_t> totals;  // by the size of a job
    for (const JobLoad& load : scenario.jobs) {
        const std::uint64_t size = std::uint64_t{load.count} * load.groups;
        if (scenario.large && !load.is_imported) totals[size] += size;
    }
    for (std::uint64_t sum = 0; const auto& [size, total] : totals) {
        if ((sum += total) > touched_instances_max) return size;
    }
    return UINT64_MAX;
}

// The ID of a launch or a dispatch begins with that of its parent.
std::string_view family_of(std::string_view id) {
    return id.substr(0, std::min(id.find("/periodic-"), id.find("/dispatch-")));
}

}  // namespace

bool is_small(const World& world) {
    constexpr std::size_t nodes_max = 32, rows_max = 400;
    if (world.nodes.size() > nodes_max) return false;
    const ServerProcess* const server = world.most_advanced();
    return server == nullptr || server->view().tables().of<state::Allocations>().size() +
                                        server->view().tables().of<state::Jobs>().size() <=
                                    rows_max;
}

Sampler::Sampler(const Scenario& scenario, const Prng& root)
    : prng_{root.stream("model samples")},
      touches_anything_{!scenario.timeline.empty() || !scenario.clients.empty() ||
                        scenario.swarm.enabled} {
    if (const auto& imported = scenario.cluster.state) {
        for (const state::JobPtr& job : imported->view.jobs())
            untouched_jobs_.emplace(family_of(job->id()));
        nodes_index_ = imported->view.applied_index();
    }
    const std::uint64_t bulk = bulk_size(scenario);
    for (const JobLoad& load : scenario.jobs) {
        if (load.is_imported) continue;
        if (std::uint64_t{load.count} * load.groups >= bulk) {
            untouched_jobs_.insert(load.id);
        } else {
            untouched_jobs_.erase(load.id);
            touches_anything_ = true;
        }
    }
    for (const Step& step : scenario.timeline) {
        untouched_jobs_.erase(std::string{family_of(step[job_key])});
        for (const Selector& target : step.targets) untouched_jobs_.erase(target.job);
    }
}

bool Sampler::touches_job(std::string_view id) const {
    return !untouched_jobs_.contains(family_of(id));
}

void Sampler::touch_node(const state::StateView& view, const Uuid& node) {
    touched_nodes_.insert(node);
    if (untouched_jobs_.empty()) return;
    for (const state::AllocationPtr& row : view.allocations_on(node)) {
        if (!row->client_terminal()) untouched_jobs_.erase(std::string{family_of(row->job->id())});
    }
}

void Sampler::server_stepped(World& world, const ServerProcess& server,
                             const std::vector<server::Effect>&) {
    const std::uint64_t index = server.view().table_index(state::Table::nodes);
    if (index <= nodes_index_ || !touches_anything_ || !world.scenario.checks.model) return;
    // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): the copy freezes the tables.
    const state::StateView view = server.view();
    const std::uint64_t since = std::exchange(nodes_index_, index);
    state::FactsByNode::visit_changes(
        nodes_, view.node_facts(),
        [&](const Uuid& id, const state::NodeFacts*, const state::NodeFacts* now) {
            if (now != nullptr && now->node->modify_index() <= since) return;
            if (now == nullptr || is_unreachable(*now->node) || now->node->has_drain_strategy())
                touch_node(view, id);
        });
    nodes_ = view.node_facts();
}

void Sampler::servers_replaced(World&) {
    nodes_ = {};
    nodes_index_ = 0;
}

void Sampler::step_performed(World& world, const Step&, std::optional<std::uint32_t> machine) {
    const ServerProcess* const server = world.most_advanced();
    if (server != nullptr && machine && *machine >= world.servers.size())
        touch_node(server->view(), world.nodes[*machine - world.servers.size()].id());
}

void Sampler::machine_changed(World& world, std::uint32_t machine) {
    if (machine < world.servers.size()) return;
    const NodeProcess& node = world.nodes[machine - world.servers.size()];
    const bool has_only_booted = node.agent_incarnation() == 1 && node.resumes_at() <= world.now();
    if (const ServerProcess* const server = has_only_booted ? nullptr : world.most_advanced())
        touch_node(server->view(), node.id());
}

bool Sampler::admits(World& world, std::string_view kind, bool is_touched) {
    if (!world.scenario.checks.model) return false;
    const ModelCredit& credit = is_touched             ? touched_credit
                                : world.scenario.large ? bulk_credit
                                                       : usual_credit;
    const std::uint64_t earned = credit.at_start + credit.per_event * world.trace.count();
    return !world.omits(kind, !is_small(world) && spent_[{kind, is_touched}] > earned);
}

// The random factor makes the next admitted case depend on the seed, and not on a rhythm of the
// run.
void Sampler::charge(const World& world, std::string_view kind, bool is_touched, std::size_t work) {
    if (!is_small(world)) spent_[{kind, is_touched}] += work / 2 + prng_.below(work + 1);
}

}  // namespace drover::sim
