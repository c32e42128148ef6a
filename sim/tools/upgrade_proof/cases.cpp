#include "sim/tools/upgrade_proof/cases.hpp"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <numeric>

#include "engine/state/features.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/scenario/reader/job_source.hpp"
#include "sim/scenario/reader/yaml_document.hpp"
#include "sim/world/releases/releases.hpp"

namespace drover::sim {
namespace {

// The plan for a new job is encoded differently from a plan that replaces allocations, so a new job
// is registered after each server's upgrade.
constexpr const char* default_cluster = R"(
cluster:
  servers: 3
  nodes: [{count: 4}]
  knobs: {snapshot_entries: 120, trailing_entries: 30}
load:
  - job: {id: web, count: 4, at: 1s, every: 7s, update: {max_parallel: 2}}
  - job: {id: work, type: batch, count: 2, at: 3s, every: 9s}
  - job: {id: new-1, count: 3, at: 11s}
  - job: {id: new-2, count: 3, at: 17s}
  - job: {id: new-3, count: 3, at: 23s}
  - job: {id: new-4, count: 3, at: 29s}
  - client: {kind: cas-register, count: 2, keys: 2}
)";
constexpr const char* system_job = "{job: {id: everywhere, type: system, at: 2s}}";

// Extra load for releases that have ACLs and the service catalog. An upgrade path proves nothing
// about these features unless it uses them.
constexpr const char* secured_cluster = R"yaml(
load:
  - job: {id: shop, count: 4, at: 2s, rolling: true, service: {check: 1s},
          update: {max_parallel: 2}}
  - client: {kind: token-holder, count: 2, rate: 4/s}
  - client: {kind: lock-holder, count: 2, rate: 2/s}
check:
  sometimes: ["mark(token.accepted)", "mark(lock.acquired)", "mark(task.changed)"]
  eventually: ["service.passing(shop) == 4"]
)yaml";
constexpr int template_interval_s = 10;

constexpr int first_turn_s = 8;
constexpr int pause_s = 6;  // between two upgrade steps; enough for an election and catching up

// Node agents restart one second apart, or closer together if the whole sequence would take longer
// than this.
constexpr int agents_span_max_ms = 20'000;
// The part of the pause after a step that is available for restarting agents. The rest of the pause
// is for the last agent to come back.
constexpr int agents_spare_s = 4;

std::string server(std::size_t number) { return "server(" + std::to_string(number) + ")"; }

// Builds the timeline of one upgrade path, step by step.
class TimelineBuilder {
public:
    TimelineBuilder(const Proof& proof, std::size_t nodes)
        : proof_{proof}, nodes_{static_cast<int>(nodes)} {}

    TimelineBuilder& up(const std::string& target) { return change("upgrade", target, proof_.to); }
    // Upgrades the servers with these numbers, in their order.
    TimelineBuilder& up(std::size_t first, std::size_t last) {
        for (std::size_t number = first; number <= last; ++number) up(server(number));
        return *this;
    }
    TimelineBuilder& back(const std::string& target) {
        return change("downgrade", target, proof_.from);
    }
    TimelineBuilder& agents_up() { return change_agents("upgrade", proof_.to); }
    TimelineBuilder& agents_back() { return change_agents("downgrade", proof_.from); }
    TimelineBuilder& fault(const std::string& verb, const std::string& target,
                           const std::string& restart, int delay_s = 1) {
        add_step(next_id(verb), at_s_ - pause_s + delay_s, verb, target)["restart"] = restart;
        return *this;
    }
    TimelineBuilder& wait(int seconds) {
        at_s_ += seconds;
        return *this;
    }
    // Finalizes the upgrade, and then upgrades the node agents if they still run the old release.
    TimelineBuilder& finalize() {
        add_step("finalize", at_s_, "finalize", "leader");
        at_s_ += pause_s;
        if (nodes_ == 0 || are_agents_new_) return wait(pause_s);
        return agents_up();
    }

    [[nodiscard]] const YAML::Node& steps() const { return steps_; }
    [[nodiscard]] int end_s() const { return at_s_; }
    [[nodiscard]] int nodes() const { return nodes_; }

private:
    [[nodiscard]] std::string next_id(const std::string& verb) const {
        return verb + "-" + std::to_string(steps_.size() + 1);
    }
    // The caller may add further keys to the result, which refers to the step in the list.
    YAML::Node add_step(const std::string& id, int at_s, const std::string& verb,
                        const std::string& target) {
        YAML::Node step;
        step["id"] = id;
        step["at"] = std::to_string(at_s) + "s";
        step["do"] = verb;
        step["target"] = target;
        steps_.push_back(step);
        return step;
    }
    // Imported nodes that are down take their turns too.
    [[nodiscard]] int machines() const {
        const auto is_down = [](const auto& node) { return is_unreachable(*node); };
        return nodes_ + static_cast<int>(
                            proof_.state ? std::ranges::count_if(proof_.state->nodes, is_down) : 0);
    }

