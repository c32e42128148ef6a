// `operator gossip keyring`: manages the keys that encrypt traffic on the servers' Serf port.
#include <iostream>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/text.hpp"
#include "agent/server/membership/gossip_keyring.hpp"

namespace drover::agent::cli {
namespace {

int gossip_generate(const Invocation&) {
    std::cout << generate_gossip_key() << "\n";
    return 0;
}

int gossip_list(const Invocation& invocation) {
    const Reply reply =
        or_fail(invocation.api->get("/v1/agent/keyring/list"), "Error listing gossip keys");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    const bool verbose = invocation.flags.on("verbose");
    const std::string of_all = "/" + std::to_string(integer(reply.json, "NumNodes"));
    std::vector<Row> rows{verbose ? Row{"Key", "Installed", "Primary"} : Row{"Key"}};
    for (const auto& entry : object(reply.json, "Keys")) {
        Row& row = rows.emplace_back(Row{entry.first});
        if (!verbose) continue;
        for (const char* const counts : {"Keys", "PrimaryKeys"})
            row.push_back(std::to_string(integer(at(reply.json, counts), entry.first)) + of_all);
    }
    std::cout << "Gathering installed encryption keys...\n" << columns(rows);
    const auto& errors = object(reply.json, "Messages");
    for (const auto& entry : errors) {
        std::cerr << "Error: " << entry.first
                  << " did not answer: " << text(at(reply.json, "Messages"), entry.first) << "\n";
    }
    return errors.empty() ? 0 : 1;
}

int change_gossip_keys(const Invocation& invocation, const std::string& verb, const char* doing) {
    std::string key = invocation.arguments().front();
    if (key == "-") std::getline(std::cin, key);
    while (key.ends_with('\r') || key.ends_with('\n')) key.pop_back();
    std::cout << doing << std::endl;
    const auto reply =
        invocation.api->put("/v1/agent/keyring/" + verb, schema::JsonValue::Object{{"Key", key}});
    return reply ? 0 : report_error("Error changing gossip keys: " + reply.error().message);
}

int gossip_install(const Invocation& invocation) {
    return change_gossip_keys(invocation, "install", "Installing new gossip encryption key...");
}
int gossip_use(const Invocation& invocation) {
    return change_gossip_keys(invocation, "use", "Changing primary gossip encryption key...");
}
int gossip_remove(const Invocation& invocation) {
    return change_gossip_keys(invocation, "remove", "Removing gossip encryption key...");
}

}  // namespace

std::vector<Command> operator_gossip_keyring_commands() {
    return {
        {.names = {"operator gossip keyring generate", "operator keygen", "keygen"},
         .usage = "",
         .summary = "Print a new gossip key",
         .help = "The key is 32 random bytes, encoded in base64. Use the key for server.encrypt or "
                 "with `operator gossip keyring install`.",
         .run = gossip_generate,
         .uses_api = false},
        {.names = {"operator gossip keyring list"},
         .summary = "List the gossip keys of all servers",
         .help = "The agent at -address must be a server. The ACL token needs the agent:write "
                 "permission.",
         .exits = "0 success, 1 an error occurred or a server did not respond",
         .flags =
             {{"verbose", false,
               "show on how many servers each key is installed, and on how many it is primary"},
              json_flag,
              template_flag},
         .run = gossip_list},
        {.names = {"operator gossip keyring install"},
         .usage = "[options] <key>",
         .summary = "Add a gossip key on all servers",
         .help =
             "The servers can decrypt messages with an installed key. To rotate the gossip key, "
             "run `install` and then `use` with the new key, and `remove` with the old key. Every "
             "server must be reachable. Pass - as the key to read it from standard input.",
         .run = gossip_install},
        {.names = {"operator gossip keyring use"},
         .usage = "[options] <key>",
         .summary = "Make a gossip key the primary key on all servers",
         .help = "The servers encrypt messages with the primary key. The key must already be "
                 "installed on every server. Pass - as the key to read it from standard input.",
         .run = gossip_use},
        {.names = {"operator gossip keyring remove"},
         .usage = "[options] <key>",
         .summary = "Remove a gossip key from all servers",
         .help = "You cannot remove a key that is the primary key of any server. Pass - as the key "
                 "to read it from standard input.",
         .run = gossip_remove},
    };
}

}  // namespace drover::agent::cli
