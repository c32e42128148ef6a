// /etc/hosts and /etc/resolv.conf of a container that shares a network. Engines refuse or ignore a
// task's own names there, so the driver adds them to a copy of the group's files.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::drivers {

struct NameFiles {
    std::string hosts_file;   // the group's; empty: the engine makes one
    std::string resolv_conf;  // likewise
    std::vector<std::pair<std::string, std::string>> hosts;  // names with their addresses
    // Each list that is not empty replaces that of the group.
    std::vector<std::string> servers, searches, options;
};

// Writes a copy into `folder` of each file that the task changes, and names the copy in `files`.
[[nodiscard]] Result<void> write_name_files(NameFiles& files, const std::string& folder);

}  // namespace drover::drivers
