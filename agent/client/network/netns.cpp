#include "agent/client/network/netns.hpp"

#include <fcntl.h>
#include <linux/magic.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <cerrno>
#include <thread>

#include "drivers/shared/os/kernel_file.hpp"
#include "drivers/shared/os/posix.hpp"

namespace drover::network {
namespace {

using drivers::fail_errno;
using drivers::UniqueFd;

// Shared, so that a namespace that ends here ends in every other view of the file system too.
Result<void> share(const std::string& folder) {
    if (auto made = drivers::make_directories(folder, 0755); !made) return made;
    const char* const path = folder.c_str();
    if (::mount("", path, "none", MS_SHARED | MS_REC, nullptr) == 0) return {};
    if (errno == EINVAL && ::mount(path, path, "none", MS_BIND | MS_REC, nullptr) == 0 &&
        ::mount("", path, "none", MS_SHARED | MS_REC, nullptr) == 0) {
        return {};
    }
    return fail_errno("cannot share the mounts of", folder, errno);
}

int raise_loopback() {
    const UniqueFd socket{::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
    if (!socket.valid()) return errno;
    ifreq request{};
    request.ifr_name[0] = 'l';
    request.ifr_name[1] = 'o';
    request.ifr_flags = IFF_UP;
    return ::ioctl(socket.get(), SIOCSIFFLAGS, &request) == 0 ? 0 : errno;
}

// Lets every user of the caller's namespace listen on ports below 1024 and ping, as Docker does in
// its namespaces. Where /proc/sys is read-only, the kernel's defaults stay.
void allow_low_ports_and_ping() {
    (void)drivers::write_value("/proc/sys/net/ipv4", "ip_unprivileged_port_start", "0");
    (void)drivers::write_value("/proc/sys/net/ipv4", "ping_group_range", "0 2147483647");
}

// On a thread that ends with it: nobody else of the agent may find itself in there.
int make_and_mount(const std::string& path) {
    int error = 0;
    std::thread{[&] {
        if (::unshare(CLONE_NEWNET) != 0) {
            error = errno;
            return;
        }
        error = raise_loopback();
        if (error != 0) return;
        allow_low_ports_and_ping();
        if (::mount("/proc/thread-self/ns/net", path.c_str(), "none", MS_BIND, nullptr) != 0)
            error = errno;
    }}.join();
    return error;
}

}  // namespace

Result<void> make_space(const std::string& folder, const std::string& name) {
    if (auto shared = share(folder); !shared) return shared;
    const std::string path = folder + "/" + name;
    const UniqueFd file{::open(path.c_str(), O_RDONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0444)};
    if (!file.valid() && errno != EEXIST) return fail_errno("cannot create", path, errno);
    const int error = make_and_mount(path);
    if (error == 0) return {};
    ::unlink(path.c_str());
    return fail_errno("cannot make the network namespace", path, error);
}

Result<void> end_space(const std::string& path) {
    // Until the file itself is met: it may have been mounted on more than once.
    while (::umount2(path.c_str(), MNT_DETACH) == 0) {
    }
    if (errno != EINVAL && errno != ENOENT) return fail_errno("cannot unmount", path, errno);
    if (::unlink(path.c_str()) != 0 && errno != ENOENT)
        return fail_errno("cannot remove", path, errno);
    return {};
}

bool space_stands(const std::string& path) {
    struct statfs info{};
    return ::statfs(path.c_str(), &info) == 0 && info.f_type == NSFS_MAGIC;
}

}  // namespace drover::network
