#include "sim/world/world.hpp"

#include <algorithm>
#include <charconv>

#include "engine/base/release.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/catalog.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/scaling.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/schema/value.pb.h"
#include "engine/state/features.hpp"
#include "engine/state/rules/catalog.hpp"
#include "engine/state/rules/children.hpp"
#include "engine/state/rules/names.hpp"
#include "engine/state/rules/serving.hpp"
#include "engine/state/view.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/world/machines.hpp"

namespace drover::sim {
namespace {

std::optional<std::uint64_t> number_of(std::string_view text) {
    std::uint64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
    return number;
}

// Evaluations that wait until there is room for what they could not place.
std::int64_t count_blocked(const state::StateView& view, const state::JobKey& job) {
    std::int64_t count = 0;
    for (const auto& evaluation : view.evaluations_of(job)) {
        if (evaluation->status() == "blocked") ++count;
    }
    return count;
}

bool was_unknown(const state::AllocationRow& row) {
    const auto states = row.body.alloc_states();
    return std::any_of(states.begin(), states.end(),
                       [](const auto& one) { return one.value() == "unknown"; });
}

// Those run that were cut off once.
std::int64_t count_returned(const state::StateView& view, const state::JobKey& job) {
    std::int64_t count = 0;
    for (const auto& row : view.allocations_of(job)) {
        const bool runs = !row->terminal() && row->client_status == state::ClientStatus::running;
        if (runs && was_unknown(*row)) ++count;
    }
    return count;
}

// The servers take a while to miss a node. `world` is null if its machines are not simulated.
std::int64_t count_serving(const World* world, const state::StateView& view,
                           const state::JobKey& job) {
    std::int64_t count = 0;
    for (const auto& row : view.allocations_of(job)) {
        if (!state::serves(view.tables(), *row) || !view.node(row->node_id)) continue;
        if (!world || world->node_with_id(row->node_id).tasks.runs_any_of(row->id)) ++count;
    }
    return count;
}

std::int64_t count_allocations(const state::StateView& view, const state::JobKey& job,
                               std::string_view status) {
    std::int64_t count = 0;
    for (const auto& row : view.allocations_of(job)) {
        const bool counts =
            status == "running" || status == "pending" ? !row->server_terminal() : true;
        if (status == "total" || (counts && row->body.client_status() == status)) ++count;
    }
    return count;
}

// Running, and of the job's newest version or of an older one.
std::int64_t count_by_version(const state::StateView& view, const state::JobKey& key,
                              bool current) {
    const auto newest = view.job(key);
    std::int64_t count = 0;
    for (const auto& row : view.allocations_of(key)) {
        const bool runs =
            !row->server_terminal() && row->client_status == state::ClientStatus::running;
        const bool is_newest = newest && row->body.job_version() == newest->version();
        if (runs && is_newest == current) ++count;
    }
    return count;
}

std::int64_t count_scaling_events(const state::StateView& view, const state::JobKey& job) {
    const auto noted = view.scaling_events(job);
    std::int64_t count = 0;
    if (noted) {
        for (const auto& group : noted->groups()) count += group.events_size();
    }
    return count;
}

// Of a job as it stands: its version, the revision of the load that it is, how many stable versions
// are kept.
std::int64_t job_fact(const state::StateView& view, std::string_view name,
                      const state::JobKey& key) {
    const auto newest = view.job(key);
    if (!newest) return 0;
    if (name == "job.version") return static_cast<std::int64_t>(newest->version());
    if (name == "job.scaling_events") return count_scaling_events(view, key);
    if (name != "job.stable") return static_cast<std::int64_t>(revision_of(*newest));
    std::int64_t stable = 0;
    for (const auto& one : view.job_versions(key)) stable += one->stable() ? 1 : 0;
    return stable;
}

// Jobs that were made from it, of any status or of one.
std::int64_t count_children(const state::StateView& view, std::string_view name,
                            const state::JobKey& job) {
    constexpr std::string_view prefix = "job.children";
    const auto children = state::children_of(view.tables(), job);
    if (name == prefix) return static_cast<std::int64_t>(children.size());
    const std::string_view status = name.substr(prefix.size() + 1);
    return std::count_if(children.begin(), children.end(),
                         [&](const state::JobPtr& child) { return child->status() == status; });
}

// Computes service.instances, service.passing or service.stale.
std::int64_t service_fact(const World& world, const state::StateView& view, std::string_view name,
                          const state::JobKey& job) {
    std::int64_t count = 0;
    for (const auto& instance : state::instances_of(view.tables(), job)) {
        const bool passes = instance->health() == schema::ServiceRegistration::PASSING;
        if (name != "service.instances" && !passes) continue;
        if (name == "service.stale") {
            const NodeProcess& node = world.node_with_id(state::to_uuid(instance->node_id()));
            if (node.checks.passes(world, state::to_uuid(instance->alloc_id()))) continue;
        }
        ++count;
    }
    return count;
}

}  // namespace

std::string first_address(std::uint32_t server) {
    return "10.0.0." + std::to_string(server + 1) + ":4647";
}

World::World(const Scenario& told, std::uint64_t seed, Trace written, Background& threads,
             Parts parts)
    : scenario{told},
      background{threads},
      trace{written},
      network{Prng{seed}, told.world.servers, told.world.clients, told.cluster.servers},
      filters{Prng{seed}.stream("filters"), told.world.wire},
      external{Prng{seed}.stream("external")},
      parts_{std::move(parts)},
      root_{seed} {
    network.set_far(told.world.far);
    Prng identities = root_.stream("identities", imported_index());
    std::vector<server::ServerInfoPtr> infos;
    for (std::uint32_t i = 0; i < told.cluster.servers; ++i)
        infos.push_back(make_server(told, identities, i));
    for (std::uint32_t i = 0; i < infos.size(); ++i)
        servers.emplace_back(i, infos[i], infos, root_);
    for (auto& server : servers) {
        if (!told.cluster.release.empty()) server.configure_release(told.cluster.release);
    }
    for (const auto& nodes_told : told.cluster.nodes) {
        for (std::uint32_t i = 0; i < nodes_told.count; ++i) {
            const auto number = static_cast<std::uint32_t>(nodes.size());
            add_node(make_node(told, nodes_told, identities, number, i));
            nodes.back().configure_release(nodes_told.release);
        }
    }
    hardware.resize(servers.size() + nodes.size());
    if (told.cluster.state) import_machines(*told.cluster.state);
}

NodeProcess& World::add_node(std::shared_ptr<const schema::Node> node) {
    node_numbers_.emplace(state::to_uuid(node->id()), nodes.size());
    hardware.resize(servers.size() + nodes.size() + 1);
    return nodes.emplace_back(static_cast<std::uint32_t>(nodes.size()), std::move(node), root_);
}

void World::import_machines(const ImportedState& state) {
    began_at_ = state.time;
    for (ServerProcess& server : servers) server.disk().save_snapshot(state.snapshot);
    NodeProcess::ImportedJobs jobs;
    for (std::size_t i = 0; i < state.nodes.size(); ++i) nodes[i].import_allocations(*this, jobs);
}

std::uint64_t World::imported_index() const {
    return scenario.cluster.state ? scenario.cluster.state->view.applied_index() : 0;
}

void World::boot() {
    // Machines do not boot in the same nanosecond.
    const auto stagger = [this](std::string_view what, std::uint64_t number) {
        Prng prng = stream("boot", number).stream(what);
        return prng.between(Duration{}, Duration{std::chrono::milliseconds{100}});
    };
    for (std::uint32_t i = 0; i < servers.size(); ++i)
        after(stagger("servers", i), [i](World& later) { later.servers[i].start(later); });
    for (std::uint32_t i = 0; i < nodes.size(); ++i) {
        if (nodes[i].lost()) continue;  // it is down in the imported state
        after(stagger("nodes", i), [i](World& later) { later.nodes[i].start(later); });
    }
}

std::optional<PlannedCrash> World::pass_crash_point(Endpoint machine, std::size_t unsynced_writes) {
    Hardware& own = hardware[machine];
    ++own.crash_points;
    notify(&Observer::crash_point_passed, machine, unsynced_writes);
    if (!own.planned_crash || own.planned_crash->point != own.crash_points) return std::nullopt;
    return std::exchange(own.planned_crash, std::nullopt);
}

std::string World::machine_name(Endpoint machine) const {
    if (machine < servers.size()) return "server-" + std::to_string(machine + 1);
    return nodes[machine - servers.size()].name();
}

state::JobKey World::key_of(std::string_view job) const {
    const auto is_meant = [&](const JobLoad& load) {
        return job.starts_with(load.id) &&
               (job.size() == load.id.size() || job[load.id.size()] == '/');
    };
    const auto load = std::ranges::find_if(scenario.jobs, is_meant);
    return {load == scenario.jobs.end() ? "default" : load->namespace_, std::string{job}};
}

ServerProcess* World::listener(std::string_view address) {
    const auto there = std::ranges::find_if(servers, [&](const ServerProcess& server) {
        return server.runs() && server.address() == address;
    });
    return there == servers.end() ? nullptr : &*there;
}

const NodeProcess& World::node_with_id(const Uuid& id) const {
    const auto node = node_numbers_.find(id);
    ENSURE(node != node_numbers_.end());
    return nodes[node->second];
}

void World::freeze(std::uint32_t server) {
    servers[server].crash(*this, Persist::any);
    frozen_.insert(server);
}

const ServerProcess* World::leader() const {
    const ServerProcess* found = nullptr;
    for (const auto& server : servers) {
        if (!server.runs() || !server.leads()) continue;
        if (found == nullptr || server.term() > found->term()) found = &server;
    }
    return found;
}

const ServerProcess* World::most_advanced() const {
    const ServerProcess* found = nullptr;
    for (const auto& server : servers) {
        if (!server.runs()) continue;
        if (found == nullptr || server.view().applied_index() > found->view().applied_index()) {
            found = &server;
        }
    }
    return found;
}

bool World::excuses(std::string_view name, Instant since) {
    const Excuse& excuse = excuse_named(name);
    if (now_ - since > excuse.bound) return false;
    coverage.checks.count(excuse);
    return true;
}

void World::fail(CheckName judge, std::string message) {
    if (failure_) return;
    trace.event(now_, "failure", 0, fingerprint(judge.form().name), 0, message);
    failure_ = Failure{judge.form().verdict, judge.text(), std::move(message), now_};
}

// The network keeps its own counts; they become marks only in the report.
std::uint64_t World::times_seen(std::string_view mark) const {
    const Network::Counts& counts = network.counts();
    if (mark == "network.lost") return counts.lost;
    if (mark == "network.duplicated") return counts.duplicated;
    if (mark == "network.reordered") return counts.reordered;
    if (mark == "network.slowed") return counts.slowed;
    if (mark == "network.dropped_by_cut") return counts.cut;
    return marks.count(mark);
}

std::int64_t World::fact(std::string_view name, std::string_view argument) const {
    if (name == "time") return now_.time_since_epoch().count();
    if (name == "mark") return times_seen(argument) > 0 ? 1 : 0;
    if (name == "count") return static_cast<std::int64_t>(times_seen(argument));
    if (name.starts_with("region.")) return region_facts ? region_facts->fact(name, argument) : 0;
    if (name == "servers.up") {
        return std::count_if(servers.begin(), servers.end(),
                             [](const auto& one) { return one.runs(); });
    }
    if (name == "nodes.up") return census.agents();
    if (name.ends_with(".of_release")) {
        const std::string_view release =
            argument == "HEAD" || argument == own_release ? std::string_view{} : argument;
        if (name == "nodes.of_release") return census.agents_of(release);
        return std::count_if(servers.begin(), servers.end(), [&](const auto& one) {
            return one.runs() && one.release() == release;
        });
    }
    if (name.starts_with("leader")) return leader_fact(name);
    if (name.starts_with("server.")) return server_fact(name, argument);
    if (name == "tasks.running") return census.tasks_of(argument);
    const ServerProcess* const server = most_advanced();
    if (server == nullptr) return 0;
    if (name == "alloc.healthy") return count_serving(this, server->view(), key_of(argument));
    return state_fact(server->view(), name, argument);
}

std::int64_t World::leader_fact(std::string_view name) const {
    const ServerProcess* const found = leader();
    if (found == nullptr) return 0;
    if (name == "leader.term") return static_cast<std::int64_t>(found->term().value());
    if (name == "leader.applied") return static_cast<std::int64_t>(found->view().applied_index());
    return found->number() + 1;
}

std::int64_t World::server_fact(std::string_view name, std::string_view argument) const {
    const auto number = number_of(argument);
    if (!number || *number == 0 || *number > servers.size()) return 0;
    const ServerProcess& server = servers[*number - 1];
    if (name == "server.raft_protocol") return server.raft_protocol();
    if (name == "server.votes" || name == "server.member") {
        const ServerProcess* const leading = leader();
        if (leading == nullptr) return 0;
        const auto& conf = leading->conf();
        return (name == "server.votes" ? conf.votes(server.raft_id())
                                       : conf.contains(server.raft_id()))
                   ? 1
                   : 0;
    }
    if (name == "server.level") return server.supported_level();
    if (!server.runs()) return 0;
    if (name == "server.removed") return server.knows_it_is_removed() ? 1 : 0;
    if (name == "server.applied") return static_cast<std::int64_t>(server.view().applied_index());
    return 1;
}

std::int64_t World::node_fact(const state::StateView& view, std::string_view name,
                              std::string_view argument) const {
    const auto number = number_of(argument);
    if (!number || *number == 0 || *number > nodes.size()) return 0;
    const Uuid& id = nodes[*number - 1].id();
    if (name == "node.drained") {
        const auto node = view.node(id);
        return node && !node->has_drain_strategy() && node->last_drain().status() == "complete";
    }
    std::int64_t live = 0;
    for (const auto& row : view.allocations_on(id)) live += row->client_terminal() ? 0 : 1;
    return live;
}

std::int64_t World::deployment_fact(const state::StateView& view, std::string_view name,
                                    std::string_view argument) const {
    const state::JobKey key = key_of(argument);
    name.remove_prefix(std::string_view{"deployment."}.size());
    std::int64_t of_status = 0;
    for (const auto& one : view.deployments_of(key)) of_status += one->status() == name ? 1 : 0;
    const auto latest = view.latest_deployment(key);
    if (!latest) return 0;
    std::int64_t placed = 0, healthy = 0, unhealthy = 0, canaries = 0, unpromoted = 0;
    for (const auto& group : latest->task_groups()) {
        placed += group.placed_allocs();
        healthy += group.healthy_allocs();
        unhealthy += group.unhealthy_allocs();
        canaries += group.placed_canaries_size();
        unpromoted += group.desired_canaries() > 0 && !group.promoted() ? 1 : 0;
    }
    if (name == "placed") return placed;
    if (name == "healthy") return healthy;
    if (name == "unhealthy") return unhealthy;
    if (name == "canaries") return canaries;
    if (name == "unpromoted") return unpromoted;
    if (name == "unsettled") return placed - healthy - unhealthy;
    return of_status;
}

std::int64_t World::state_fact(const state::StateView& view, std::string_view name,
                               std::string_view argument) const {
    if (name == "cluster.level") return view.feature_level();
    if (name == "cluster.rehearsals") return static_cast<std::int64_t>(view.rehearsals());
    if (name == "pool.exists") {
        return state::find_node_pool(view.tables(), std::string{argument}) ? 1 : 0;
    }
    if (name == "namespace.exists") {
        return state::find_namespace(view.tables(), std::string{argument}) ? 1 : 0;
    }
    const state::JobKey key = key_of(argument);
    if (name == "job.exists") return view.job(key) ? 1 : 0;
    if (name == "job.evaluations") {
        std::int64_t count = 0;
        for ([[maybe_unused]] const auto& row : view.evaluations_of(key)) ++count;
        return count;
    }
    if (name.starts_with("service.")) return service_fact(*this, view, name, key);
    if (name == "job.blocked") return count_blocked(view, key);
    if (name.starts_with("deployment.")) return deployment_fact(view, name, argument);
    if (name.starts_with("job.children")) return count_children(view, name, key);
    if (name.starts_with("job.")) return job_fact(view, name, key);
    if (name == "alloc.current" || name == "alloc.outdated") {
        return count_by_version(view, key, name == "alloc.current");
    }
    if (name == "alloc.healthy") return count_serving(nullptr, view, key);
    if (name == "alloc.returned") return count_returned(view, key);
    if (name.starts_with("node.")) return node_fact(view, name, argument);
    if (name == "nodes.draining") {
        std::int64_t draining = 0;
        for (const auto& node : view.nodes()) draining += node->has_drain_strategy() ? 1 : 0;
        return draining;
    }
    if (name == "state.rows") {
        const state::Tables& tables = view.tables();
        return static_cast<std::int64_t>(
            tables.of<state::Jobs>().size() + tables.of<state::Evaluations>().size() +
            tables.of<state::Allocations>().size() + tables.of<state::Deployments>().size());
    }
    if (name == "nodes.ready") {
        std::int64_t ready = 0;
        for (const auto& node : view.nodes()) ready += node->status() == "ready" ? 1 : 0;
        return ready;
    }
    return count_allocations(view, key, name.substr(std::string_view{"alloc."}.size()));
}

}  // namespace drover::sim
