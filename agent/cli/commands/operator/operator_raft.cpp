// Who takes part in consensus, and who leads.
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

int raft_list_peers(const Invocation& invocation) {
    const Reply reply =
        or_fail(invocation.api->get(
                    "/v1/operator/raft/configuration",
                    invocation.flags.on("stale") ? Parameters{{"stale", ""}} : Parameters{}),
                "Failed to retrieve raft configuration");
    if (invocation.flags.on("json")) return print(reply.json);
    std::vector<Row> rows{{"Node", "ID", "Address", "State", "Voter", "RaftProtocol"}};
    for (const auto& server : list(reply.json, "Servers")) {
        rows.push_back({text(server, "Node"), text(server, "ID"), text(server, "Address"),
                        truth(server, "Leader") ? "leader" : "follower",
                        truth(server, "Voter") ? "true" : "false", text(server, "RaftProtocol")});
    }
    std::cout << columns(rows);
    return 0;
}

int raft_state(const Invocation& invocation) {
    const Reply reply =
        or_fail(invocation.api->get("/v1/operator/raft/state"), "Failed to retrieve raft state");
    const JsonValue& state = reply.json;
    if (invocation.flags.on("json")) return print(state);
    std::cout << key_values({{"Role", text(state, "Role")},
                             {"Term", std::to_string(integer(state, "Term"))},
                             {"Commit Index", std::to_string(integer(state, "CommitIndex"))},
                             {"Applied Index", std::to_string(integer(state, "AppliedIndex"))},
                             {"First Index", std::to_string(integer(state, "FirstIndex"))},
                             {"Last Index", std::to_string(integer(state, "LastIndex"))},
                             {"Digest", text(state, "Digest")},
                             {"Raft Protocol", std::to_string(integer(state, "RaftProtocol"))},
                             {"Release", text(state, "Release")}});
    return 0;
}

// Returns the one parameter that names a server: its id or its address.
Parameters named_peer(const Flags& flags) {
    Parameters peer = flags.renamed({{"peer-id", "id"}, {"peer-address", "address"}});
    if (peer.size() != 1) throw CommandError{"Exactly one of -peer-id and -peer-address is needed"};
    return peer;
}

int raft_remove_peer(const Invocation& invocation) {
    const Parameters peer = named_peer(invocation.flags);
    or_fail(invocation.api->remove("/v1/operator/raft/peer", peer), "Failed to remove raft peer");
    std::cout << "Removed peer with " + peer[0].first + " \"" + peer[0].second + "\"\n";
    return 0;
}

int raft_transfer_leadership(const Invocation& invocation) {
    const Parameters peer = named_peer(invocation.flags);
    const Reply reply = or_fail(
        invocation.api->put("/v1/operator/raft/transfer-leadership", JsonValue::Object{}, peer),
        "Failed to transfer leadership");
    if (invocation.flags.on("json")) return print(reply.json);
    const JsonValue& to = at(reply.json, "To");
    std::cout << (truth(reply.json, "Noop") ? "The server is already the leader: "
                                            : "Transferred leadership to ")
              << text(to, "Node") << " (" << text(to, "Address") << ")\n";
    return 0;
}

}  // namespace

std::vector<Command> operator_raft_commands() {
    return {
        {.names = {"operator raft list-peers"},
         .summary = "List the servers in the Raft configuration",
         .flags = {{"stale", false,
                    "allow any server to respond, even if the cluster has no leader"},
                   json_flag},
         .run = raft_list_peers},
        {.names = {"operator raft remove-peer"},
         .summary = "Remove a server from the Raft configuration",
         .help = "Identify the server by the ID that `operator raft list-peers` shows, or by its "
                 "address if it uses Raft protocol 2. You can remove a failed server or a running "
                 "server. A running server logs that it was removed, and you must then stop it. A "
                 "removed server can rejoin as a new server with an empty data directory.",
         .flags = {{"peer-id", true, "ID of the server to remove"},
                   {"peer-address", true,
                    "address of the server to remove, if it uses Raft protocol 2"}},
         .run = raft_remove_peer},
        {.names = {"operator raft state"},
         .summary = "Show a server's Raft log position and the digest of its state",
         .help = "Two servers that applied the same entries show the same digest at the same "
                 "applied index.",
         .flags = {json_flag},
         .run = raft_state},
        {.names = {"operator raft transfer-leadership"},
         .summary = "Transfer Raft leadership to another server",
         .help = "Identify the new leader by the ID or the address that `operator raft list-peers` "
                 "shows.",
         .flags = {{"peer-id", true, "ID of the new leader"},
                   {"peer-address", true, "address of the new leader"},
                   json_flag},
         .run = raft_transfer_leadership},
    };
}

}  // namespace drover::agent::cli
