// `operator flight-recorder keygen`.
#include <filesystem>
#include <iostream>

#include "agent/cli/commands/tables.hpp"
#include "io/disk/durable_file.hpp"
#include "io/recording/sealing.hpp"

namespace drover::agent::cli {
namespace {

int flight_recorder_keygen(const Invocation& invocation) {
    const std::string name =
        invocation.arguments().empty() ? "recorder" : invocation.arguments().front();
    const io::recording::KeyPair keys = io::recording::generate_key_pair();
    const std::array files{std::pair{name + ".key", keys.private_pem},
                           std::pair{name + ".pub", keys.public_pem}};
    for (const auto& [file, text] : files) {
        if (std::error_code ignored; std::filesystem::exists(file, ignored))
            return report_error("Error: " + file + " exists; choose another name");
    }
    for (const auto& [file, text] : files) {
        or_fail(io::write_file_durably(file, text), "Error writing the key");
    }
    std::cout << "Wrote " << name << ".pub for the agents' flight_recorder.public_key_file\n"
              << "Wrote " << name << ".key for `sim replay --key`; keep it off the agents\n";
    return 0;
}

}  // namespace

std::vector<Command> operator_flight_recorder_commands() {
    return {{.names = {"operator flight-recorder keygen"},
             .usage = "[name]",
             .summary = "Create the key pair that encrypts flight recordings",
             .help = "The command writes <name>.pub and <name>.key. The default name is recorder.",
             .run = flight_recorder_keygen,
             .uses_api = false}};
}

}  // namespace drover::agent::cli
