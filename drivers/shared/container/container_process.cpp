#include "drivers/shared/container/container_process.hpp"

#include <sys/stat.h>

#include <ctime>
#include <sstream>

#include "drivers/shared/container/runtime/json.hpp"

namespace drover::drivers {
namespace {

constexpr const char* process_file = "process";

bool is_older_than_boot(const std::string& path) {
    struct stat info{};
    timespec uptime{};
    return ::stat(path.c_str(), &info) == 0 && ::clock_gettime(CLOCK_BOOTTIME, &uptime) == 0 &&
           info.st_mtim.tv_sec < std::time(nullptr) - uptime.tv_sec - 1;
}

}  // namespace

ContainerProcess ContainerProcess::record(const ConfigValue& container, const std::string& folder) {
    ContainerProcess process;
    const auto pid = static_cast<pid_t>(number_in(container, {"State", "Pid"}));
    process.id = identify(pid).value_or(ProcessId{0, 0, boot_id()});
    const std::string id = text_in(container, {"Id"});
    const auto groups = read_file("/proc/" + std::to_string(process.id.pid) + "/cgroup", 65536);
    process.is_verified = groups && !id.empty() && groups->contains(id);
    std::ostringstream text;
    text << process.id.pid << ' ' << process.id.start_ticks << ' ' << process.is_verified << ' '
         << process.id.boot << '\n';
    // If this write fails, the directory's mtime still reveals a host reboot.
    (void)replace_file(folder, process_file, text.str(), Durability::process_crash);
    return process;
}

ContainerProcess ContainerProcess::read(const std::string& folder) {
    std::istringstream text{read_file(folder + "/" + process_file, 4096).value_or("")};
    ContainerProcess process;
    if (text >> process.id.pid >> process.id.start_ticks >> process.is_verified >>
        process.id.boot) {
        process.is_of_earlier_boot = process.id.boot != boot_id();
        return process;
    }
    // Releases up to 0.3.0 wrote no record.
    return {{}, false, is_older_than_boot(folder)};
}

}  // namespace drover::drivers
