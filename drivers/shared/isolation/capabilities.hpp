// Which of root's powers a task holds, and which system calls it may not make.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "drivers/shared/os/posix.hpp"
#include "drivers/shared/os/user.hpp"

namespace drover::drivers {

// Bit by bit as the kernel numbers them.
using CapabilitySet = std::uint64_t;

// Of names as "net_raw", "NET_RAW" or "CAP_NET_RAW", or "all"; the error names one that is unknown.
[[nodiscard]] Result<CapabilitySet> parse_capabilities(const std::vector<std::string>& names);
[[nodiscard]] std::string capability_names(CapabilitySet set);

// For the calling process, until its end and that of all it starts: exactly these capabilities,
// those of a user other than root included, and no way to more of them.
[[nodiscard]] Result<void> become_with(const UserIds& user, CapabilitySet capabilities);
// The system calls that are of use only against the host fail from here on. A capability that is
// meant for some of them spares them.
[[nodiscard]] Result<void> deny_system_calls(CapabilitySet capabilities);

}  // namespace drover::drivers
