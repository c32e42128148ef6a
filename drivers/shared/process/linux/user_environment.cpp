#include "drivers/shared/process/user_environment.hpp"

#include <pwd.h>

#include <algorithm>
#include <cstdlib>

#include "drivers/shared/executor/task_process.hpp"

namespace drover::drivers {

void add_user_environment(TaskOrder& order) {
    if (order.user.empty()) return;
    const auto ids = resolve_user(order.user);
    if (!ids) return;  // starting the task reports the unknown user
    std::vector<char> buffer(16384);
    passwd entry{};
    passwd* found = nullptr;
    // Several names may share a UID, so look up the name first.
    ::getpwnam_r(order.user.c_str(), &entry, buffer.data(), buffer.size(), &found);
    if (found == nullptr) ::getpwuid_r(ids->user, &entry, buffer.data(), buffer.size(), &found);
    if (found == nullptr) return;
    const std::pair<std::string, const char*> variables[]{
        {"HOME", entry.pw_dir}, {"LOGNAME", entry.pw_name}, {"USER", entry.pw_name}};
    for (const auto& [name, value] : variables) {
        const std::string prefix = name + "=";
        const auto set = std::ranges::find_if(
            order.environment, [&](const std::string& one) { return one.starts_with(prefix); });
        const char* const of_agent = order.isolation ? nullptr : std::getenv(name.c_str());
        if (set == order.environment.end()) {
            order.environment.push_back(prefix + value);
        } else if (of_agent != nullptr && *set == prefix + of_agent) {
            *set = prefix + value;
        }
    }
}

}  // namespace drover::drivers
