#include "agent/client/volumes/ext4_plugin.hpp"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

#include "agent/client/volumes/directory_plugin.hpp"
#include "agent/client/volumes/program_plugin.hpp"
#include "engine/schema/objects/host_volumes.hpp"
#include "io/disk/disk_space.hpp"
#include "io/os/files/posix.hpp"

namespace drover::agent::volumes {
namespace {

constexpr std::int64_t ext4_bytes_min = std::int64_t{16} << 20;
constexpr Duration ext4_tool_timeout = std::chrono::hours{6};  // for the copy of a large image

std::string image_of(const std::string& path) { return path + ".img"; }
std::string draft_of(const std::string& path) { return path + ".new"; }

// The agent's PATH may lack the sbin directories. Returns the bare name if the tool is missing.
std::string system_tool(const std::string& name) {
    for (const char* const directory : {"/usr/sbin/", "/usr/bin/", "/sbin/", "/bin/"}) {
        if (::access((directory + name).c_str(), X_OK) == 0) return directory + name;
    }
    return name;
}

Result<void> run_tool(std::vector<std::string> command) {
    command.front() = system_tool(command.front());
    return output_of(std::move(command), {}, ext4_tool_timeout).map([](const std::string&) {});
}

bool is_mounted(const std::string& path) {
    struct stat own{}, parent{};
    return ::stat(path.c_str(), &own) == 0 && ::stat((path + "/..").c_str(), &parent) == 0 &&
           own.st_dev != parent.st_dev;
}

Result<void> allocate_image(const std::string& image, std::int64_t bytes) {
    const drivers::UniqueFd file = drivers::open_private(AT_FDCWD, image, O_WRONLY);
    if (!file.valid()) return drivers::fail_errno("cannot open", image, errno);
    const int error = ::posix_fallocate(file.get(), 0, bytes);
    if (error == 0 && ::fsync(file.get()) == 0) return {};
    return drivers::fail_errno("cannot allocate", image, error != 0 ? error : errno);
}

// Removing the directory also detaches the mount's copies in the namespaces of other tasks.
Result<void> unmount(const std::string& path) {
    if (is_mounted(path) && ::umount2(path.c_str(), UMOUNT_NOFOLLOW) != 0)
        return drivers::fail_errno("cannot unmount", path, errno);
    return drivers::remove_tree(path);
}

// Zeroing inode tables through the loop device would punch holes into the image.
Result<void> mount_writable(const std::string& path) {
    if (is_mounted(path)) return run_tool({"mount", "-o", "remount,rw", path});
    if (auto made = drivers::make_directories(path); !made) return made;
    return run_tool(
        {"mount", "-t", "ext4", "-o", "loop,nosuid,nodev,noinit_itable", image_of(path), path});
}

// The commands fill a draft, which then replaces the image. A crash leaves the old image whole.
Result<void> replace_image(const std::string& path, std::int64_t bytes,
                           const std::vector<std::vector<std::string>>& commands) {
    const std::string draft = draft_of(path), directory = path.substr(0, path.rfind('/'));
    ::unlink(draft.c_str());
    if (const auto space = io::disk_space(directory);
        space && std::cmp_greater_equal(bytes, space->free_bytes))
        return fail(Errc::conflict, "the image needs " + std::to_string(bytes) + " bytes in " +
                                        directory + io::told_space(directory));
    Result<void> done = allocate_image(draft, bytes);
    for (const auto& command : commands) done = done.and_then([&] { return run_tool(command); });
    // The tools may have punched holes.
    done = done.and_then([&] { return allocate_image(draft, bytes); }).and_then([&] {
        return unmount(path);
    });
    const drivers::UniqueFd parent{::open(directory.c_str(), O_RDONLY | O_CLOEXEC)};
    if (done &&
        (::rename(draft.c_str(), image_of(path).c_str()) != 0 || ::fsync(parent.get()) != 0))
        done = drivers::fail_errno("cannot rename", draft, errno);
    ::unlink(draft.c_str());
    return done;
}

Result<void> provide_file_system(const std::string& path, const schema::HostVolume& volume,
                                 std::int64_t bytes) {
    const std::string image = image_of(path), draft = draft_of(path);
    struct stat stored{};
    if (::stat(image.c_str(), &stored) != 0) {
        if (must_exist(volume) || errno != ENOENT)
            return drivers::fail_errno("cannot find", image, errno);
        return replace_image(path, bytes,
                             {{"mkfs.ext4", "-q", "-F", "-m", "0", "-T", "default", "-E",
                               "nodiscard", draft}})
            .and_then([&] { return mount_writable(path); });
    }
    if (auto mounted = mount_writable(path); !mounted || stored.st_size >= bytes) return mounted;
    const auto grown =
        replace_image(path, bytes,
                      {{"mount", "-o", "remount,ro", path},
                       {"dd", "if=" + image, "of=" + draft, "bs=1M", "conv=notrunc,sparse"},
                       {"e2fsck", "-f", "-n", draft},
                       {"resize2fs", "-f", draft}});
    const auto mounted = mount_writable(path);
    return grown ? mounted : grown;
}

}  // namespace

bool supports_ext4() {
    return ::geteuid() == 0 && ::access("/dev/loop-control", W_OK) == 0 &&
           system_tool("mkfs.ext4").starts_with('/');
}

Result<Created> create_ext4(const std::string& path, const schema::HostVolume& volume) {
    if (!supports_ext4())
        return fail(Errc::unsupported,
                    "the plugin ext4 needs root, loop devices and the package e2fsprogs");
    const std::int64_t bytes = schema::reserved_bytes(volume);
    if (bytes < ext4_bytes_min)
        return fail(Errc::invalid_argument, "capacity_min is " + std::to_string(bytes) +
                                                " bytes; the plugin ext4 needs at least 16MiB");
    const bool is_new = !must_exist(volume) && ::access(image_of(path).c_str(), F_OK) != 0;
    auto created = provide_file_system(path, volume, bytes).and_then([&] {
        return create_directory(path + "/data", volume);
    });
    if (created) created->bytes = bytes;
    if (!created && is_new) (void)delete_ext4(path);
    return created;
}

Result<void> delete_ext4(const std::string& path) {
    if (auto unmounted = unmount(path); !unmounted) return unmounted;
    for (const std::string& part : {image_of(path), draft_of(path)}) {
        if (auto removed = drivers::remove_tree(part); !removed) return removed;
    }
    return {};
}

}  // namespace drover::agent::volumes
