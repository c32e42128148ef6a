// `operator upgrade`: what a rolling upgrade has come to, and the word that ends it.
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

std::string levels_of(const JsonValue& server) {
    if (text(server, "Release").empty()) return "unknown";
    return std::to_string(integer(server, "LevelMin")) + "-" +
           std::to_string(integer(server, "LevelMax"));
}

std::string going_back(const JsonValue& status) {
    return truth(status, "GoingBack")
               ? "possible, to release " + text(status, "OldestRelease") + ", until finalized"
               : "not below release " + text(status, "OldestRelease");
}

std::string verdict(const JsonValue& status) {
    const std::int64_t next = integer(status, "NextLevel");
    if (next == integer(status, "Level")) return "nothing to finalize";
    const std::string level = "level " + std::to_string(next);
    return truth(status, "Ready") ? level + " is ready to be finalized"
                                  : level + " waits for the servers that are held back";
}

int upgrade_status(const Invocation& invocation) {
    const Reply reply = or_fail(invocation.api->get("/v1/operator/upgrade/status"),
                                "Failed to retrieve upgrade status");
    const JsonValue& status = reply.json;
    if (invocation.flags.on("json")) return print(status);
    std::cout << key_values({{"Feature Level", std::to_string(integer(status, "Level"))},
                             {"Upgrade", verdict(status)},
                             {"Going Back", going_back(status)}});
    std::vector<Row> servers{{"Node", "ID", "Release", "Levels", "Voter", "Ready"}};
    for (const auto& server : list(status, "Servers")) {
        servers.push_back({text(server, "Node"), text(server, "ID"), text(server, "Release"),
                           levels_of(server), truth(server, "Voter") ? "true" : "false",
                           truth(server, "HoldsBack") ? "false" : "true"});
    }
    std::cout << "\nServers\n" << columns(servers);
    const auto& gains = list(status, "Gains");
    if (gains.empty()) return 0;
    std::vector<Row> gained{{"Level", "Release", "Gained"}};
    for (const auto& gain : gains) {
        gained.push_back(
            {std::to_string(integer(gain, "Level")), text(gain, "Release"), text(gain, "Gained")});
    }
    std::cout << "\nFinalizing Brings\n" << columns(gained);
    return 0;
}

int upgrade_finalize(const Invocation& invocation) {
    const Parameters level = invocation.flags.renamed({{"level", "level"}});
    const Reply reply =
        or_fail(invocation.api->put("/v1/operator/upgrade/finalize", JsonValue::Object{}, level),
                "Failed to finalize the upgrade");
    if (invocation.flags.on("json")) return print(reply.json);
    std::cout << "The cluster is at feature level " << integer(reply.json, "Level") << "\n";
    return 0;
}

}  // namespace

std::vector<Command> operator_upgrade_commands() {
    return {
        {.names = {"operator upgrade status"},
         .summary = "Show whether an upgrade can be finalized, and which features it enables",
         .help = "Until you finalize an upgrade, you can roll any server back to the previous "
                 "release without losing data.",
         .flags = {json_flag},
         .run = upgrade_status},
        {.names = {"operator upgrade finalize"},
         .summary = "Finalize an upgrade to enable the new release's features",
         .help = "Finalizing permanently raises the cluster's feature level. Afterwards, a release "
                 "that does not support the new level cannot join the cluster. The command fails "
                 "if any server does not support the new level. `operator upgrade status` lists "
                 "the features that the new level enables.",
         .flags = {{"level", true,
                    "feature level to raise the cluster to (default: the highest level that any "
                    "server supports)"},
                   json_flag},
         .run = upgrade_finalize},
    };
}

}  // namespace drover::agent::cli
