#include "drivers/shared/container/files/task_folders.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/files/tree_walk.hpp"

namespace drover::drivers {
namespace {

// Makes the directories that the agent created for templates and artifacts world-readable. Files
// keep the modes that the job gave them.
void open_folders_below(const UniqueFd& folder) {
    for (TreeWalk walk{folder.get()}; const auto entry = walk.next();) {
        if (entry->status.user != ::geteuid() || entry->status.mode != private_directory) continue;
        const UniqueFd inner{
            os::open_at(entry->folder, entry->name, O_RDONLY | os::only_directory | os::no_follow)};
        if (inner.valid()) os::set_mode(inner.get(), readable_directory);
    }
}

}  // namespace

Result<void> open_task_folders(const TaskSpec& spec) {
    for (const char* name : {"/local", "/secrets"}) {
        if (auto opened = make_directories(spec.task_dir + name, open_directory); !opened)
            return opened;
    }
    if (auto opened = open_shared_folder(spec.alloc_dir); !opened) return opened;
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
