// Looks up a user in the host's user database.
#pragma once

#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::drivers {

struct UserIds {
    unsigned user = 0;
    unsigned group = 0;
    std::vector<unsigned> groups;
};
// `user` is a name or a numeric user ID.
[[nodiscard]] Result<UserIds> resolve_user(const std::string& user);

}  // namespace drover::drivers
