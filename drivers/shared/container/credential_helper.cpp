#include "drivers/shared/container/credential_helper.hpp"

#include <chrono>

#include "drivers/shared/os/posix.hpp"
#include "drivers/shared/os/run_program.hpp"

namespace drover::drivers {

Result<std::string> ask_credential_helper(const std::string& name, const std::string& registry) {
    constexpr Duration helper_timeout = std::chrono::seconds{30};
    if (!is_plain_name(name)) {
        return fail(Errc::invalid_argument, "credential helper \"" + name + "\" is no plain name");
    }
    const std::string program = "docker-credential-" + name;
    const auto printed = run_to_end({program, "get"}, registry, std::nullopt, helper_timeout);
    if (!printed) return tl::unexpected{printed.error()};
    if (printed->output.starts_with('{')) return printed->output;
    return fail(Errc::not_found, program + " has no login for " + registry + ": " +
                                     (printed->output.empty() ? printed->errors : printed->output));
}

}  // namespace drover::drivers
