#include "drivers/shared/container/files/host_path.hpp"

#include <fcntl.h>
#include <linux/openat2.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <climits>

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

std::string real_path_of(const UniqueFd& file) {
    std::array<char, PATH_MAX> name{};
    const std::string link = "/proc/self/fd/" + std::to_string(file.get());
    const ssize_t size = ::readlink(link.c_str(), name.data(), name.size());
    return size > 0 ? std::string{name.data(), static_cast<std::size_t>(size)} : std::string{};
}

}  // namespace drover::drivers
