// Implements unsupported_commands.hpp.
#include "agent/cli/unsupported_commands.hpp"

#include <string_view>
#include <utility>

namespace drover::agent::cli {
namespace {

constexpr std::string_view of_enterprise = "it belongs to Nomad Enterprise";
constexpr std::string_view completion_is_installed = "the package installs the completion for bash";

constexpr std::pair<std::string_view, std::string_view> refused_commands[]{
    {"license", of_enterprise},
    {"recommendation", of_enterprise},
    {"sentinel", of_enterprise},
    {"operator utilization", of_enterprise},
    {"operator snapshot agent",
     "the leader saves snapshots itself. Add a snapshot_schedule block to the servers"},
    {"event sink", "Drover has no event sinks. Use `drover event` to stream events"},
    {"operator raft migrate-backend",
     "Drover has only one Raft log store, so there is nothing to migrate to"},
    {"operator keyring", "use `drover operator gossip keyring` instead"},
    {"keyring", "use `drover operator gossip keyring` instead"},
    {"setup",
     "Drover does not configure Consul or Vault. Create a JWT auth method there that trusts the "
     "agent's /.well-known/jwks.json"},
    {"-autocomplete-install", completion_is_installed},
    {"-autocomplete-uninstall", completion_is_installed}};

}  // namespace

std::optional<std::string> refusal_of(const std::vector<std::string>& arguments) {
    std::string words;
    for (std::size_t i = 0; i < arguments.size() && i < 3; ++i) {
        words += (i == 0 ? "" : " ") + arguments[i];
        for (const auto& [name, reason] : refused_commands) {
            if (name == words)
                return "drover " + words + " is not offered: " + std::string{reason} + ".";
        }
    }
    return std::nullopt;
}

}  // namespace drover::agent::cli
