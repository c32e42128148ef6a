#include "drivers/shared/container/container_cores.hpp"

#include <unistd.h>

#include "drivers/shared/cgroup/cgroup.hpp"
#include "drivers/shared/cgroup/cpuset.hpp"
#include "drivers/shared/container/container_labels.hpp"
#include "io/os/files/kernel_file.hpp"

namespace drover::drivers {
namespace {

struct CpusetPlace {
    std::string hierarchy;  // the hierarchy's mount point
    std::string group;
};

std::optional<CpusetPlace> cpuset_place_of(const std::string& process) {
    const std::string root = "/sys/fs/cgroup";
    const bool unified = ::access((root + "/cgroup.controllers").c_str(), F_OK) == 0;
    const std::string lines = read_file("/proc/" + process + "/cgroup", 65536).value_or("");
    for (const auto& [controller, group] : groups_in(lines)) {
        if (unified && controller.empty()) return CpusetPlace{root, group};
        if (!unified && controller == "cpuset") return CpusetPlace{root + "/cpuset", group};
    }
    return std::nullopt;
}

}  // namespace

std::string join_core_partition(const TaskSpec& spec) {
    const auto own = spec.control_groups.empty() ? std::nullopt : cpuset_place_of("self");
    if (!own) return {};
    const std::string folder = own->hierarchy + above_units(own->group) + "/" + spec.control_groups;
    if (::access((folder + "/cpuset.cpus").c_str(), F_OK) != 0) return {};
    const CpusetPartition partition{folder};
    if (spec.limits.cores.empty()) return partition.share().value_or("");
    const std::string name = spec.alloc_id + "." + spec.task + "." + attempt_text(spec) + ".scope";
    return partition.reserve(name, spec.limits.cores).value_or("");
}

void leave_core_partition(const std::string& folder) {
    if (!folder.empty()) Cgroup{{folder}}.remove();
}

std::optional<SharedCores> SharedCores::of(const std::string& folder, const std::string& container,
                                           const ContainerProcess& process) {
    if (!folder.ends_with("/share") || !process.is_verified) return std::nullopt;
    const auto place = cpuset_place_of(std::to_string(process.id.pid));
    const std::size_t named = place ? place->group.find(container) : std::string::npos;
    if (named == std::string::npos) return std::nullopt;
    SharedCores cores;
    cores.share_ = folder;
    // The process may be in a child cgroup of the container's cgroup.
    cores.group_ = place->hierarchy + place->group.substr(0, place->group.find('/', named));
    return cores;
}

void SharedCores::apply() const {
    const std::string cores = line_of(share_ + "/cpuset.cpus");
    if (cores.empty() || cores == line_of(group_ + "/cpuset.cpus")) return;
    (void)write_value(group_, "cpuset.cpus", cores);  // fails once the container has exited
}

}  // namespace drover::drivers
