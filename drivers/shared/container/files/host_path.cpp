#include "drivers/shared/container/files/host_path.hpp"

#include <fcntl.h>
#include <linux/openat2.h>

#include <cerrno>

namespace drover::drivers {

Result<UniqueFd> open_beneath(const std::string& directory, const std::string& path, int flags) {
    const UniqueFd root{::open(directory.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)};
    if (!root.valid()) return fail_errno("cannot open", directory, errno);
    UniqueFd opened = open_within(root.get(), path, flags, RESOLVE_BENEATH);
    if (opened.valid()) return opened;
    if (errno == EXDEV) {
        return fail(Errc::permission_denied, path + " leads out of " + directory);
    }
    return fail_errno("cannot open", directory + "/" + path, errno);
}

}  // namespace drover::drivers