    // Switches all node agents to `release`, and delays the next step until the last agent is back.
    TimelineBuilder& change_agents(const std::string& verb, const std::string& release) {
        const int gap_ms = std::min(1000, agents_span_max_ms / machines());
        const int span_s = (gap_ms * (machines() - 1) + 999) / 1000;
        are_agents_new_ = release == proof_.to;
        change(verb, "node(all)", release, std::to_string(gap_ms) + "ms");
        return wait(std::max(0, span_s - agents_spare_s));
    }
    TimelineBuilder& change(const std::string& verb, const std::string& target,
                            const std::string& release, const std::string& gap = {}) {
        YAML::Node step = add_step(next_id(verb), at_s_, verb, target);
        step["release"] = release;
        step["restart"] = "1s";
        if (!gap.empty()) step["gap"] = gap;
        at_s_ += pause_s;
        return *this;
    }

    const Proof& proof_;
    int nodes_;
    YAML::Node steps_;
    int at_s_ = first_turn_s;
    bool are_agents_new_ = false;
};

// Wraps a single value in a list, as the scenario reader does.
YAML::Node as_list(const YAML::Node& node) {
    if (!node || node.IsNull() || node.IsSequence()) return node;
    YAML::Node list;
    list.push_back(YAML::Clone(node));
    return list;
}

struct UpgradePath {
    std::string name;
    std::size_t servers{};
    TimelineBuilder timeline;
};

// Returns a scenario in which all servers and nodes start on the old release.
std::string path_text(const Proof& proof, const YAML::Node& base, bool changes_templates,
                      const UpgradePath& path) {
    const auto& [name, servers, timeline] = path;
    YAML::Node file = YAML::Clone(base);
    file["format"] = "sim/1";
    file["name"] = name;
    YAML::Node server_settings = file["cluster"]["servers"];
    if (!server_settings.IsMap()) server_settings = YAML::Node{YAML::NodeType::Map};
    server_settings.remove("level");
    server_settings["count"] = servers;
    server_settings["release"] = proof.from;
    file["cluster"]["servers"] = server_settings;
    file["cluster"]["nodes"] = as_list(file["cluster"]["nodes"]);
    for (auto node : file["cluster"]["nodes"]) node["release"] = proof.from;
    file["timeline"] = YAML::Clone(timeline.steps());
    for (int at_s = first_turn_s + 3; changes_templates && at_s < timeline.end_s();
         at_s += template_interval_s) {
        file["timeline"].push_back(
            YAML::Load("{at: " + std::to_string(at_s) + "s, do: change-templates, job: shop}"));
    }
    for (const auto& step : YAML::Load(proof.more_steps)) file["timeline"].push_back(step);
    file["phases"].push_back(
        YAML::Load("{name: chaos, for: " + std::to_string(timeline.end_s()) + "s}"));
    file["check"]["eventually"] = as_list(file["check"]["eventually"]);
    for (const std::string& condition :
         {"cluster.level == " + std::to_string(level_of_release(proof.to)),
          "servers.of_release(" + proof.to + ") == " + std::to_string(servers),
          "nodes.of_release(" + proof.to + ") == " + std::to_string(timeline.nodes())}) {
        file["check"]["eventually"].push_back(condition);
    }
    YAML::Emitter out;
    out << file;
    return std::string{out.c_str()} + "\n";
}

class UpgradePaths {
public:
    UpgradePaths(const Proof& proof, std::vector<UpgradePath>& paths, std::size_t servers,
                 std::size_t nodes)
        : proof_{proof}, paths_{paths}, servers_{servers}, nodes_{nodes} {}

    void all() {
        servers_ <= 3 ? every_order() : every_leader_position();
        crashes();
        rollbacks();
        agents();
        snapshots();
    }
    // Varies only the leader's position in the upgrade order, because the followers are
    // interchangeable.
    void every_leader_position() {
        const std::string old = "release=" + proof_.from + ")";
        for (std::size_t turn = 1; turn <= servers_; ++turn) {
            TimelineBuilder timeline = begin();
            for (std::size_t i = 1; i <= servers_; ++i) {
                timeline.up(i < turn ? "follower(" + old : i == turn ? "leader" : "server(" + old);
            }
            add(std::to_string(servers_) + " servers, the leader as number " + std::to_string(turn),
                timeline);
        }
    }

private:
    [[nodiscard]] TimelineBuilder begin() const { return {proof_, nodes_}; }
    void add(const std::string& name, TimelineBuilder& timeline) {
        paths_.push_back({name, servers_, timeline.finalize()});
    }

