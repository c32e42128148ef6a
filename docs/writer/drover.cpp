// Builds the description of `drover` from its command tables.
#include <algorithm>

#include "agent/cli/api_client.hpp"
#include "agent/cli/command.hpp"
#include "agent/config/release.hpp"
#include "docs/writer/program.hpp"

namespace drover::manual {
namespace {

using agent::cli::FlagSpec;

Option option_of(const FlagSpec& flag) {
    return {"-" + std::string{flag.name}, flag.takes_value ? "=<value>" : "",
            std::string{flag.help}};
}

std::vector<Option> options_of(const std::vector<FlagSpec>& flags) {
    std::vector<Option> options;
    for (const FlagSpec& flag : flags) {
        if (!flag.help.empty()) options.push_back(option_of(flag));
    }
    return options;
}

Command command_of(const agent::cli::Command& from) {
    Command command{.name = std::string{from.names.front()},
                    .usage = std::string{from.usage},
                    .summary = std::string{from.summary},
                    .topic = std::string{from.topic},
                    .help = std::string{from.help},
                    .exits = std::string{from.exits},
                    .options = options_of(from.flags),
                    .takes_general_options = from.uses_api};
    command.others.assign(from.names.begin() + 1, from.names.end());
    for (const FlagSpec& flag : from.flags) {
        if (flag.help.empty()) command.ignored_options.push_back(option_of(flag).name);
    }
    return command;
}

std::vector<const FlagSpec*> all_flags() {
    std::vector<const FlagSpec*> all;
    for (const FlagSpec& flag : agent::cli::client_flags()) all.push_back(&flag);
    for (const auto& command : agent::cli::commands()) {
        for (const FlagSpec& flag : command.flags) all.push_back(&flag);
    }
    return all;
}

}  // namespace

Program describe_drover() {
    Program program{.name = "drover",
                    .release = std::string{agent::release},
                    .summary = "deploy and run services and batch jobs on a cluster of machines",
                    .description =
                        "The `drover` program is both the agent that runs on each machine and the "
                        "command-line client for the agent's HTTP API.\n\nOptions can come before "
                        "or after the other arguments, and can start with one dash or two. "
                        "`-address=<value>`, `-address <value>` and `--address=<value>` are "
                        "equivalent. All arguments after `--` are treated as positional arguments.",
                    .general = options_of(agent::cli::client_flags()),
                    .exits = {{"0", "The command succeeded."},
                              {"1", "The command failed and printed the reason to standard error."},
                              {"127", "The command is unknown, or its subcommand is missing."}},
                    .completes_arguments = "complete"};
    for (const auto& noun : agent::cli::nouns()) {
        program.nouns.push_back({std::string{noun.name}, std::string{noun.summary}, {}});
    }
    for (const auto& command : agent::cli::commands()) {
        const auto noun =
            std::ranges::find(program.nouns, agent::cli::noun_of(command), &Noun::name);
        noun->commands.push_back(command_of(command));
    }
    for (const FlagSpec* const flag : all_flags()) {
        const Option option = option_of(*flag);
        const std::string variable{flag->variable};
        if (variable.empty() || std::ranges::find(program.environment, variable, &Fact::name) !=
                                    program.environment.end())
            continue;
        program.environment.push_back({variable, option.name + ": " + option.meaning});
    }
    program.environment.push_back(
        {"NOMAD_HTTP_AUTH",
         "user:password for a proxy in front of the agent (HTTP basic authentication)"});
    return program;
}

}  // namespace drover::manual
