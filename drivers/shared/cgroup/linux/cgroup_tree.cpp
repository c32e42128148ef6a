#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <iterator>
#include <sstream>

#include "drivers/shared/cgroup/cgroup.hpp"
#include "drivers/shared/cgroup/cpuset.hpp"
#include "engine/base/strings.hpp"
#include "io/os/files/kernel_file.hpp"

namespace drover::drivers {
namespace {

constexpr std::int64_t bytes_per_mib = 1024 * 1024;
constexpr std::int64_t period_us = 100'000;

// cpu.shares (v1) ranges from 2 to 262,144, and cpu.weight (v2) from 1 to 10,000.
std::int64_t shares_of(std::int64_t mhz) { return std::clamp<std::int64_t>(mhz, 2, 262'144); }

// Scales MHz to a weight, so that the whole machine's capacity fits into the weight range.
std::int64_t weight_of(std::int64_t mhz) {
    constexpr std::int64_t most = 10'000;
    constexpr std::int64_t mhz_of_a_fast_core = 4'000;
    const std::int64_t all = std::max(::sysconf(_SC_NPROCESSORS_CONF) * mhz_of_a_fast_core, most);
    return std::clamp<std::int64_t>((mhz * most + all / 2) / all, 1, most);
}

std::int64_t quota_us(double processors) {
    return std::max<std::int64_t>(
        static_cast<std::int64_t>(processors * static_cast<double>(period_us)), 1000);
}

struct Setting {
    const char* file;
    std::string value;
    bool needed = true;  // if false, the setting is skipped on a kernel that lacks it
};

std::vector<Setting> memory_settings(const CgroupLimits& limits, bool unified) {
    const std::int64_t hard = std::max(limits.memory_mib, limits.memory_max_mib) * bytes_per_mib;
    if (hard == 0) return {};
    const std::string sure = std::to_string(limits.memory_mib * bytes_per_mib);
    if (limits.memory_max_mib < 0) {
        return {{unified ? "memory.low" : "memory.soft_limit_in_bytes", sure, unified}};
    }
    const std::string most = std::to_string(hard);
    if (unified) {
        return {{"memory.max", most}, {"memory.low", sure}, {"memory.swap.max", "0", false}};
    }
    return {{"memory.limit_in_bytes", most},
            {"memory.memsw.limit_in_bytes", most, false},
            {"memory.soft_limit_in_bytes", sure, false}};
}

std::vector<Setting> settings_of(const CgroupLimits& limits, bool unified) {
    auto settings = memory_settings(limits, unified);
    if (limits.cpu_mhz > 0) {
        settings.push_back(unified
                               ? Setting{"cpu.weight", std::to_string(weight_of(limits.cpu_mhz))}
                               : Setting{"cpu.shares", std::to_string(shares_of(limits.cpu_mhz))});
    }
    if (limits.processors > 0) {
        const std::string quota = std::to_string(quota_us(limits.processors));
        const std::string period = std::to_string(period_us);
        if (unified) {
            settings.push_back({"cpu.max", quota + " " + period});
        } else {
            settings.push_back({"cpu.cfs_period_us", period});
            settings.push_back({"cpu.cfs_quota_us", quota});
        }
    }
    if (limits.processes_max > 0) {
        settings.push_back({"pids.max", std::to_string(limits.processes_max)});
    }
    return settings;
}

// In cgroup v1, a new cpuset is empty and accepts no process until it is given cores.
Result<void> inherit_cores(const std::string& folder) {
    if (!line_of(folder + "/cpuset.cpus").empty()) return {};
    const std::string above = folder.substr(0, folder.rfind('/'));
    if (auto inherited = inherit_cores(above); !inherited) return inherited;
    for (const char* file : {"cpuset.cpus", "cpuset.mems"}) {
        auto set = write_value(folder, file, line_of(above + "/" + file));
        if (!set) return set;
    }
    return {};
}

bool has(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

// The agent moves to this child cgroup if its own cgroup must hold the tasks' cgroups.
// above_units() treats the name as a systemd unit, so the tasks' parent cgroup stays the same.
constexpr const char* agent_cgroup = "/drover.scope";

std::vector<std::string> words_in(const std::string& path) {
    std::istringstream text{read_file(path, 16U << 20U).value_or("")};
    return {std::istream_iterator<std::string>{text}, {}};
}

// In cgroup v2, only the root cgroup may both contain processes and delegate controllers. If the
// agent is in `folder`, as in a container, this moves all processes there to a child cgroup.
void move_processes_to_child(const std::string& folder) {
    const std::string self = std::to_string(::getpid());
    const bool first = !has(folder + "/cgroup.type");
    auto processes = words_in(folder + "/cgroup.procs");
    if (first || std::ranges::find(processes, self) == processes.end()) return;
    if (!make_directories(folder + agent_cgroup)) return;
    constexpr int rounds_max = 10;  // processes may fork while they are being moved
    for (int round = 0; round < rounds_max && !processes.empty(); ++round) {
        for (const auto& process : processes) {
            (void)write_value(folder + agent_cgroup, "cgroup.procs", process);
        }
        processes = words_in(folder + "/cgroup.procs");
    }
}

// Enables the controllers for the children of a cgroup.
Result<void> enable_controllers(const std::string& folder) {
    const auto given = words_in(folder + "/cgroup.subtree_control");
    for (const char* controller : {"cpu", "memory", "pids", "cpuset"}) {
        if (std::ranges::find(given, controller) != given.end()) continue;
        move_processes_to_child(folder);
        auto done = write_value(folder, "cgroup.subtree_control", std::string{"+"} + controller);
        const bool needed = std::string_view{controller} != "cpuset";
        if (!done && needed) return done;
    }
    return {};
}

}  // namespace

std::vector<std::pair<std::string, std::string>> groups_in(const std::string& text) {
    std::vector<std::pair<std::string, std::string>> groups;
    for (const std::string& line : split<std::string>(text, '\n')) {
        const auto first = line.find(':');
        const auto second = line.find(':', first + 1);
        if (second == std::string::npos) continue;
        // The line of cgroup v2 names no controller, and gives one empty name.
        for (const std::string& controller :
             split<std::string>(line.substr(first + 1, second - first - 1), ','))
            groups.emplace_back(controller, line.substr(second + 1));
    }
    return groups;
}

std::string above_units(const std::string& group) {
    std::string above;
    for (const std::string& part : split<std::string>(group, '/', EmptyParts::skip)) {
        const bool unit =
            part.ends_with(".slice") || part.ends_with(".service") || part.ends_with(".scope");
        if (unit) break;
        above += "/" + part;
    }
    return above;
}

CgroupTree::CgroupTree(std::string parent, std::string files) : root_{files + "/sys/fs/cgroup"} {
    unified_ = has(root_ + "/cgroup.controllers");
    constexpr std::array wanted{"cpu", "cpuacct", "memory", "pids", "cpuset", "freezer"};
    for (const auto& [controller, own] :
         groups_in(read_file(files + "/proc/self/cgroup", 65536).value_or(""))) {
        const std::string group = above_units(own) + "/" + parent;
        if (unified_ && controller.empty()) hierarchies_.push_back({"", root_ + group});
        if (unified_ || std::ranges::find(wanted, controller) == wanted.end()) continue;
        const std::string folder = root_ + "/" + controller;
        if (has(folder)) hierarchies_.push_back({controller, folder + group});
    }
}

Result<void> CgroupTree::make_parent(const Hierarchy& hierarchy) const {
    if (auto made = make_directories(hierarchy.folder); !made) return made;
    if (!unified_) {
        return hierarchy.controller == "cpuset" ? inherit_cores(hierarchy.folder) : Result<void>{};
    }
    std::vector<std::string> steps{root_};
    for (const auto& name : std::filesystem::path{hierarchy.folder.substr(root_.size() + 1)}) {
        steps.push_back(steps.back() + "/" + name.string());
    }
    steps.push_back(hierarchy.folder + "/share");
    steps.push_back(hierarchy.folder + "/reserve");
    for (const auto& step : steps) {
        if (auto made = make_directories(step); !made) return made;
        if (auto given = enable_controllers(step); !given) return given;
    }
    return {};
}

Result<void> CgroupTree::check() const {
    if (hierarchies_.empty()) return fail(Errc::unsupported, "this host has no control groups");
    for (const auto& hierarchy : hierarchies_) {
        if (auto made = make_parent(hierarchy); !made) return made;
    }
    const auto limits_memory = [](const Hierarchy& one) {
        return one.controller.empty() || one.controller == "memory";
    };
    if (std::ranges::none_of(hierarchies_, limits_memory)) {
        return fail(Errc::unsupported, "this host has no control groups for memory");
    }
    return {};
}

Result<Cgroup> CgroupTree::make(const std::string& name, const CgroupLimits& limits) const {
    std::vector<std::string> folders;
    for (const auto& hierarchy : hierarchies_) {
        if (auto made = make_parent(hierarchy); !made) return tl::unexpected{made.error()};
        std::string folder = unified_ ? hierarchy.folder + "/share" : hierarchy.folder;
        if (has(hierarchy.folder + "/cpuset.cpus")) {
            const CpusetPartition partition{hierarchy.folder};
            auto part =
                limits.cores.empty() ? partition.share() : partition.reserve(name, limits.cores);
            if (!part) return tl::unexpected{part.error()};
            folder = std::move(*part);
        }
        const bool complete = hierarchy.controller == "cpuset" || folder.ends_with("/" + name);
        if (!complete) folder += "/" + name;
        if (auto made = make_directories(folder); !made) return tl::unexpected{made.error()};
        folders.push_back(std::move(folder));
    }
    Cgroup group{std::move(folders)};
    for (const auto& setting : settings_of(limits, unified_)) {
        const std::string path = group.file(setting.file);
        if (path.empty() && !setting.needed) continue;
        const auto set =
            path.empty()
                ? fail(Errc::unsupported, std::string{"this host has no "} + setting.file)
                : write_value(path.substr(0, path.rfind('/')), setting.file, setting.value);
        if (set || !setting.needed) continue;
        group.remove();
        return tl::unexpected{set.error()};
    }
    return group;
}

}  // namespace drover::drivers
