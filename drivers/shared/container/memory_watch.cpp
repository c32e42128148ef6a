#include "drivers/shared/container/memory_watch.hpp"

#include <fcntl.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <cstdint>
#include <sstream>

namespace drover::drivers {
namespace {

constexpr const char* hierarchy = "/sys/fs/cgroup/memory";

// Finds the memory cgroup in a line such as "9:memory:/docker/ID".
std::string group_of(pid_t process) {
    const auto content = read_file("/proc/" + std::to_string(process) + "/cgroup", 65536);
    std::istringstream lines{content.value_or("")};
    for (std::string line; std::getline(lines, line);) {
        const auto found = line.find(":memory:/");
        if (found != std::string::npos) return hierarchy + line.substr(found + 8);
    }
    return {};
}

}  // namespace

std::unique_ptr<MemoryWatch> MemoryWatch::of(pid_t process) {
    const std::string group = process > 0 ? group_of(process) : std::string{};
    if (group.empty()) return nullptr;
    UniqueFd events{::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)};
    const UniqueFd control{::open((group + "/memory.oom_control").c_str(), O_RDONLY | O_CLOEXEC)};
    const UniqueFd order{::open((group + "/cgroup.event_control").c_str(), O_WRONLY | O_CLOEXEC)};
    if (!events.valid() || !control.valid() || !order.valid()) return nullptr;
    const std::string registration =
        std::to_string(events.get()) + " " + std::to_string(control.get());
    if (!write_fully(order.get(), registration, group)) return nullptr;
    return std::unique_ptr<MemoryWatch>{new MemoryWatch{group, std::move(events)}};
}

bool MemoryWatch::was_oom_killed() {
    std::uint64_t count = 0;
    if (::read(events_.get(), &count, sizeof count) != sizeof count) return false;
    // Removing the cgroup also signals the eventfd.
    const bool removed = ::access(group_.c_str(), F_OK) != 0;
    return count > (removed ? 1 : 0);
}

}  // namespace drover::drivers
