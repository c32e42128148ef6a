// Draws the sections `cluster` and `world`. See sections.hpp.
#include <algorithm>
#include <utility>

#include "engine/state/features.hpp"
#include "sim/script/draw/sections.hpp"

namespace drover::sim {
namespace {

// Long election timeouts make simulated minutes cheap.
constexpr std::string_view cluster_pattern = R"(
cluster:
  servers: {count: <@servers>, <@server keys>}
  nodes:
    - {count: <@large>, class: large, cpu: 4, racks: 2, memory_nodes: <1|2>, devices: <2|4>,
       <20%sick_devices: 1, ><15%system_cores: 1, >meta: {fast: 'yes', flags: 'a,b', slots: '10',
       tool: 1.10.0, beta: 2.0.0-rc.10}, <@node keys>device_mem: 16GiB}
    - {count: <@small>, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: <dc1|dc2>,
       <@small pool><@node keys>meta: {flags: 'b,c', slots: '9', tool: 1.9.3, beta: 2.0.0<|-rc.2>}}
  knobs:
    election_timeout: <1s|2s|2s|3s>
    tick: 500ms
    heartbeat_ttl: <5s|10s|10s|20s>
    <@acl>
    <@key rotation>
    <12%snapshot_interval: <5..90>s>
    <40%snapshot_entries: <12..60>
    trailing_entries: <0..8>>
    <20%snapshot_part_bytes: <4096..16000>>
    <20%max_message_bytes: <0|2000>>
    <20%max_inflight_messages: <1|2>>
    <20%plain_elections: true>
    <25%eager_appends: true>
    <25%early_apply: true>
    <@schedulers>
    <@lanes>
    <15%gc_max_allocs: <0..3>>
    <30%request_timeout: 5s>
world:
  net: {default: {delay: exp(min=0.2ms; mean=<1..40>ms)}<25%, wire: true>}
  <10%clock: {offset: <10..3000>ms, drift_ppm: <10..500>}>
  <@disk>
  <@plan time>
  <10%step: <1..10>ms>
  tasks:
    start: uniform(5ms..<50..4000>ms)
    <@stop time>
    <25%destroy: uniform(0s..<1..6>s)>
    <20%render: uniform(0s..<1..4>s)>
    <15%pull: uniform(0s..<1..10>s)>
    <25%fetch: uniform(1s..30s)>
    <10%start_fail: 5%>
    <10%download_fail: 20%>
    <10%network_fail: 10%>
)";

void draw_version(Drawer& draw, const std::vector<std::string>& releases, DrawnCluster& cluster) {
    cluster.level = state::newest_level;
    if (!draw.percent(releases.empty() ? 15 : 50)) return;
    cluster.traits.insert("upgrade");
    cluster.level = static_cast<std::uint32_t>(draw.number(1, state::newest_level - 1));
    if (releases.empty()) return;
    cluster.release = draw.one_of(releases);
    cluster.level =
        std::ranges::find(state::feature_levels(), cluster.release, &state::FeatureLevel::release)
            ->level;
}

void draw_traits(Drawer& draw, DrawnCluster& cluster) {
    const auto add = [&](const char* trait, std::uint64_t percent) {
        return draw.percent(percent) && cluster.traits.insert(trait).second;
    };
    if (cluster.servers > 1) cluster.traits.insert("peers");
    if (cluster.level > state::oldest_level) cluster.traits.insert("level 2");
    add("crowded", 20);  // its jobs compete for capacity
    if (cluster.level == state::newest_level) add("restores", 12);
    add("cas-register", 15);
    add("watcher", 10);
    add("operator", 12);
    add("administrator", cluster.traits.contains("crowded") ? 70 : 25);
    if (cluster.level < state::newest_level) return;
    cluster.traits.insert("current");
    if (cluster.servers > 3) add("spare server", 70);
    add("subscriber", 10);
    add("quotas", 25);
    // Only plans that are computed at the same time can race.
    if (add("racers", 15) && draw.percent(60)) cluster.traits.insert("shared quota");
    const bool has_acl = add("acl", 45);
    if (has_acl) add("token-holder", 20);
    add("tenant", has_acl ? 100 : 25);
    // Lock holders bring placeholder root keys, with which no variable can be encrypted.
    if (!add("lock-holder", 15) && add("variable-writer", 25)) add("busy variables", 35);
    if (cluster.traits.contains("restores") || !add("import", 14) || draw.percent(40)) return;
    // Only a cluster without clients moves to new servers.
    for (const char* const trait :
         {"cas-register", "watcher", "operator", "administrator", "subscriber", "token-holder",
          "tenant", "lock-holder", "variable-writer", "busy variables"})
        cluster.traits.erase(trait);
}

std::string server_keys(const DrawnCluster& cluster) {
    const std::string keys =
        cluster.servers > 1 ? "<30%datacenters: [dc1, dc2], >retry_join: names, " : "";
    if (!cluster.release.empty()) return keys + "release: " + cluster.release;
    if (cluster.level < state::newest_level)
        return keys + "level: " + std::to_string(cluster.level);
    return keys + "<12%bootstrap_expect: " + std::to_string(cluster.servers / 2 + 1) + ">";
}

}  // namespace

DrawnCluster draw_cluster(Drawer draw, const std::vector<std::string>& releases, Traits traits) {
    constexpr std::array server_counts{1U, 1U, 1U, 3U, 3U, 3U, 3U, 3U, 5U};
    DrawnCluster cluster;
    cluster.traits = std::move(traits);
    cluster.servers = draw.one_of(server_counts);
    const std::uint64_t large = draw.number(1, 3);
    cluster.nodes = large + draw.number(1, 2);
    draw_version(draw, releases, cluster);
    draw_traits(draw, cluster);
    draw.define("servers", std::to_string(cluster.servers));
    draw.define("large", std::to_string(large));
    draw.define("small", std::to_string(cluster.nodes - large));
    draw.define("small pool", cluster.traits.contains("current") ? "<8%pool: edge, >" : "");
    draw.define("node keys",
                cluster.release.empty() ? "" : "<80%release: " + cluster.release + ", >");
    draw.define("server keys", server_keys(cluster));
    const bool has_racers = cluster.traits.contains("racers");
    const bool competes = has_racers || cluster.traits.contains("crowded");
    draw.define("schedulers", has_racers ? "schedulers: <2|3>" : "<30%schedulers: 2>");
    draw.define("lanes", competes ? "nodes_per_lane: 1" : "<25%nodes_per_lane: 1>");
    // A slow disk keeps entries in flight while the next write is drafted.
    draw.define("disk",
                "<40%disk: {default: {fsync: uniform(1ms..<<5..150>|<5..150>|<150..400>>ms)}}>");
    const bool plans_slowly = competes || draw.percent(15);
    if (plans_slowly) cluster.traits.insert("slow plans");
    draw.define("plan time", plans_slowly ? "scheduler: {plan: uniform(1ms..2s)}"
                                          : "<45%scheduler: {plan: uniform(1ms..<100..2000>ms)}>");
    draw.define("stop time", cluster.traits.contains("singleton")
                                 ? "stop: uniform(<0|25>s..<30..90>s)"
                                 : "<70%stop: uniform(0s..<<1..8>|<8..90>>s)>");
    draw.define("acl", cluster.traits.contains("acl") ? "acl: true" : "");
    draw.define("key rotation",
                cluster.traits.contains("variable-writer") ? "<30%key_rotation: <20..60>s>" : "");
    cluster.yaml = draw.text(cluster_pattern);
    return cluster;
}

}  // namespace drover::sim
