#include "sim/scenario/reader/imported_cluster.hpp"

#include <filesystem>

#include "engine/base/quoted.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/json_value.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/views/causes/words.hpp"
#include "sim/scenario/reader/job_file.hpp"
#include "sim/scenario/reader/section.hpp"

namespace drover::sim {
namespace {

void add_imported_jobs(Scenario& scenario, const state::StateView& view) {
    std::set<std::string> ids;
    for (const state::JobPtr& job : view.jobs()) {
        if (!job->parent_id().empty()) continue;
        const bool is_shadowed = job->namespace_() != "default" && view.job({"default", job->id()});
        if (is_shadowed || !ids.insert(job->id()).second) {
            scenario.warnings.push_back(
                "job " + drover::quoted(job->id()) + " in namespace " + job->namespace_() +
                " runs, but steps and conditions with its id mean the job in another namespace");
            continue;
        }
        JobLoad& load = scenario.jobs.emplace_back(job_summary(*job));
        load.spec = job;
        load.is_imported = load.may_wait = true;
    }
    scenario.has_job_files = true;
}

}  // namespace

void start_from(Scenario& scenario, ImportedStatePtr state) {
    Cluster& cluster = scenario.cluster;
    cluster.datacenters.clear();
    for (const auto& server : state->view.servers())
        cluster.datacenters.push_back(server->datacenter());
    cluster.servers = static_cast<std::uint32_t>(cluster.datacenters.size());
    std::vector<NodeClass> nodes;
    for (const state::NodePtr& node : state->nodes) {
        NodeClass& one = nodes.emplace_back();
        one.pool = node->node_pool();
        one.datacenter = node->datacenter();
        one.release = cluster.release;
        one.imported = node;
        for (const auto& pair : node->meta()) one.meta[pair.key()] = pair.value();
    }
    cluster.nodes.insert(cluster.nodes.begin(), nodes.begin(), nodes.end());
    add_imported_jobs(scenario, state->view);
    cluster.state = std::move(state);
}

void read_imported_cluster(Section& cluster, Scenario& scenario, ImportedStatePtr loaded) {
    const auto name = cluster.text("state");
    if (!name) return;
    const std::string file = (std::filesystem::path{scenario.file}.parent_path() / *name).string();
    const auto state = loaded ? loaded : read_state_file(file);
    if (!state) cluster.refuse("state", file + ": " + state.error().message);
    const std::uint32_t written_count = scenario.cluster.servers;
    start_from(scenario, *state);
    if (!cluster.has("servers")) return;
    const YAML::Node servers = cluster.child("servers");
    if ((servers.IsScalar() || servers["count"]) && written_count != scenario.cluster.servers) {
        cluster.refuse("servers", "the state has " +
                                      views::counted(scenario.cluster.servers, "server") +
                                      "; remove the count");
    }
    for (const std::string key : {"datacenters", "bootstrap_expect"}) {
        if (servers.IsMap() && servers[key])
            cluster.refuse("servers", "the state defines the servers; remove " + key);
    }
}

std::string imported_scenario_text(const ImportedState& state, const std::string& name,
                                   const std::string& state_file) {
    std::string text = "format: sim/1\nname: " + schema::print_json(name) + "\n";
    if (state.nodes.size() >= 1000) text += "large: true\nbudget: {wall: 1h, events: 1000000000}\n";
    text += "\n";
    for (const auto& server : state.view.servers()) {
        text += escaped_for_terminal("# server(" + std::to_string(server->raft_id()) + ") is " +
                                     server->name() + " in " + server->datacenter()) +
                ".\n";
    }
    return text + "cluster:\n  state: " + schema::print_json(state_file) + R"(

# Nothing moves without a fault. For example:
# timeline:
#   - {at: 10s, do: crash, target: leader, restart: 20s}
#   - {at: 15s, do: lose, target: node(1)}

phases:
  - {name: chaos, for: 1m}
  - {name: liveness, converge: 20m}
)";
}

}  // namespace drover::sim
