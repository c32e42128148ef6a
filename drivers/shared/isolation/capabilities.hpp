// Restricts a task's Linux capabilities and installs its seccomp filter.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "io/os/files/posix.hpp"
#include "io/os/processes/user.hpp"

namespace drover::drivers {

// A bit mask indexed by the kernel's capability numbers.
using CapabilitySet = std::uint64_t;

// Accepts names such as "net_raw", "NET_RAW", "CAP_NET_RAW" and "all". The error names an unknown
// capability.
[[nodiscard]] Result<CapabilitySet> parse_capabilities(const std::vector<std::string>& names);
[[nodiscard]] std::string capability_names(CapabilitySet set);

// Switches the calling process to `user` with exactly these capabilities, even for a non-root user.
// Neither the process nor its descendants can gain more.
[[nodiscard]] Result<void> drop_privileges(const UserIds& user, CapabilitySet capabilities);
// Installs a seccomp filter that denies system calls which could harm the host. Calls that belong
// to one of `capabilities` stay allowed.
[[nodiscard]] Result<void> deny_system_calls(CapabilitySet capabilities);

}  // namespace drover::drivers
