#include "drivers/shared/executor/shutdown_socket.hpp"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <cstdio>

namespace drover::drivers {

UniqueFd send_shutdown_line(const std::string& path, const std::string& line) {
    const UniqueFd place{::open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC)};
    struct stat info{};
    if (!place.valid() || ::fstat(place.get(), &info) != 0 || !S_ISSOCK(info.st_mode)) return {};
    UniqueFd socket{::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    // Connect through the descriptor, because the path may be too long for sun_path.
    std::snprintf(address.sun_path, sizeof address.sun_path, "/proc/self/fd/%d", place.get());
    const auto* name = reinterpret_cast<const sockaddr*>(&address);
    if (!socket.valid() || ::connect(socket.get(), name, sizeof address) != 0) return {};
    const ssize_t sent = ::send(socket.get(), line.data(), line.size(), MSG_NOSIGNAL);
    if (sent != static_cast<ssize_t>(line.size())) return {};
    return socket;
}

}  // namespace drover::drivers
