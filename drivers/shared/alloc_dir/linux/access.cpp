// Gives users access to the directories of allocations, and mounts the tmpfs for secrets.
#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <set>

#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "drivers/shared/os/directory_access.hpp"
#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/processes/user.hpp"

namespace drover::drivers {
namespace {

std::string above(const std::string& path) { return path.substr(0, path.rfind('/')); }

std::vector<std::string> entries_of(const std::string& path) {
    auto names = os::names_in(path).value_or(std::vector<std::string>{});
    std::erase_if(names, [](const std::string& name) { return !is_plain_name(name); });
    return names;
}

}  // namespace

Result<void> let_user_in(const std::string& task_dir, const std::string& user, bool has_own_root) {
    if (::geteuid() != 0) return {};
    const auto ids = resolve_user(user.empty() ? "0" : user);
    if (!ids) return tl::unexpected{ids.error()};
    // A task that starts as root may change to any user.
    const bool is_root = ids->user == 0;
    for (const auto& [name, mode] : {std::pair{"/local", open_directory},
                                     {"/tmp", sticky_directory},
                                     {"/secrets", open_directory}}) {
        auto given = is_root ? make_directories(task_dir + name, mode)
                             : chown_directory(task_dir + name, ids->user, ids->group);
        if (!given) return given;
    }
    const std::string allocation = above(task_dir);
    if (auto opened = make_directories(task_dir, is_root ? readable_directory : sticky_directory);
        !opened)
        return opened;
    if (auto opened = open_shared_folder(allocation + "/alloc"); !opened) return opened;
    if (is_root || has_own_root) return {};
    // Last, when nothing in there is still to be arranged.
    if (auto opened = allow_traversal(allocation, ids->user); !opened) return opened;
    const std::string root = above(allocation);
    if (auto opened = allow_traversal_for_all(root); !opened) return opened;
    const bool in_data_dir = ::access((above(root) + "/client/client-id").c_str(), F_OK) == 0;
    return in_data_dir ? allow_traversal_for_all(above(root)) : Result<void>{};
}

namespace {

// The owners of its tasks' secrets, but for the agent's own user.
std::set<uid_t> other_users(const std::string& allocation) {
    std::set<uid_t> users;
    for (const std::string& task : entries_of(allocation)) {
        struct stat info{};
        if (::lstat((allocation + "/" + task + "/secrets").c_str(), &info) == 0 &&
            info.st_uid != ::geteuid()) {
            users.insert(info.st_uid);
        }
    }
    return users;
}

}  // namespace

bool close_allocations(const std::string& root) {
    bool passage = false;
    for (const std::string& name : entries_of(root)) {
        const std::string allocation = root + "/" + name;
        const auto status = os::status_of(allocation, os::no_follow);
        if (!status || !status->is_directory()) continue;
        // The mask of an access list shows as the group's bits.
        if ((status->mode & 0067U) == 0) {
            passage = passage || (status->mode & S_IXGRP) != 0;
            continue;
        }
        const std::set<uid_t> users = other_users(allocation);
        for (const uid_t user : users) (void)allow_traversal(allocation, user);
        passage = passage || !users.empty();
        if (users.empty()) os::set_mode(allocation, private_directory);
    }
    return passage;
}

Result<bool> AllocDir::mount_secrets(const std::string& name, int mebibytes) const {
    // The task's user may have put a link in the folder's place.
    const UniqueFd folder{
        ::open(secrets(name).c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)};
    struct stat own{}, parent{};
    if (!folder.valid() || ::fstat(folder.get(), &own) != 0 ||
        ::stat(task(name).c_str(), &parent) != 0)
        return fail_errno("cannot examine", secrets(name), errno);
    const std::string place = "/proc/self/fd/" + std::to_string(folder.get());
    if (own.st_dev != parent.st_dev || !entries_of(place).empty()) return false;
    // Empty files take kernel memory too: there may be one file for each page of 4 KiB.
    const std::string options = "mode=0700,size=" + std::to_string(mebibytes) +
                                "m,nr_inodes=" + std::to_string(std::int64_t{mebibytes} * 256) +
                                ",uid=" + std::to_string(own.st_uid) +
                                ",gid=" + std::to_string(own.st_gid);
    const auto mount_with = [&](const std::string& all) {
        return ::mount("tmpfs", place.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, all.c_str()) == 0;
    };
    if (mount_with(options + ",noswap") || mount_with(options)) return true;  // since Linux 6.4
    return fail_errno("cannot mount a tmpfs on", secrets(name), errno);
}

}  // namespace drover::drivers
