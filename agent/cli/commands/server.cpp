// `server members`, `server join` and `server force-leave`.
#include <algorithm>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

int server_members(const Invocation& invocation) {
    const Reply reply = or_fail(invocation.api->get("/v1/agent/members"), "Error querying servers");
    if (const auto code = print_as_asked(invocation, at(reply.json, "Members"))) return *code;
    const auto& members = list(reply.json, "Members");
    if (members.empty()) return report_error("Agent doesn't know about server members");
    // The API identifies the leader by its RPC address.
    const auto leader = invocation.api->get("/v1/status/leader", {{"region", ""}});
    const std::string leading =
        leader && leader->json.text() != nullptr ? *leader->json.text() : std::string{};
    const bool detailed = invocation.flags.on("detailed");
    Row heads{"Name", "Address", "Port"};
    for (const char* head : detailed ? std::vector{"Tags"}
                                     : std::vector{"Status", "Leader", "Raft Version", "Build",
                                                   "Datacenter", "Region"}) {
        heads.emplace_back(head);
    }
    std::vector<Row> rows{heads};
    for (const auto& member : members) {
        const JsonValue& tags = at(member, "Tags");
        std::string address = text(member, "Addr");
        if (address.contains(':')) address = "[" + address + "]";
        const bool leads =
            text(tags, "leader") == "1" || leading == address + ":" + text(tags, "port");
        Row row{text(member, "Name"), text(member, "Addr"),
                std::to_string(integer(member, "Port"))};
        if (detailed) {
            std::string shown;
            for (const auto& [name, value] : object(member, "Tags")) {
                shown += (shown.empty() ? "" : ",") + name + "=" +
                         (value.text() == nullptr ? "" : *value.text());
            }
            row.push_back(shown);
        } else {
            row.insert(row.end(),
                       {text(member, "Status"), leads ? "true" : "false", text(tags, "raft_vsn"),
                        text(tags, "build"), text(tags, "dc"), text(tags, "region")});
        }
        rows.push_back(std::move(row));
    }
    std::cout << columns(rows);
    for (const auto& member : members) {
        const std::string problem = text(at(member, "Tags"), "trouble");
        if (!problem.empty()) std::cerr << "\nWarning: " << problem << "\n";
    }
    if (leading.empty()) return report_error("\nError determining leaders: no cluster leader");
    return 0;
}

int server_force_leave(const Invocation& invocation) {
    const std::string& node = invocation.arguments().front();
    Parameters parameters{{"node", node}};
    if (invocation.flags.on("prune")) parameters.emplace_back("prune", "true");
    const Reply reply =
        or_fail(invocation.api->put("/v1/agent/force-leave", JsonValue::Object{}, parameters),
                "Error force-leaving server " + node);
    // The API returns status 200 for an unknown server too, because Nomad's clients expect that.
    const std::string warning = text(reply.json, "Warning");
    return warning.empty() ? 0
                           : report_error("Error force-leaving server " + node + ": " + warning);
}

int server_join(const Invocation& invocation) {
    Parameters parameters;
    for (const std::string& address : invocation.arguments())
        parameters.emplace_back("address", address);
    const Reply reply = or_fail(
        invocation.api->put("/v1/agent/join", JsonValue::Object{}, parameters), "Error joining");
    const std::int64_t joined = integer(reply.json, "num_joined");
    const std::string error = text(reply.json, "error");
    const std::string warning = text(reply.json, "warning");
    if (!error.empty()) std::cerr << "No server answered at " << error << "\n";
    if (!warning.empty()) std::cerr << "Warning: " << warning << "\n";
    if (joined == 0) return report_error("Error joining: no server could be reached");
    std::cout << "Joined " << joined << " server" << (joined == 1 ? "" : "s") << " successfully\n";
    return 0;
}

}  // namespace

std::vector<Command> server_commands() {
    return {
        {.names = {"server members", "server-members"},
         .summary = "List the servers",
         .flags = {{"detailed", false, "show all tags"},
                   json_flag,
                   template_flag,
                   verbose_flag,
                   ui_flag},
         .run = server_members},
        {.names = {"server join", "server-join"},
         .usage = "<address> [<address>...]",
         .summary = "Join a server to other servers",
         .help =
             "The server at -address joins the given servers. Each address is the Serf address of "
             "a server, and the default port is 4648. One reachable server is enough, because that "
             "server reports the other members. The joining server forgets these addresses when it "
             "restarts; set retry_join in its configuration to make them permanent.",
         .arguments = {1, 64},
         .run = server_join},
        {.names = {"server force-leave", "server-force-leave"},
         .usage = "[options] <server>",
         .summary = "Remove a failed server from the cluster now",
         .help = "The removed server no longer counts towards the quorum, and rejoins when it "
                 "starts again. Stop the server first, because a running server rejoins "
                 "immediately. Give the name that `server members` shows.",
         .flags = {{"prune", false,
                    "remove the server permanently; it can then rejoin only with an empty data "
                    "directory"}},
         .run = server_force_leave},
    };
}

}  // namespace drover::agent::cli
