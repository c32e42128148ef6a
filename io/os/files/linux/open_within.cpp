// Gives the result of os::open_within() an owner.
#include "io/os/linux/open_within.hpp"

#include "io/os/files/posix.hpp"

namespace drover::drivers {

UniqueFd open_within(int directory, const std::string& path, int flags, std::uint64_t resolve) {
    return UniqueFd{os::open_within(directory, path, flags, resolve)};
}

}  // namespace drover::drivers
