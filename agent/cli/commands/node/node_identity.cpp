// `node intro` and `node identity`: introduction tokens and the signed identities of nodes.

#include <algorithm>
#include <iostream>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"
#include "io/os/terminal.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

int node_intro_create(const Invocation& invocation) {
    const auto given = invocation.flags.renamed(
        {{"ttl", "TTL"}, {"node-name", "NodeName"}, {"node-pool", "NodePool"}});
    const JsonValue wanted = JsonValue::Object(given.begin(), given.end());
    const Reply reply =
        or_fail(invocation.api->put("/v1/acl/identity/client-introduction-token", wanted),
                "Error generating introduction token");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    // Without a terminal, print only the token, so that it can be redirected to intro_token.jwt.
    if (os::is_terminal(STDOUT_FILENO))
        std::cout << "Successfully generated client introduction token:\n\n";
    std::cout << text(reply.json, "JWT") << "\n";
    return 0;
}

// Returns the query parameters that select the node.
Parameters identity_node_of(const Invocation& invocation) {
    if (invocation.arguments().empty()) return {};
    return {{"node_id", text(node_by_prefix(invocation, invocation.arguments()[0]), "ID")}};
}

int node_identity_get(const Invocation& invocation) {
    const Parameters node = identity_node_of(invocation);
    const Reply reply = or_fail(invocation.api->get("/v1/client/identity", node),
                                "Error reading the node's identity");
    if (const auto code = print_as_asked(invocation, at(reply.json, "Claims"))) return *code;
    std::vector<Row> rows;
    for (const auto& [name, value] : object(reply.json, "Claims")) {
        rows.push_back({name, value.integer() != nullptr
                                  ? time_text(*value.integer() * 1'000'000'000)
                                  : text(at(reply.json, "Claims"), name)});
    }
    std::ranges::sort(rows);
    std::ranges::stable_partition(rows,
                                  [](const Row& row) { return !row[0].starts_with("nomad_"); });
    rows.insert(rows.begin(), Row{"Claim Key", "Claim Value"});
    std::cout << columns(rows);
    return 0;
}

int node_identity_renew(const Invocation& invocation) {
    const Parameters node = identity_node_of(invocation);
    or_fail(invocation.api->put("/v1/client/identity/renew", JsonValue::Object{}, node),
            "Error renewing the node's identity");
    std::cout << "The node has a new identity\n";
    return 0;
}

constexpr std::string_view own_agent_help =
    "If you omit the node, the command uses the node of the agent at -address.";

}  // namespace

std::vector<Command> node_identity_commands() {
    return {
        {.names = {"node intro create"},
         .summary = "Create an introduction token that lets a new node register",
         .help =
             "The new node's agent reads the token from client/intro_token.jwt under its data_dir.",
         .flags = {{"node-name", true, "restrict the token to the node with this name"},
                   {"node-pool", true,
                    "node pool that the node must belong to (default \"default\")"},
                   {"ttl", true, "lifetime of the token, at most the servers' max_identity_ttl"},
                   json_flag,
                   template_flag},
         .run = node_intro_create},
        {.names = {"node identity get"},
         .usage = "[options] [node]",
         .summary = "Show the claims of a node's identity",
         .help = own_agent_help,
         .flags = {json_flag, template_flag},
         .run = node_identity_get},
        {.names = {"node identity renew"},
         .usage = "[options] [node]",
         .summary = "Renew a node's identity",
         .help = own_agent_help,
         .run = node_identity_renew},
    };
}

}  // namespace drover::agent::cli
