#include "io/os/processes/spawn.hpp"

#include <cstdlib>
#include <map>
#include <mutex>

#include "io/os/processes/windows/child.hpp"

namespace drover::drivers {
namespace {

// A child's handle keeps its exit code until wait_for_child() reads it.
std::mutex children_mutex;
std::map<pid_t, Child> children;

}  // namespace

Result<pid_t> spawn_program(const Spawn& plan, const std::string& what) {
    const char* const path = std::getenv("PATH");
    Spawn found = plan;
    found.command.front() =
        find_program(plan.command.front(), folders_in_path(path != nullptr ? path : ""));
    if (found.command.front().empty())
        return fail_errno(what.empty() ? "cannot run" : "cannot start " + what,
                          plan.command.front(), ENOENT);
    auto child = create_child(found);
    if (!child) return tl::unexpected{child.error()};
    child->resume();
    const pid_t pid = child->pid;
    const std::lock_guard lock{children_mutex};
    children.emplace(pid, std::move(*child));
    return pid;
}

int wait_for_child(pid_t child) {
    std::unique_lock lock{children_mutex};
    const auto found = children.extract(child);
    lock.unlock();
    return found ? static_cast<int>(found.mapped().exit_code(INFINITE).value_or(1)) : 1;
}

}  // namespace drover::drivers
