// See drivers/shared/fingerprint/machine.hpp. usage.cpp has the figures that change.
#include "drivers/shared/fingerprint/machine.hpp"

#include <linux/landlock.h>
#include <sched.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "engine/base/strings.hpp"
#include "io/os/files/kernel_file.hpp"
#include "io/os/processes/signals.hpp"

namespace drover::drivers {

void find_system(NodeFacts& facts) {
    const long landlock =
        ::syscall(SYS_landlock_create_ruleset, nullptr, 0, LANDLOCK_CREATE_RULESET_VERSION);
    if (landlock > 0) facts.attributes["kernel.landlock"] = "v" + std::to_string(landlock);
    auto release = read_file("/etc/os-release", 65536);
    if (!release) release = read_file("/usr/lib/os-release", 65536);
    auto values = parse_os_release(release.value_or(std::string{}));
    if (!values["ID"].empty()) facts.attributes["os.name"] = values["ID"];
    std::string version = values["VERSION_ID"];
    // Debian names its point releases only here.
    const std::string debian = line_of("/etc/debian_version");
    if (values["ID"] == "debian" && debian.starts_with(version)) version = debian;
    if (!version.empty()) facts.attributes["os.version"] = version;
    facts.attributes["os.signals"] = signal_list();
    if (::access("/sys/fs/cgroup/cgroup.controllers", F_OK) == 0) {
        facts.attributes["os.cgroups.version"] = "2";
    } else if (::access("/sys/fs/cgroup/memory", F_OK) == 0) {
        facts.attributes["os.cgroups.version"] = "1";
    }
    std::string id = line_of("/etc/machine-id");
    if (id.size() == 32) {
        for (const std::size_t at : {8U, 13U, 18U, 23U}) id.insert(at, "-");
        facts.attributes["unique.host_id"] = id;
    }
}

// The device or remote share that holds a path: the longest mount point above it.
std::string volume_of(const std::string& path) {
    const auto mounts = read_file("/proc/self/mounts", 16U << 20U).value_or("");
    std::string volume;
    std::size_t longest = 0;
    for (const std::string_view line : split(mounts, '\n')) {
        const auto fields = split<std::string>(line, ' ');
        if (fields.size() < 3) continue;
        const std::string& mount = fields[1];
        const bool above = mount == "/" || path == mount || path.starts_with(mount + "/");
        if (above && mount.size() >= longest) {
            longest = mount.size();
            volume = fields[0];
        }
    }
    return volume;
}

Topology machine_topology() { return read_topology("/sys"); }

CpuInfo processor_info() {
    return parse_cpuinfo(read_file("/proc/cpuinfo", 16U << 20U).value_or(""));
}

// The agent offers only the cores in its own CPU affinity mask.
std::vector<std::uint32_t> assignable_cores(const std::vector<std::uint32_t>& all) {
    std::vector<cpu_set_t> mask(64);
    const std::size_t size = mask.size() * sizeof(cpu_set_t);
    if (::sched_getaffinity(0, size, mask.data()) != 0) return all;
    std::vector<std::uint32_t> open;
    for (const std::uint32_t core : all) {
        if (CPU_ISSET_S(core, size, mask.data())) open.push_back(core);
    }
    return open;
}

}  // namespace drover::drivers
