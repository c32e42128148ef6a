// Refuses `--real`, which needs the namespaces of Linux.
#include "sim/cli/commands.hpp"
#include "sim/cli/shared.hpp"

namespace drover::sim {

int real_check_command(const Arguments& arguments) { return real_run_command(arguments); }

int real_run_command(const Arguments& /*arguments*/) {
    return usage_error("--real needs Linux; leave it out to simulate the scenario");
}

}  // namespace drover::sim
