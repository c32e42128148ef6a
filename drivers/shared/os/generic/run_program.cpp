#include "drivers/shared/os/run_program.hpp"

namespace drover::drivers {

// NOLINTBEGIN(performance-unnecessary-value-param): the signature is shared
Result<ProgramOutput> run_to_end(std::vector<std::string> command, std::string_view /*input*/,
                                 std::optional<std::vector<std::string>> /*environment*/,
                                 Duration /*time*/) {
    return fail(Errc::unsupported, "only an agent on Linux can run " + command.front());
}
// NOLINTEND(performance-unnecessary-value-param)

}  // namespace drover::drivers
