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
#include <filesystem>
#include <thread>

#include "io/os/files/kernel_file.hpp"
#include "io/os/files/posix.hpp"

namespace drover::network {
namespace {

using drivers::fail_errno;
using drivers::UniqueFd;

// Makes the directory a shared mount, so that unmounting a namespace propagates to all other mount
// namespaces.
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

// The namespace is created on a temporary thread, so that no other thread of the agent ends up
// inside it.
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

Result<void> create_netns(const std::string& folder, const std::string& name) {
    if (auto shared = share(folder); !shared) return shared;
    const std::string path = folder + "/" + name;
    const UniqueFd file{::open(path.c_str(), O_RDONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0444)};
    if (!file.valid() && errno != EEXIST) return fail_errno("cannot create", path, errno);
    const int error = make_and_mount(path);
    if (error == 0) return {};
    ::unlink(path.c_str());
    return fail_errno("cannot make the network namespace", path, error);
}

Result<void> bind_netns(const std::string& source, const std::string& folder,
                        const std::string& name) {
    const std::string path = folder + "/" + name;
    if (std::error_code ignored; std::filesystem::equivalent(source, path, ignored)) return {};
    if (auto shared = share(folder); !shared) return shared;
    const UniqueFd file{::open(path.c_str(), O_RDONLY | O_CREAT | O_CLOEXEC, 0444)};
    if (::mount(source.c_str(), path.c_str(), "none", MS_BIND, nullptr) == 0) return {};
    return fail_errno("cannot bind the network namespace", path, errno);
}

Result<void> remove_netns(const std::string& path) {
    // The loop unmounts every layer, because the file may have been mounted on more than once.
    while (::umount2(path.c_str(), MNT_DETACH) == 0) {
    }
    if (errno != EINVAL && errno != ENOENT) return fail_errno("cannot unmount", path, errno);
    if (::unlink(path.c_str()) != 0 && errno != ENOENT)
        return fail_errno("cannot remove", path, errno);
    return {};
}

bool netns_exists(const std::string& path) {
    struct statfs info{};
    return ::statfs(path.c_str(), &info) == 0 && info.f_type == NSFS_MAGIC;
}

}  // namespace drover::network
