// Programs that keep the logins of registries, as Docker calls them: `docker-credential-NAME get`
// reads a registry and prints JSON.
#pragma once

#include <string>

#include "engine/base/result.hpp"

namespace drover::drivers {

// What it prints; not_found where it knows no login. It is given half a minute.
[[nodiscard]] Result<std::string> ask_credential_helper(const std::string& name,
                                                        const std::string& registry);

}  // namespace drover::drivers
