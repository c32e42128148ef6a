// Space and inodes that a node sets aside, so that its agent can start after a task has filled the
// disk.
#pragma once

#include <string>

namespace drover::agent {

// Sets aside what is missing, as far as the disk can spare it.
void fill_disk_reserve(const std::string& client_dir);
// Frees the reserve if the disk is nearly full. An agent calls this before its first write.
void use_disk_reserve(const std::string& client_dir);

}  // namespace drover::agent
