// `operator raft recover`: what peers.json makes of a stopped server's group, shown or done.
#include <algorithm>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/text.hpp"
#include "agent/offline/peers_recovery.hpp"

namespace drover::agent::cli {
namespace {

void show_members(const char* title, const std::vector<offline::RecoveryMember>& members) {
    std::vector<Row> rows{{"Node", "ID", "Address", "Voter"}};
    for (const auto& one : members) {
        rows.push_back({one.name, one.id, one.address, one.votes ? "true" : "false"});
    }
    std::cout << "\n" << title << "\n" << columns(rows);
}

void show(const offline::PeersRecovery& recovery) {
    const auto uncertain =
        recovery.last_index - std::min(recovery.last_index, recovery.commit_index);
    std::cout << key_values({{"Last Index", std::to_string(recovery.last_index)},
                             {"Last Term", std::to_string(recovery.last_term)},
                             {"Known Committed", std::to_string(recovery.commit_index)},
                             {"Committed By This", std::to_string(uncertain) + " entries at most"},
                             {"Entries Replayed", std::to_string(recovery.replayed)},
                             {"Jobs", std::to_string(recovery.jobs)}});
    show_members("Members Before", recovery.before);
    show_members("Members From Now On", recovery.members);
    std::cout << "\n"
              << (recovery.backup.empty() ? "Nothing was changed.\n"
                                          : "Done. The previous Raft data is saved in " +
                                                recovery.backup.string() + "\n");
}

int raft_recover(const Invocation& invocation) {
    const std::string& data_dir = invocation.arguments().front();
    const auto recovery =
        or_fail(invocation.flags.on("dry-run") ? offline::plan_peers_recovery(data_dir)
                                               : offline::recover_by_peers_file(data_dir),
                "Error recovering");
    if (!recovery) {
        return report_error("Error recovering: there is no " + data_dir +
                            "/server/raft/peers.json; list the surviving servers in that file");
    }
    show(*recovery);
    return 0;
}

}  // namespace

std::vector<Command> operator_raft_recover_commands() {
    return {
        {.names = {"operator raft recover"},
         .usage = "[options] <data_dir>",
         .summary = "Recover from a loss of quorum by applying peers.json to a stopped server",
         .help = "Use this command when the cluster has permanently lost its quorum. List the "
                 "surviving servers in <data_dir>/server/raft/peers.json, with the same content on "
                 "each of those servers:\n\n  [{\"id\": \"<node-id>\", \"address\": \"<ip:rpc "
                 "port>\", \"non_voter\": false}]\n\nRecovery treats every entry in the server's "
                 "Raft log as committed, so choose the servers with the highest last index. A "
                 "server also applies peers.json by itself when it starts. Before recovery changes "
                 "anything, it copies server/raft to server/raft.backup-<n>.",
         .flags = {{"dry-run", false, "show what would happen, and change nothing"}},
         .run = raft_recover,
         .uses_api = false},
    };
}

}  // namespace drover::agent::cli
