#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "agent/client/task_dir/task_socket.hpp"

namespace drover::agent {
namespace {

std::string path_through(const drivers::UniqueFd& open) {
    return "/proc/self/fd/" + std::to_string(open.get());
}

}  // namespace

// The task owns the directory, and may replace any name in it at any time. The descriptors keep
// each step away from links, and keep the address short however long the path is.
Result<drivers::UniqueFd> listen_in(const std::string& path, const std::string& name) {
    constexpr int pinned = O_PATH | O_NOFOLLOW | O_CLOEXEC;
    const drivers::UniqueFd directory{::open(path.c_str(), pinned | O_DIRECTORY)};
    if (!directory.valid()) return drivers::fail_errno("cannot open", path, errno);
    struct stat info{};
    if (::fstatat(directory.get(), name.c_str(), &info, AT_SYMLINK_NOFOLLOW) == 0 &&
        S_ISSOCK(info.st_mode))
        ::unlinkat(directory.get(), name.c_str(), 0);
    drivers::UniqueFd socket{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    sockaddr_un address{AF_UNIX, {}};
    (path_through(directory) + "/" + name).copy(address.sun_path, sizeof address.sun_path - 1);
    if (::bind(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
        ::listen(socket.get(), SOMAXCONN) != 0)
        return drivers::fail_errno("cannot listen in", path, errno);
    const drivers::UniqueFd file{::openat(directory.get(), name.c_str(), pinned)};
    if (::fstat(file.get(), &info) != 0 || !S_ISSOCK(info.st_mode) || info.st_nlink != 1 ||
        info.st_uid != ::geteuid())
        return fail(Errc::conflict, "the socket in " + path + " was replaced");
    if (::chmod(path_through(file).c_str(), DEFFILEMODE) != 0)
        return drivers::fail_errno("cannot open up the socket in", path, errno);
    return socket;
}

}  // namespace drover::agent
