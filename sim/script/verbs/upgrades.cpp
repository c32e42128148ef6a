// The verbs that change the release of agents and the membership of servers.
#include "sim/script/verbs/real_cluster.hpp"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/script/workloads/members.hpp"

namespace drover::sim {
namespace {

constexpr Duration upgrade_downtime = std::chrono::milliseconds{500};

// Accepts `raft_protocol: 3`, `to: 3` and `to: raft_protocol=3`.
std::optional<std::uint32_t> read_raft_protocol(const StepInput& in) {
    const bool is_spelled_out = in.section.has(in.key);
    const std::string_view key = is_spelled_out ? in.key : "to";
    std::optional<std::string> written = in.section.text(key);
    if (!written) return std::nullopt;
    if (!is_spelled_out && written->starts_with("raft_protocol=")) written->erase(0, 14);
    const auto protocol = parse_count(*written);
    if (!protocol || (*protocol != 2 && *protocol != 3))
        in.section.refuse(key, *written + " is not supported; 2 and 3 are");
    return static_cast<std::uint32_t>(*protocol);
}

std::string read_file_content(const StepInput& in) {
    return in.section.text(in.key).value_or("garbage");
}

constexpr StepKey<read_raft_protocol> protocol_key{"raft_protocol"};
constexpr StepKey<read_file_content> content_key{"content"};
constexpr std::initializer_list<KeyForm> version_keys{
    acl_key, release_key, level_key, protocol_key, "to", "restart", persist_key, "gap"};

void check_version(const StepInput& in) {
    const Step& step = in.step;
    in.need(step[level_key] || step[release_key] || step[protocol_key] || step[acl_key].has_value(),
            "a version: release: 0.2.0, level: 3, or raft_protocol: 2 or 3");
    if (std::ranges::none_of(step.targets, &Selector::means_nodes)) return;
    in.need(step[release_key].has_value(),
            "the key \"release\" for a node: levels and Raft protocols apply only to servers");
    in.need(!step[acl_key].has_value(), "servers for the key \"acl\": only servers enforce ACLs");
}

bool is_upgrade(const Step& step) { return step.verb->impact == Impact::upgrade; }

MarkName server_version_mark(const Step& step) {
    return is_upgrade(step) ? MarkName{"server.upgraded"} : MarkName{"server.downgraded"};
}

void change_server_version(Invocation& call) {
    const Step& step = call.step;
    call.world.marks.add(server_version_mark(step));
    call.faults().crash_for(call.world, call.machine, step[persist_key],
                            step.restart.value_or(upgrade_downtime));
    if (const auto protocol = step[protocol_key]) call.server().configure_raft_protocol(*protocol);
    if (const auto release = step[release_key]) call.server().configure_release(*release);
    if (const auto acl = step[acl_key]) call.server().configure_acl(*acl);
    if (const auto level = step[level_key]) call.server().configure_level(*level);
}

void change_node_version(Invocation& call) {
    call.world.marks.add(is_upgrade(call.step) ? MarkName{"node.upgraded"}
                                               : MarkName{"node.downgraded"});
    call.faults().kill_agent_for(call.world, call.number(),
                                 call.step.restart.value_or(upgrade_downtime));
    call.node().configure_release(call.step[release_key].value_or(""));
}

void change_real_version(Invocation& call, RealCluster& real) {
    const Step& step = call.step;
    real.end_agent(call.machine, AgentEnd::kill, step.restart.value_or(upgrade_downtime));
    if (call.is_on_node()) return;
    call.world.marks.add(server_version_mark(step));
    if (const auto level = step[level_key]) call.server().configure_level(*level);
    if (const auto protocol = step[protocol_key]) call.server().configure_raft_protocol(*protocol);
}

void report_as_lost(Invocation& call) {
    const ServerProcess& suspect = call.server();
    call.note_effect(suspect.runs(), "the server was down");
    for (ServerProcess& other : call.world.servers) {
        if (&other == &suspect) continue;
        other.tell(call.world, server::PeerLost{suspect.raft_id()});
        other.tell(call.world, server::PeerReconnected{suspect.raft_id()});
    }
}

void remove_server(Invocation& call) {
    call.world.part<Members>().remove(call.world, call.machine);
    call.undo_later([server = call.machine](World& later) {
        later.part<Members>().add_for_good(later, server);
    });
}

constexpr Verb upgrade_rows[]{
    {.form = {"upgrade", Actors::both, version_keys},
     .summary = "The target stops, and restarts with another release after 500ms",
     .impact = Impact::upgrade,
     .check = check_version,
     .action = change_server_version,
     .node_action = change_node_version,
     .real = change_real_version},
    {.form = {"downgrade", Actors::both, version_keys},
     .summary = "Like `upgrade`, but to an older release",
     .check = check_version,
     .action = change_server_version,
     .node_action = change_node_version,
     .real = change_real_version},
    {.form = {"finalize", Actors::servers, {"gap"}},
     .summary = "An operator asks this server to [finalize the "
                "upgrade](../operations/upgrades.md#finalize)",
     .decision = MarkName{"upgrade.finalized"},
     .request = [](Invocation&) { return finalize_request(); },
     .real = [](Invocation& call,
                RealCluster& real) { real.send(call, {"/v1/operator/upgrade/finalize"}); }},
    {.form = {"rehearse", Actors::servers, {"gap"}},
     .summary = "Sends this server a write that only the next feature level allows. The next level "
                "is the highest `level` in the timeline if the servers start below it, and "
                "otherwise the level after this release's own",
     .decision = MarkName{"upgrade.rehearsed"},
     .request = [](Invocation& call) { return rehearse_request(call.world.scenario); },
     .not_drawn = "it needs the feature level of a future release"},
    {.form = {"corrupt-version-file", Actors::servers, {content_key, "gap"}},
     .summary = "Corrupts the file in which the server stores its Raft protocol version",
     .action =
         [](Invocation& call) { call.server().corrupt_version_file(call.step[content_key]); }},
    {.form = {"suspect", Actors::servers, {"gap"}},
     .summary = "Tells the other servers that their connection to this one is lost and then back, "
                "although it runs",
     .action = report_as_lost},
    {.form = {"remove-server", Actors::servers, {"for", "gap"}},
     .summary = "The server is removed from the cluster. After `for`, it is added again",
     .action = remove_server,
     .draws = {{20, "spare server", "remove-server, target: server(<1|5>), for: <@time>", 81}}},
    {.form = {"add-server", Actors::servers, {"gap"}},
     .summary = "A removed server is added again, with its old disk",
     .action = [](Invocation& call) { call.world.part<Members>().add(call.world, call.machine); },
     .not_drawn = "a drawn `remove-server` ends by its `for`"},
};

}  // namespace

std::span<const Verb> upgrade_verbs() { return upgrade_rows; }

}  // namespace drover::sim
