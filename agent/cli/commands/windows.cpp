// `windows service install` and `windows service uninstall`.
#include <iostream>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/windows_service.hpp"

namespace drover::agent::cli {
namespace {

int windows_service_install(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    or_fail(install_service({flags.value_or("install-dir", ""), flags.value_or("config-dir", ""),
                             flags.value_or("data-dir", ""), flags.on("reinstall")}),
            "Error installing the service");
    std::cout << "The service drover is running\n";
    return 0;
}

int windows_service_uninstall(const Invocation& /*invocation*/) {
    or_fail(uninstall_service(), "Error removing the service");
    std::cout << "The service drover is removed; its programs, configuration and data remain\n";
    return 0;
}

}  // namespace

std::vector<Command> windows_commands() {
    return {{.names = {"windows service install"},
             .summary = "Install and start the agent as a Windows service",
             .help = "Run the command as an administrator. It copies the programs, and writes the "
                     "configuration of a client if the configuration directory is empty. The "
                     "service starts with Windows, and restarts after a failure.",
             .flags = {{"install-dir", true,
                        "directory for the programs (default: Drover in Program Files)"},
                       {"config-dir", true,
                        "directory of the configuration (default: Drover/config in ProgramData)"},
                       {"data-dir", true,
                        "data_dir of a new configuration (default: Drover/data in ProgramData)"},
                       {"reinstall", false, "replace an installed service, as for an upgrade"}},
             .run = windows_service_install,
             .uses_api = false},
            {.names = {"windows service uninstall"},
             .usage = "",
             .summary = "Stop and remove the Windows service",
             .help = "Tasks keep running, so drain the node first. No file is deleted.",
             .run = windows_service_uninstall,
             .uses_api = false}};
}

}  // namespace drover::agent::cli
