// Builds the description of `sim` from its argument parser.
#include <CLI/CLI.hpp>

#include "agent/config/release.hpp"
#include "docs/writer/program.hpp"
#include "sim/cli/command_line.hpp"

namespace drover::manual {
namespace {

std::string value_of(const CLI::Option& option) {
    return option.get_expected_max() == 0 ? "" : " <value>";
}

Command command_of(const CLI::App& app) {
    Command command{.name = app.get_name(), .usage = "[options]", .summary = app.get_description()};
    for (const CLI::Option* const option : app.get_options()) {
        if (option->get_positional()) {
            const bool repeats = option->get_expected_max() > 1;
            const std::string name = "<" + option->get_name(true) + ">";
            command.usage += " " + name + (repeats ? "..." : "");
            command.help += "`" + name + "`: " + option->get_description() + "\n\n";
        } else if (option != app.get_help_ptr()) {
            command.options.push_back(
                {option->get_name(false, true), value_of(*option), option->get_description()});
        }
    }
    return command;
}

}  // namespace

Program describe_sim() {
    CLI::App app;
    sim::Arguments arguments;
    sim::describe(app, arguments);
    Program program{.name = app.get_name(),
                    .release = std::string{agent::release},
                    .summary = "run Drover's servers and clients in a deterministic simulation",
                    .description = app.get_description(),
                    .nouns = {Noun{}}};
    for (const CLI::App* const command : app.get_subcommands([](const CLI::App*) { return true; }))
        program.nouns.front().commands.push_back(command_of(*command));
    for (const auto& one : sim::exit_codes)
        program.exits.push_back({std::to_string(one.code), std::string{one.meaning}});
    return program;
}

}  // namespace drover::manual
