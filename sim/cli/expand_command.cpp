// Implements `sim expand`.
#include "sim/cli/commands.hpp"
#include "sim/cli/shared.hpp"
#include "sim/tools/shrink/expand.hpp"

namespace drover::sim {

int expand_command(const Arguments& arguments) {
    const auto one = read_one_run(arguments, RegionsSeen::all);
    if (!one) return exit_usage;
    const std::string text =
        text_for_file(expand(one->file, one->seed), one->file.scenario.file, arguments.output);
    return write_output(arguments, text) ? 0 : exit_usage;
}

}  // namespace drover::sim
