#include "drivers/shared/container/files/pinned_paths.hpp"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "drivers/shared/container/files/host_path.hpp"
#include "io/os/directory.hpp"
#include "io/os/file.hpp"

namespace drover::drivers {
namespace {

void let_go(const std::string& place) {
    ::umount2(place.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW);
    if (::rmdir(place.c_str()) != 0) ::unlink(place.c_str());
}

// Rejects paths that tasks may not mount, such as driver directories and other tasks' secrets.
Result<void> check_place(const std::string& allocation, const std::string& task_dir,
                         const std::string& place) {
    const std::string below =
        place.size() > allocation.size() ? place.substr(allocation.size() + 1) : std::string{};
    const auto slash = below.find('/');
    const std::string rest = slash == std::string::npos ? std::string{} : below.substr(slash + 1);
    const std::string folder = rest.substr(0, rest.find('/'));
    const bool is_shared = below == "alloc" || below.starts_with("alloc/");
    const bool is_own = place == task_dir || place.starts_with(task_dir + "/");
    const bool is_open = folder == "local" || folder == "tmp" || (is_own && folder == "secrets") ||
                         (is_own && folder != "executor" && folder != "container");
    if (is_shared || is_open) return {};
    return fail(Errc::permission_denied,
                place + " is not for tasks; name a folder below local or ../alloc");
}

// Opens the path, and creates it and its parents as directories if they are missing.
Result<UniqueFd> open_or_make(const std::string& allocation, const std::string& path) {
    auto found = open_beneath(allocation, path, O_PATH);
    if (found || found.error().code != Errc::not_found) return found;
    const auto slash = path.rfind('/');
    const std::string name = path.substr(slash + 1);
    if (slash == std::string::npos || !is_plain_name(name)) return found;
    const auto parent = open_or_make(allocation, path.substr(0, slash));
    if (!parent) return tl::unexpected{parent.error()};
    if (::mkdirat(parent->get(), name.c_str(), 0777) == 0) {
        ::fchmodat(parent->get(), name.c_str(), 0777, 0);
    } else if (errno != EEXIST) {
        return fail_errno("cannot create", path, errno);
    }
    return open_beneath(allocation, path, O_PATH);
}

}  // namespace

PinnedPaths::PinnedPaths(std::string folder) : folder_{std::move(folder)} {
    for (const std::string& name : os::names_in(folder_).value_or(std::vector<std::string>{})) {
        if (name.starts_with("held-")) let_go(folder_ + "/" + name);
    }
}

PinnedPaths::~PinnedPaths() {
    for (const std::string& place : mounted_) let_go(place);
}

Result<std::string> PinnedPaths::hold(const std::string& task_dir, const std::string& path,
                                      bool engine_is_ours) {
    const std::string allocation = task_dir.substr(0, task_dir.rfind('/'));
    const std::string from_there = task_dir.substr(allocation.size() + 1) + "/" + path;
    const auto found = open_or_make(allocation, from_there);
    if (!found) return tl::unexpected{found.error()};
    std::string place = os::path_of(found->get());
    // The allocation directory's own path may contain symlinks.
    const UniqueFd root{::open(allocation.c_str(), O_PATH | O_CLOEXEC)};
    const std::string real_allocation = os::path_of(root.get());
    const std::string real_task = real_allocation + task_dir.substr(allocation.size());
    if (auto fine = check_place(real_allocation, real_task, place); !fine) {
        return tl::unexpected{fine.error()};
    }
    if (engine_is_ours && ::geteuid() != 0) return place;
    if (auto made = make_directories(folder_); !made) return tl::unexpected{made.error()};
    const std::string target = folder_ + "/held-" + std::to_string(mounted_.size());
    struct stat info{};
    if (::fstat(found->get(), &info) != 0) return fail_errno("cannot examine", place, errno);
    if (S_ISDIR(info.st_mode)) {
        ::mkdir(target.c_str(), private_directory);
    } else {
        (void)open_private(AT_FDCWD, target, O_WRONLY);
    }
    const std::string source = "/proc/self/fd/" + std::to_string(found->get());
    if (::mount(source.c_str(), target.c_str(), nullptr, MS_BIND, nullptr) != 0) {
        const int error = errno;
        let_go(target);
        return fail_errno("cannot mount (relative volumes need an agent that runs as root)", place,
                          error);
    }
    mounted_.push_back(target);
    return target;
}

}  // namespace drover::drivers
