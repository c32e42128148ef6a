#include "sim/script/draw/draw.hpp"

#include <sstream>

#include "engine/schema/json_value.hpp"
#include "sim/script/draw/sections.hpp"

namespace drover::sim {
namespace {

// Each kind of client is a trait of the cluster.
constexpr std::array<std::pair<std::string_view, std::string_view>, 12> client_patterns{{
    {"cas-register", "count: <2|3>, keys: <1|2>, rate: 1/<200..2000>ms"},
    {"watcher", "count: <2|8|10>, rate: 1/<2..8>s"},
    {"subscriber", "count: 2, rate: 1/<1..4>s"},
    {"token-holder", "count: 2, rate: 1/<1..3>s"},
    {"tenant", "rate: 1/<3..7>s"},
    {"lock-holder", "count: 3, rate: 1/<1|2>s"},
    {"variable-writer", "keys: 3, rate: 1/<3..15>s"},
    {"operator", "rate: 1/<500..2000>ms"},
    {"administrator", "rate: 1/<4..20>s"},
    {"volume-operator", "rate: 1/<1..6>s"},
    {"csi-operator", "rate: 1/<1..4>s"},
    {"csi-administrator", "rate: 1/<4..20>s"},
}};

// Patterns leave empty lines, and a comma after the last key of a mapping.
std::string tidied(const std::string& text) {
    std::istringstream lines{text};
    std::string kept;
    for (std::string line; std::getline(lines, line);) {
        for (auto at = line.find(", }"); at != line.npos; at = line.find(", }")) line.erase(at, 2);
        if (line.find_first_not_of(' ') != line.npos) kept += line + "\n";
    }
    return kept;
}

}  // namespace

bool meets(const Traits& traits, std::string_view needs) {
    while (!needs.empty()) {
        const std::string_view one = needs.substr(0, needs.find(','));
        if (one.starts_with('!') ? traits.contains(one.substr(1)) : !traits.contains(one))
            return false;
        needs.remove_prefix(std::min(one.size() + 1, needs.size()));
    }
    return true;
}

std::string draw_scenario(const Scenario& swarm, std::uint64_t seed) {
    const auto drawer = [seed](std::string_view section) {
        return Drawer{Prng{seed}.stream("draw").stream(section)};
    };
    const auto in_seconds = [](Duration time) {
        return std::to_string(std::chrono::ceil<std::chrono::seconds>(time).count()) + "s";
    };
    const bool has_singleton = drawer("singleton").percent(25);
    DrawnCluster cluster = draw_cluster(drawer("cluster"), swarm.swarm.releases,
                                        has_singleton ? Traits{"singleton"} : Traits{});
    if (Drawer storage = drawer("storage");
        cluster.traits.contains("current") &&
        storage.percent(cluster.traits.contains("restores") ? 50 : 30))
        cluster.traits.insert(storage.text("<volume|csi|csi>-operator"));
    if (cluster.traits.contains("csi-operator") && drawer("csi administrator").percent(50))
        cluster.traits.insert("csi-administrator");
    // A scenario opens with one handover, so the trio joins only those that have no other.
    if (meets(cluster.traits, "current,!singleton,!csi-operator,!import") &&
        drawer("trio").percent(cluster.traits.contains("slow plans") ? 80 : 15))
        cluster.traits.insert("trio");
    if (meets(cluster.traits, "current,!singleton,!csi-operator,!import,!trio") &&
        drawer("roamer").percent(35))
        cluster.traits.insert("roamer");
    if (cluster.traits.contains("quotas") && drawer("rivals").percent(60))
        cluster.traits.insert("rivals");
    const std::vector<DrawnJob> jobs = draw_jobs(drawer("jobs"), cluster);

    std::string text = "format: sim/1\nname: " + schema::print_json(swarm.name) +
                       "\nseed: " + std::to_string(seed) + "\n";
    text += "budget: {sim: " + in_seconds(swarm.budget.sim) +
            ", events: " + std::to_string(swarm.budget.events) +
            ", wall: " + in_seconds(swarm.budget.wall) + "}\n";
    if (swarm.swarm.draw == "waits") return tidied(text + draw_waits(drawer("waits")));
    if (drawer("regions").percent(10)) return tidied(text + draw_federation(drawer("federation")));
    if (drawer("share of waits").percent(10)) return tidied(text + draw_waits(drawer("waits")));
    text += cluster.yaml + "\nload:\n";
    for (const DrawnJob& job : jobs) text += job.yaml;
    if (cluster.traits.contains("csi-operator")) text += draw_csi_jobs(drawer("csi jobs"));
    if (has_singleton) text += draw_singleton(drawer("singleton job"));
    if (cluster.traits.contains("trio")) text += draw_trio(drawer("trio job"));
    if (cluster.traits.contains("roamer")) text += draw_roamer(drawer("roamer job"));
    if (cluster.traits.contains("rivals")) text += draw_quota_rivals(drawer("rival jobs"));
    if (cluster.traits.contains("racers")) text += draw_racers(drawer("racing jobs"));
    if (drawer("queue").percent(cluster.traits.contains("crowded") ? 30 : 6))
        text += draw_queue(drawer("queued jobs"));
    if (cluster.traits.contains("busy variables"))
        text +=
            drawer("busy variables")
                .text("  - client: {kind: variable-writer, keys: <1|3>, rate: 1/<900..2000>ms}\n");
    for (const auto& [kind, keys] : client_patterns) {
        if (cluster.traits.contains(kind))
            text +=
                "  - client: {kind: " + std::string{kind} + ", " + drawer(kind).text(keys) + "}\n";
    }
    return tidied(text + draw_timeline(drawer("timeline"), swarm.verbs, cluster, jobs));
}

}  // namespace drover::sim