    void every_order() {
        std::vector<std::size_t> order(servers_);
        std::iota(order.begin(), order.end(), 1);
        do {
            TimelineBuilder timeline = begin();
            std::string name = "servers in the order";
            for (const std::size_t one : order) {
                timeline.up(server(one));
                name += " " + std::to_string(one);
            }
            add(name, timeline);
        } while (std::ranges::next_permutation(order).found);
    }

    void crashes() {
        for (std::size_t turn = 1; turn <= servers_; ++turn) {
            TimelineBuilder timeline = begin();
            timeline.up(1, turn).fault("crash", server(turn), "1s", 2);
            timeline.fault("crash", "leader", "1s", 4).wait(4).up(turn + 1, servers_);
            add("crashes after turn " + std::to_string(turn), timeline);
        }
    }

    // Until an upgrade is finalized, it can be rolled back after any step.
    void rollbacks() {
        for (std::size_t turn = 1; turn <= servers_; ++turn) {
            TimelineBuilder timeline = begin().up(1, turn);
            for (std::size_t i = turn; i >= 1; --i) timeline.back(server(i));
            add("back after turn " + std::to_string(turn) + ", and up again",
                timeline.up(1, servers_));
        }
    }

    void agents() {
        if (nodes_ == 0) return;
        add("agents before servers", begin().agents_up().wait(4).up(1, servers_));
        add("agents after servers", begin().up(1, servers_).agents_up().wait(4));
        add("agents up and back before servers",
            begin().agents_up().wait(4).agents_back().wait(4).up(1, servers_));
    }

    // A server that was down for a long time receives a snapshot written by the other release,
    // followed by the later log entries.
    void snapshots() {
        if (servers_ < 3) return;
        const std::string last = server(servers_);
        add("an old server catches up with new ones",
            begin().up(1, servers_ - 1).fault("crash", last, "20s").wait(24).up(last));
        add("a new server catches up with old ones",
            begin().up(server(1)).fault("crash", server(1), "20s", 3).wait(24).up(2, servers_));
    }

    const Proof& proof_;
    std::vector<UpgradePath>& paths_;
    std::size_t servers_;
    std::size_t nodes_;
};

}  // namespace

Result<std::vector<ProofCase>> proof_cases(Proof proof) {
    YAML::Node base = YAML::Load(default_cluster);
    if (level_of_release(proof.from) >= state::system_jobs_level)
        base["load"].push_back(YAML::Load(system_job));
    const bool is_secured =
        proof.like_text.empty() && level_of_release(proof.from) >= state::access_level;
    if (is_secured) {
        const YAML::Node more = YAML::Load(secured_cluster);
        for (const YAML::Node& load : more["load"]) base["load"].push_back(load);
        base["check"] = more["check"];
        base["cluster"]["knobs"]["acl"] = true;
    }
    std::size_t servers = 3;
    std::size_t nodes = base["cluster"]["nodes"][0]["count"].as<std::size_t>();
    if (!proof.like_text.empty()) {
        const auto like = read_scenario(proof.like_text, proof.like_file, proof.state);
        if (!like) return tl::unexpected{like.error()};
        proof.state = like->cluster.state;
        servers = like->cluster.servers;
        nodes = 0;
        for (const NodeClass& one : like->cluster.nodes)
            nodes += one.imported && is_unreachable(*one.imported) ? 0 : one.count;
        const YAML::Node file = load_document(proof.like_text);
        move_job_paths(file, proof.like_file, {});
        base = YAML::Node{};
        for (const char* section : {"cluster", "load", "world", "check", "budget"}) {
            if (file[section]) base[section] = file[section];
        }
    }
    std::vector<UpgradePath> paths;
    UpgradePaths{proof, paths, servers, nodes}.all();
    if (proof.like_text.empty()) UpgradePaths{proof, paths, 5, nodes}.every_leader_position();
    std::vector<ProofCase> cases;
    for (const UpgradePath& path : paths) {
        std::string text = path_text(proof, base, is_secured, path);
        auto scenario = read_scenario(text, path.name, proof.state);
        if (!scenario) return tl::unexpected{scenario.error()};
        cases.push_back({path.name, std::move(text), std::move(*scenario)});
    }
    return cases;
}

}  // namespace drover::sim
