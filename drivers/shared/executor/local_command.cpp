#include "drivers/shared/executor/local_command.hpp"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <unistd.h>

#include <string>
#include <vector>

#include "drivers/shared/isolation/merged_folders.hpp"
#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {
namespace {

constexpr mode_t read_and_run = 0555;

// Where the command may be, relative to the task's folder; in the order of find_command().
std::vector<std::string> places_of(const TaskOrder& order) {
    const std::string& command = order.command;
    if (command.starts_with(order.task_dir + "/")) {
        return {command.substr(order.task_dir.size() + 1)};
    }
    if (!command.starts_with('/')) return {"local/" + command, command};
    // An isolated task has its own folder as root.
    if (!order.isolation) return {};
    return {"." + command};
}

// False where there is no such file.
bool make_executable(int folder, const std::string& place) {
    const UniqueFd file = open_within(folder, place, O_RDONLY | O_NONBLOCK, RESOLVE_BENEATH);
    struct stat info{};
    if (!file.valid() || ::fstat(file.get(), &info) != 0 || !S_ISREG(info.st_mode)) return false;
    if (is_placeholder(info)) return false;
    // A file with another name may be somebody else's.
    if ((info.st_mode & read_and_run) != read_and_run && info.st_nlink == 1) {
        (void)!::fchmod(file.get(), (info.st_mode & 07777U) | read_and_run);
    }
    return true;
}

}  // namespace

void make_own_program_executable(const TaskOrder& order) {
    const UniqueFd folder{::open(order.task_dir.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)};
    if (!folder.valid()) return;
    for (const std::string& place : places_of(order)) {
        if (make_executable(folder.get(), place)) return;
    }
}

}  // namespace drover::drivers
