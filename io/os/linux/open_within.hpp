// openat2(), for code that runs only on Linux.
#pragma once

#include <cstdint>
#include <string>

namespace drover::os {

// Adds O_CLOEXEC and RESOLVE_NO_MAGICLINKS. It retries if something was renamed during the lookup,
// which tasks may do all the time.
[[nodiscard]] int open_within(int directory, const std::string& path, int flags,
                              std::uint64_t resolve);

}  // namespace drover::os
