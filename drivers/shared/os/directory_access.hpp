// Gives a task's user access to directories that are otherwise private to the agent.
#pragma once

#include <sys/types.h>

#include <string>

#include "engine/base/result.hpp"

namespace drover::drivers {

// Lets `user` traverse the directory but not list it. On a file system without ACLs all users may
// traverse it, and only the unguessable UUID names protect its entries.
[[nodiscard]] Result<void> allow_traversal(const std::string& directory, uid_t user);
// Lets all users traverse the directory. A missing directory counts as success.
[[nodiscard]] Result<void> allow_traversal_for_all(const std::string& directory);

// Makes `user` the owner of the directory. If the directory was private until now, its contents
// change owner too.
[[nodiscard]] Result<void> chown_directory(const std::string& directory, uid_t user, gid_t group);

}  // namespace drover::drivers
