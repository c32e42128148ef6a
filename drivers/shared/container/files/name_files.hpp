// Builds /etc/hosts and /etc/resolv.conf for a container in a shared network. Runtimes reject or
// ignore a task's own host and DNS settings there, so the driver adds them to a copy of the task
// group's files.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::drivers {

struct NameFiles {
    std::string hosts_file;   // the group's file; if empty, the runtime creates one
    std::string resolv_conf;  // the group's file; if empty, the runtime creates one
    std::vector<std::pair<std::string, std::string>> hosts;  // (name, address) pairs
    // Each non-empty list replaces the corresponding setting in the group's resolv.conf.
    std::vector<std::string> servers, searches, options;
};

// Writes a modified copy of each file that the task changes to `folder`, and updates the paths in
// `files`.
[[nodiscard]] Result<void> write_name_files(NameFiles& files, const std::string& folder);

}  // namespace drover::drivers
