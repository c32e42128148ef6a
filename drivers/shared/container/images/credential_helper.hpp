// Runs Docker credential helpers. `docker-credential-NAME get` reads a registry name from stdin and
// prints the credentials as JSON.
#pragma once

#include <string>

#include "engine/base/result.hpp"

namespace drover::drivers {

// Returns the helper's output, not_found if it has no credentials, or permission_denied if it
// reports another failure. The timeout is 30 seconds.
[[nodiscard]] Result<std::string> ask_credential_helper(const std::string& name,
                                                        const std::string& registry);

}  // namespace drover::drivers
