// A task that is asked to end by a word on a socket of its own, instead of by a signal.
#pragma once

#include <string>

#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {

// The connection, to be kept until the task has ended: who listens may read late. Invalid when
// nobody does. No link is followed: the task may have put one there.
[[nodiscard]] UniqueFd tell_socket(const std::string& path, const std::string& line);

}  // namespace drover::drivers
