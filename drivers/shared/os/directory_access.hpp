// Letting one more user into a directory, or through it, that is closed to all others.
#pragma once

#include <sys/types.h>

#include <string>

#include "engine/base/result.hpp"

namespace drover::drivers {

// The user may reach what it knows by name in there, and may not list it. Where the file system has
// no access lists, everybody may: the names are UUIDs then.
[[nodiscard]] Result<void> let_pass(const std::string& directory, uid_t user);
// The same for everybody. A missing directory is a success.
[[nodiscard]] Result<void> let_all_pass(const std::string& directory);

// The directory becomes the user's, if it is ours; what we put into it while nobody else could,
// too.
[[nodiscard]] Result<void> give_directory(const std::string& directory, uid_t user, gid_t group);

}  // namespace drover::drivers
