// Reads how often the OOM killer has run.
#include <fstream>

#include "agent/client/task_dir/crash_log.hpp"

namespace drover::agent {

OomCount read_oom_count() {
    OomCount count{"unknown", 0};
    std::ifstream{"/proc/sys/kernel/random/boot_id"} >> count.boot_id;
    std::ifstream counters{"/proc/vmstat"};
    std::uint64_t value = 0;
    for (std::string name; counters >> name >> value;) {
        if (name == "oom_kill") count.kills = value;
    }
    return count;
}

}  // namespace drover::agent
