// The socket in a run directory, on which its executor takes requests.
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "drivers/shared/executor/run_directory.hpp"

namespace drover::drivers {
namespace {

constexpr const char* socket_file = "control";

// A socket's name holds about a hundred bytes, less than many directories need. The directory is
// opened first, and the name goes through its descriptor.
struct SocketName {
    UniqueFd directory;
    sockaddr_un address{};
};

Result<SocketName> socket_name(const std::string& directory) {
    SocketName name;
    name.directory.reset(::open(directory.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
    if (!name.directory.valid()) return fail_errno("cannot open", directory, errno);
    name.address.sun_family = AF_UNIX;
    const std::string path =
        "/proc/self/fd/" + std::to_string(name.directory.get()) + "/" + socket_file;
    std::memcpy(name.address.sun_path, path.c_str(), path.size() + 1);
    return name;
}

}  // namespace

Result<UniqueFd> RunDirectory::listen() const {
    auto name = socket_name(path_);
    if (!name) return tl::unexpected{name.error()};
    UniqueFd listener{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
    if (!listener.valid()) return fail_errno("cannot create a socket for", path_, errno);
    ::unlinkat(name->directory.get(), socket_file, 0);
    const auto* address = reinterpret_cast<const sockaddr*>(&name->address);
    if (::bind(listener.get(), address, sizeof(sockaddr_un)) != 0 ||
        ::fchmodat(name->directory.get(), socket_file, private_file, 0) != 0 ||
        ::listen(listener.get(), 16) != 0) {
        return fail_errno("cannot listen in", path_, errno);
    }
    return listener;
}

Result<UniqueFd> RunDirectory::connect() const {
    auto name = socket_name(path_);
    if (!name) return tl::unexpected{name.error()};
    UniqueFd connection{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    if (!connection.valid()) return fail_errno("cannot create a socket for", path_, errno);
    const auto* address = reinterpret_cast<const sockaddr*>(&name->address);
    if (::connect(connection.get(), address, sizeof(sockaddr_un)) != 0) {
        return fail_errno("cannot reach the executor in", path_, errno);
    }
    return connection;
}

}  // namespace drover::drivers
