#include "drivers/shared/container/images/credential_helper.hpp"

#include <chrono>

#include "drivers/shared/os/run_program.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "io/os/files/posix.hpp"

namespace drover::drivers {

Result<std::string> ask_credential_helper(const std::string& name, const std::string& registry) {
    constexpr Duration helper_timeout = std::chrono::seconds{30};
    if (!is_plain_name(name)) {
        return fail(Errc::invalid_argument, "credential helper \"" + name + "\" is no plain name");
    }
    const std::string program = "docker-credential-" + name;
    const auto printed = run_to_end({program, "get"}, registry, std::nullopt, helper_timeout);
    if (!printed) return tl::unexpected{printed.error()};
    if (trimmed(printed->output).starts_with('{')) return printed->output;
    // Whatever a helper prints on success may be a secret.
    if (printed->status == 0 && !printed->output.empty())
        return fail(Errc::permission_denied, program + " printed something other than JSON");
    const std::string message =
        clean_text(trimmed(printed->output.empty() ? printed->errors : printed->output), 500);
    // The helpers' protocol defines this text.
    return fail(
        message.starts_with("credentials not found") ? Errc::not_found : Errc::permission_denied,
        program + " has no login for " + registry + ": " + message);
}

}  // namespace drover::drivers
