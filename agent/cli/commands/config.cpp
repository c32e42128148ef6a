// `config validate`: reads and checks an agent's configuration without starting the agent.
#include <fstream>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/config/addresses.hpp"
#include "agent/config/config.hpp"
#include "agent/config/plugin_programs.hpp"
#include "agent/rpc/certificate.hpp"

namespace drover::agent::cli {
namespace {

// The configuration may be meant for another machine, which has the files.
Result<void> check_certificate(Config& config) {
    const TlsBlock& tls = config.security.tls;
    if (!tls.http && !tls.rpc) return {};
    for (const std::string& file : {tls.ca_file, tls.cert_file, tls.key_file}) {
        if (file.empty() || std::ifstream{file}) continue;
        config.warnings.push_back("the certificate is not checked, because " + file +
                                  " cannot be read here");
        return {};
    }
    return read_credentials(config, {config.region, tls.verify_server_hostname})
        .map([](const auto&) {});
}

int config_validate(const Invocation& invocation) {
    Config config;
    Result<void> valid;
    for (const std::string& path : invocation.arguments()) {
        if (valid) valid = merge_path(config, path);
    }
    if (valid) valid = check(config);
    if (valid) {
        const io::Interfaces interfaces = io::read_interfaces().value_or(io::Interfaces{});
        const auto found = find_addresses(config, interfaces, io::has_ipv6());
        // The file may be meant for another machine, on which an address template matches.
        if (!found && found.error().code == Errc::not_found) {
            config.warnings.push_back(found.error().message);
        } else if (!found) {
            valid = tl::unexpected{found.error()};
        }
    }
    if (valid) valid = check_certificate(config);
    if (valid) {
        const PluginPrograms programs = find_plugin_programs(config);
        for (const std::string& warning : programs.warnings) config.warnings.push_back(warning);
    }
    for (const std::string& warning : config.warnings) std::cerr << "Warning: " << warning << "\n";
    if (!valid) return report_error(valid.error().message + "\nConfiguration is invalid");
    std::cout << "Configuration is valid!\n";
    return 0;
}

}  // namespace

std::vector<Command> config_commands() {
    return {{.names = {"config validate"},
             .usage = "<path> [<path>...]",
             .summary = "Check the configuration of an agent",
             .help = "The command merges the files and directories in the same way as the agent, "
                     "and the result must be a complete configuration. It checks the certificate "
                     "if its files can be read. Addresses and ports are checked only when the "
                     "agent starts.",
             .run = config_validate,
             .uses_api = false}};
}

}  // namespace drover::agent::cli
