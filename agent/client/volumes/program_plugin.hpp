// Calls a host volume plugin that is a program, by Nomad's convention: the operation is its
// argument, the volume is in DHV_* variables, and the result is JSON on standard output.
#pragma once

#include "agent/client/volumes/volume_plugins.hpp"

namespace drover::agent::volumes {

// Returns the standard output of a program that succeeds. An error holds the program's reason.
[[nodiscard]] Result<std::string> output_of(
    std::vector<std::string> command, const std::map<std::string, std::string>& variables = {},
    Duration timeout = std::chrono::minutes{1});

[[nodiscard]] Result<std::string> version_of_program(const Directories& directories,
                                                     const std::string& name);
[[nodiscard]] Result<Created> create_by_program(const Directories& directories,
                                                const schema::HostVolume& volume);
[[nodiscard]] Result<void> delete_by_program(const Directories& directories,
                                             const schema::HostVolume& volume);

}  // namespace drover::agent::volumes
