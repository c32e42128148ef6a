#include "drivers/shared/isolation/system_mounts.hpp"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <cerrno>

#include "drivers/shared/isolation/mount_tree.hpp"

namespace drover::drivers {
namespace {

constexpr unsigned plain = MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV | MOUNT_ATTR_NOEXEC;

Result<void> place(int root, const char* path, const char* type, const MountOptions& options,
                   unsigned attributes) {
    auto tree = new_file_system(type, options, attributes);
    if (!tree) return tl::unexpected{tree.error()};
    return attach_tree(tree->get(), root, path);
}

Result<void> make_devices(int root) {
    struct Device {
        const char* name;
        unsigned major;
        unsigned minor;
    };
    constexpr Device devices[]{{"null", 1, 3},   {"zero", 1, 5},    {"full", 1, 7},
                               {"random", 1, 8}, {"urandom", 1, 9}, {"tty", 5, 0}};
    const auto folder = find_inside(root, "/dev");
    if (!folder) return tl::unexpected{folder.error()};
    for (const Device& device : devices) {
        const int made = ::mknodat(folder->get(), device.name, S_IFCHR | 0666,
                                   ::makedev(device.major, device.minor));
        // mknodat applied the umask, so set the mode again.
        if (made != 0 || ::fchmodat(folder->get(), device.name, 0666, 0) != 0) {
            return fail_errno("cannot make the device", device.name, errno);
        }
    }
    constexpr std::pair<const char*, const char*> links[]{{"/proc/self/fd", "fd"},
                                                          {"/proc/self/fd/0", "stdin"},
                                                          {"/proc/self/fd/1", "stdout"},
                                                          {"/proc/self/fd/2", "stderr"},
                                                          {"pts/ptmx", "ptmx"}};
    for (const auto& [text, name] : links) {
        if (::symlinkat(text, folder->get(), name) != 0)
            return fail_errno("cannot link", name, errno);
    }
    return {};
}

Result<void> place_devices(int root, bool shares_host_memory) {
    constexpr unsigned with_devices = MOUNT_ATTR_NOSUID | MOUNT_ATTR_NOEXEC;
    auto placed =
        place(root, "/dev", "tmpfs", {{"mode", "0755"}, {"size", "64k"}}, with_devices)
            .and_then([&] { return make_devices(root); })
            .and_then([&] {
                const MountOptions options{{"ptmxmode", "0666"}, {"mode", "0620"}, {"gid", "5"}};
                return place(root, "/dev/pts", "devpts", options, with_devices);
            });
    if (!placed || shares_host_memory) return placed;
    return place(root, "/dev/shm", "tmpfs", {{"mode", "1777"}, {"size", "64m"}}, plain)
        .and_then([&]() -> Result<void> {
            auto queues = place(root, "/dev/mqueue", "mqueue", {}, plain);
            // The kernel may be built without POSIX message queues.
            return queues || queues.error().code != Errc::internal ? queues : Result<void>{};
        });
}

Result<void> hide(int root, const std::string& path) {
    const auto found = find_inside(root, path);
    if (!found) return {};
    struct stat info{};
    ::fstat(found->get(), &info);
    if (S_ISDIR(info.st_mode)) {
        return place(root, path.c_str(), "tmpfs", {{"mode", "0"}}, plain | MOUNT_ATTR_RDONLY);
    }
    auto nothing = copy_tree_at(root, "dev/null");
    if (!nothing) return tl::unexpected{nothing.error()};
    return attach_tree(nothing->get(), root, path);
}

Result<void> protect(int root, const std::string& path) {
    if (!find_inside(root, path)) return {};
    auto tree = copy_tree_at(root, path.substr(1));
    if (!tree) return tl::unexpected{tree.error()};
    if (auto done = restrict_tree(tree->get(), plain | MOUNT_ATTR_RDONLY, 0); !done) return done;
    return attach_tree(tree->get(), root, path);
}

}  // namespace

Result<void> mount_system_files(int root, bool shares_host_memory) {
    auto placed =
        place(root, "/proc", "proc", {}, plain)
            .and_then([&] { return place(root, "/sys", "sysfs", {}, plain | MOUNT_ATTR_RDONLY); })
            .and_then([&] { return place_devices(root, shares_host_memory); });
    for (const char* path : {"/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys"}) {
        if (placed) placed = protect(root, path);
    }
    for (const char* path :
         {"/proc/acpi", "/proc/asound", "/proc/kcore", "/proc/keys", "/proc/latency_stats",
          "/proc/sched_debug", "/proc/scsi", "/proc/sysrq-trigger", "/proc/timer_list",
          "/proc/timer_stats", "/sys/devices/virtual/powercap", "/sys/firmware"}) {
        if (placed) placed = hide(root, path);
    }
    return placed;
}

Result<void> make_dev_read_only(int root) {
    const auto devices = find_inside(root, "/dev");
    if (!devices) return tl::unexpected{devices.error()};
    mount_attr closed{};
    closed.attr_set = MOUNT_ATTR_RDONLY;
    if (::mount_setattr(devices->get(), "", AT_EMPTY_PATH, &closed, sizeof closed) == 0) return {};
    return fail_errno("cannot close", "/dev", errno);
}

}  // namespace drover::drivers
