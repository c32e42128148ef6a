// Only Linux has cgroups, so no process is in one here.
#include "drivers/shared/cgroup/cgroup.hpp"

namespace drover::drivers {

CgroupTree::CgroupTree(std::string /*parent*/, std::string /*files*/) {}

Result<void> CgroupTree::check() const { return fail(Errc::unsupported, "only Linux has cgroups"); }

std::optional<Cgroup> cgroup_of(pid_t /*process*/) { return std::nullopt; }

CgroupUsage Cgroup::use() const { return {}; }

std::string Cgroup::file(const std::string& /*name*/) const { return {}; }

}  // namespace drover::drivers
