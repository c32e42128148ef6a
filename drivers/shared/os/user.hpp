// Looks up a user in the host's user database.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::drivers {

struct UserIds {
    uid_t user = 0;
    gid_t group = 0;
    std::vector<gid_t> groups;
};
// `user` is a name or a numeric user ID.
[[nodiscard]] Result<UserIds> resolve_user(const std::string& user);

}  // namespace drover::drivers
