#include "drivers/shared/executor/local_command.hpp"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <unistd.h>

#include <string>
#include <vector>

#include "drivers/shared/isolation/merged_folders.hpp"
#include "io/os/files/posix.hpp"

namespace drover::drivers {
namespace {

constexpr mode_t read_and_run = 0555;

// Returns the command's candidate paths, relative to the task directory, in the order that
// find_command() tries them.
std::vector<std::string> candidate_paths(const TaskOrder& order) {
    const std::string& command = order.command;
    if (command.starts_with(order.task_dir + "/")) {
        return {command.substr(order.task_dir.size() + 1)};
    }
    if (!command.starts_with('/')) return {"local/" + command, command};
    // For an isolated task, an absolute path is relative to the task directory.
    if (!order.isolation) return {};
    return {"." + command};
}

// Returns false if the file does not exist.
bool make_executable(int folder, const std::string& place) {
    const UniqueFd file = open_within(folder, place, O_RDONLY | O_NONBLOCK, RESOLVE_BENEATH);
    struct stat info{};
    if (!file.valid() || ::fstat(file.get(), &info) != 0 || !S_ISREG(info.st_mode)) return false;
    if (is_placeholder(info)) return false;
    // Skip a file with other hard links, since it may belong to another user.
    if ((info.st_mode & read_and_run) != read_and_run && info.st_nlink == 1) {
        (void)!::fchmod(file.get(), (info.st_mode & 07777U) | read_and_run);
    }
    return true;
}

}  // namespace

void make_local_command_executable(const TaskOrder& order) {
    const UniqueFd folder{::open(order.task_dir.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)};
    if (!folder.valid()) return;
    for (const std::string& place : candidate_paths(order)) {
        if (make_executable(folder.get(), place)) return;
    }
}

}  // namespace drover::drivers
