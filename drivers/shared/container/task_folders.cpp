#include "drivers/shared/container/task_folders.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {
namespace {

constexpr unsigned open_to_all = 0777;
constexpr unsigned shared_by_users = 01777;

// Makes the directories that the agent created for templates and artifacts world-readable. Files
// keep the modes that the job gave them.
void open_folders_below(UniqueFd folder) {
    DIR* listing = ::fdopendir(folder.get());
    if (listing == nullptr) return;
    const int parent = folder.release();
    while (const dirent* entry = ::readdir(listing)) {
        if (!is_plain_name(entry->d_name)) continue;
        constexpr int flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
        UniqueFd inner{::openat(parent, entry->d_name, flags)};
        struct stat info{};
        if (!inner.valid() || ::fstat(inner.get(), &info) != 0) continue;
        if (info.st_uid == ::geteuid() && (info.st_mode & 07777U) == private_directory) {
            (void)!::fchmod(inner.get(), readable_directory);
        }
        open_folders_below(std::move(inner));
    }
    ::closedir(listing);
}

}  // namespace

Result<void> open_task_folders(const TaskSpec& spec) {
    const std::pair<std::string, unsigned> folders[]{
        {spec.task_dir + "/local", open_to_all},    {spec.task_dir + "/secrets", open_to_all},
        {spec.alloc_dir, shared_by_users},          {spec.alloc_dir + "/data", shared_by_users},
        {spec.alloc_dir + "/tmp", shared_by_users}, {spec.alloc_dir + "/logs", shared_by_users}};
    for (const auto& [folder, mode] : folders) {
        if (auto opened = make_directories(folder, mode); !opened) return opened;
    }
    // Change subdirectories only before the first container, so that the task's own are left alone.
    if (::access((spec.task_dir + "/container").c_str(), F_OK) == 0) return {};
    for (const char* name : {"/local", "/secrets"}) {
        const std::string folder = spec.task_dir + name;
        open_folders_below(
            UniqueFd{::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)});
    }
    return {};
}

}  // namespace drover::drivers
