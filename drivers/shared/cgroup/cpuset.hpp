// Keeps tasks off the cores that other tasks have reserved. The parent cgroup has two children:
// `share` for tasks without reserved cores, and `reserve` with one cgroup per task that has some.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::drivers {

class CpusetPartition {
public:
    explicit CpusetPartition(std::string folder) : folder_{std::move(folder)} {}

    // Both functions return the cgroup for the task's processes, or the parent for the task's
    // cgroup.
    [[nodiscard]] Result<std::string> share() const;
    [[nodiscard]] Result<std::string> reserve(const std::string& name,
                                              const std::vector<std::uint32_t>& cores) const;
    // Recomputes the cores of `share`. Call this after removing a cgroup under `reserve`.
    void settle() const;

private:
    // Sets cpuset.cpus and cpuset.mems, both of which cgroup v1 requires before a process can join.
    [[nodiscard]] Result<void> make_folder(const std::string& path, const std::string& cores) const;

    std::string folder_;
};

}  // namespace drover::drivers
