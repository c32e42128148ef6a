// `node meta` and `node config`: change the metadata and the server list of a running client.
#include <algorithm>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

int node_meta_apply(const Invocation& invocation) {
    JsonValue meta = JsonValue::Object{};
    for (const std::string& key : split_at_commas(invocation.flags.values("unset")))
        meta.set(key, {});
    for (const std::string& pair : invocation.arguments()) {
        const std::size_t equals = pair.find('=');
        if (equals == 0) return report_error("\"" + pair + "\" has no key: write key=value");
        meta.set(pair.substr(0, equals),
                 equals == std::string::npos ? std::string{} : pair.substr(equals + 1));
    }
    if (meta.object()->empty()) return report_error("Give at least one key=value, or -unset=key");
    Parameters parameters;
    add_node_parameter(invocation, parameters);
    const std::string node = parameters.empty() ? "" : parameters.front().second;
    const auto reply = invocation.api->post(
        "/v1/client/metadata", JsonValue::Object{{"NodeID", node}, {"Meta", meta}}, parameters);
    return reply ? 0
                 : report_error("Error applying dynamic node metadata: " + reply.error().message);
}

std::string meta_block(const JsonValue::Object& members) {
    std::vector<std::pair<std::string, std::string>> pairs;
    for (const auto& [key, value] : members)
        pairs.emplace_back(key, value.text() == nullptr ? "<unset>" : *value.text());
    std::ranges::sort(pairs);
    return pairs.empty() ? "\n" : key_values(pairs);
}

int node_meta_read(const Invocation& invocation) {
    Parameters parameters;
    add_node_parameter(invocation, parameters);
    const Reply reply = or_fail(invocation.api->get("/v1/client/metadata", parameters),
                                "Error reading node metadata");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    std::cout << "All Meta\n"
              << meta_block(object(reply.json, "Meta")) << "\nDynamic Meta\n"
              << meta_block(object(reply.json, "Dynamic")) << "\nStatic Meta\n"
              << meta_block(object(reply.json, "Static"));
    return 0;
}

int node_config(const Invocation& invocation) {
    const bool updates = invocation.flags.on("update-servers");
    if (!updates && !invocation.flags.on("servers"))
        return report_error("Give -servers to list the client's servers, or -update-servers");
    if (updates == invocation.arguments().empty())
        return report_error(
            "-update-servers needs at least one address, and addresses need -update-servers");
    if (updates) {
        Parameters parameters;
        for (const std::string& one : invocation.arguments())
            parameters.emplace_back("address", one);
        or_fail(invocation.api->put("/v1/agent/servers", {}, parameters),
                "Error updating server list");
        std::cout << "Updated server list\n";
        return 0;
    }
    const Reply reply =
        or_fail(invocation.api->get("/v1/agent/servers"), "Error querying server list");
    for (const JsonValue& one : elements(reply.json)) {
        if (one.text() != nullptr) std::cout << *one.text() << "\n";
    }
    return 0;
}

constexpr FlagSpec meta_of_node_flag{"node-id", true,
                                     "ID of the node (default: the node of the agent at -address)"};

}  // namespace

std::vector<Command> node_meta_commands() {
    return {{.names = {"node meta apply"},
             .usage = "[options] <key=value>...",
             .summary = "Change the metadata of a running node",
             .help = "The keys that you set override the metadata in the client's configuration, "
                     "and persist across agent restarts.",
             .flags = {meta_of_node_flag, {"unset", true, "keys to remove, separated by commas"}},
             .arguments = {0, 10'000},
             .run = node_meta_apply},
            {.names = {"node meta read"},
             .summary = "Show a node's static and dynamic metadata",
             .flags = {meta_of_node_flag, json_flag, template_flag},
             .run = node_meta_read},
            {.names = {"node config", "client-config"},
             .usage = "[options] [address]...",
             .summary = "List or replace a client's server addresses",
             .flags = {{"servers", false, "list the servers"},
                       {"update-servers", false,
                        "replace the server list with the addresses given as arguments"}},
             .arguments = {0, 1000},
             .run = node_config}};
}

}  // namespace drover::agent::cli
