#include "sim/tools/real/real_world.hpp"

#include <filesystem>
#include <fstream>

#include "engine/base/duration.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/server/snapshots/snapshot.hpp"
#include "sim/scenario/scalars.hpp"

namespace drover::sim {
namespace {

using Json = schema::JsonValue;

Json server_addresses(std::size_t servers) {
    Json::Array addresses;
    for (std::uint32_t i = 0; i < servers; ++i) addresses.emplace_back(Site::address(i));
    return addresses;
}

}  // namespace

RealWorld::RealWorld(const Scenario& given, std::uint64_t seed, Background& threads,
                     std::string program, std::string log_dir)
    : World{given, seed, Trace{nullptr}, threads},
      site{std::move(program), std::move(log_dir), hardware.size()},
      applied_(servers.size()) {
    for (std::size_t node = 0; node < nodes.size(); ++node) {
        const std::string dir = Site::data_dir(endpoint_of_node(node)) + "/client";
        std::filesystem::create_directory(dir);
        std::ofstream{dir + "/client-id"} << nodes[node].id().text();
    }
}

Json RealWorld::server_block(std::uint32_t server) const {
    const Cluster& cluster = scenario.cluster;
    const Knobs& knobs = cluster.knobs;
    const std::int64_t expect =
        cluster.bootstrap_expect != 0 ? cluster.bootstrap_expect : cluster.servers;
    Json block =
        Json::Object{{"enabled", true},
                     {"bootstrap_expect", expect},
                     {"raft_protocol", std::int64_t{servers[server].raft_protocol()}},
                     {"supported_feature_level", std::int64_t{servers[server].supported_level()}},
                     {"num_schedulers", std::int64_t{knobs.schedulers.value_or(1)}}};
    if (servers.size() > 1) {
        block.set("server_join", Json::Object{{"retry_join", server_addresses(servers.size())},
                                              {"retry_interval", "1s"}});
    }
    if (const auto ttl = knobs.heartbeat_ttl) {
        block.set("min_heartbeat_ttl", duration_text(*ttl));
        block.set("heartbeat_grace", duration_text(*ttl));
        block.set("failover_heartbeat_ttl", duration_text(*ttl * 3));
    }
    if (knobs.snapshot_entries) block.set("raft_snapshot_threshold", *knobs.snapshot_entries);
    if (knobs.trailing_entries) block.set("raft_trailing_logs", *knobs.trailing_entries);
    return block;
}

Json RealWorld::client_block(std::uint32_t node) const {
    const schema::Node& own = nodes[node].fingerprinted();
    Json::Object meta;
    for (const auto& pair : own.meta()) meta.emplace_back(pair.key(), pair.value());
    return Json::Object{{"enabled", true},
                        {"servers", server_addresses(servers.size())},
                        {"network_interface", "eth0"},
                        {"node_pool", own.node_pool()},
                        {"node_class", own.node_class()},
                        {"meta", meta},
                        {"cpu_total_compute", own.node_resources().cpu().cpu_shares()},
                        {"memory_total_mb", own.node_resources().memory().memory_mb()},
                        {"disk_total_mb", own.node_resources().disk().disk_mb()},
                        {"disk_free_mb", own.node_resources().disk().disk_mb()},
                        {"options", Json::Object{{"driver.allowlist", "raw_exec"}}}};
}

void RealWorld::start_agent(Endpoint machine) {
    Json config = Json::Object{{"name", machine_name(machine)},
                               {"data_dir", Site::data_dir(machine)},
                               {"bind_addr", Site::address(machine)}};
    if (machine < servers.size()) {
        config.set("datacenter", servers[machine].info().datacenter());
        config.set("server", server_block(machine));
        applied_[machine].reset();
    } else {
        const std::uint32_t node = machine - endpoint_of_node(0);
        config.set("datacenter", nodes[node].datacenter());
        config.set("client", client_block(node));
        config.set("plugin",
                   *schema::parse_json(
                       R"({"raw_exec": {"config": {"enabled": true, "no_cgroups": true}}})"));
    }
    site.start(machine, machine_name(machine), config);
}

void RealWorld::observe() {
    if (const auto crashed = site.reap()) fail("halt", machine_name(*crashed) + " has crashed");
    roles_ = {{}, {}, &view_};
    for (std::uint32_t server = 0; server < servers.size(); ++server) {
        observe_server(server);
        if (site.runs(server) && applied_[server]) roles_.running.push_back(server);
    }
    tasks_.follow(marks);
}

void RealWorld::observe_server(std::uint32_t server) {
    const io::HttpResponse response = site.call(server, {"/v1/operator/raft/state", {}, "GET"});
    if (response.status != 200) return;
    const Json raft = schema::parse_json(response.body).value();
    const std::int64_t term = *raft.find("Term")->integer();
    const std::int64_t index = applied_[server].emplace(*raft.find("AppliedIndex")->integer());
    const std::string& digest = *raft.find("Digest")->text();
    if (digests_.try_emplace(index, digest).first->second != digest)
        fail("digest", "the servers' states differ at index " + std::to_string(index));
    if (*raft.find("Role")->text() == "leader") {
        const auto [known, is_new] = leaders_.try_emplace(term, server);
        if (is_new) marks.add("raft.leader.elected");
        if (known->second != server)
            fail("election-safety", "two servers lead in term " + std::to_string(term));
        if (term == leaders_.rbegin()->first) roles_.leader = server;
    }
    if (std::cmp_greater(index, view_.applied_index())) load_state(server);
}

void RealWorld::load_state(std::uint32_t server) {
    const auto response = site.call(server, {"/v1/operator/snapshot?stale=true", {}, "GET"});
    if (response.status != 200) return;
    const auto loaded = server::load_snapshot(response.body, {state::rehearsal_level});
    if (!loaded) return fail("recovery", loaded.error().message);
    view_ = loaded->state.view();
    conf_ = loaded->meta.conf;
    for (const auto& row : view_.allocations()) {
        if (row->desired_status == state::DesiredStatus::evict && evicted_.insert(row->id).second)
            marks.add("allocation.evicted");
    }
}

std::int64_t RealWorld::real_server_fact(std::string_view name, std::string_view number) const {
    const auto server = static_cast<std::uint32_t>(*parse_count(number) - 1);
    if (name == "server.up") return site.runs(server) && applied_[server];
    if (name == "server.applied") return site.runs(server) ? applied_[server].value_or(0) : 0;
    if (name != "server.votes" && name != "server.member") return World::fact(name, number);
    for (const auto& row : view_.servers()) {
        const raft::RaftId id{row->raft_id()};
        if (row->name() == servers[server].info().name())
            return name == "server.votes" ? conf_.votes(id) : conf_.contains(id);
    }
    return 0;
}

std::int64_t RealWorld::fact(std::string_view name, std::string_view argument) const {
    if (name == "mark" || name == "count" || name == "time") return World::fact(name, argument);
    if (name == "tasks.running") return tasks_.running(argument);
    if (name == "servers.up") return std::ssize(roles_.running);
    if (name.starts_with("server.")) return real_server_fact(name, argument);
    if (name == "nodes.up") {
        std::int64_t count = 0;
        for (std::size_t i = 0; i < nodes.size(); ++i) count += site.runs(endpoint_of_node(i));
        return count;
    }
    if (!name.starts_with("leader")) return state_fact(view_, name, argument);
    if (!roles_.leader) return 0;
    if (name == "leader.term") return leaders_.rbegin()->first;
    return name == "leader" ? *roles_.leader + 1 : applied_[*roles_.leader].value_or(0);
}

std::string RealWorld::lagging_machine() const {
    if (!roles_.leader || view_.feature_level() == 0) return "there is no leader";
    for (std::uint32_t server = 0; server < servers.size(); ++server) {
        if (!site.runs(server)) return machine_name(server) + " does not run";
        if (applied_[server] != applied_[*roles_.leader]) return machine_name(server) + " lags";
    }
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        const state::NodePtr row = view_.node(nodes[i].id());
        if (!site.is_lost(endpoint_of_node(i)) && (!row || row->status() != "ready"))
            return nodes[i].name() + " is not ready";
    }
    return {};
}

}  // namespace drover::sim
