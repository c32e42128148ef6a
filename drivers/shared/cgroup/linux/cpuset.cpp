#include "drivers/shared/cgroup/cpuset.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "drivers/shared/os/topology.hpp"
#include "engine/base/ranges.hpp"
#include "io/os/files/kernel_file.hpp"

namespace drover::drivers {
namespace {

constexpr const char* cores_file = "/cpuset.cpus";

std::string cores_text(const std::string& folder) {
    std::string text = line_of(folder + cores_file);
    if (text.empty()) text = line_of(folder + "/cpuset.cpus.effective");
    return text;
}

std::vector<std::uint32_t> cores_of(const std::string& folder) {
    return parse_cores(cores_text(folder)).value_or(std::vector<std::uint32_t>{});
}

}  // namespace

Result<void> CpusetPartition::make_folder(const std::string& path, const std::string& cores) const {
    if (auto made = make_directories(path); !made) return made;
    const std::string memory = line_of(folder_ + "/cpuset.mems");
    if (!memory.empty() && line_of(path + "/cpuset.mems").empty()) {
        if (auto set = write_value(path, "cpuset.mems", memory); !set) return set;
    }
    return write_value(path, "cpuset.cpus", cores);
}

Result<std::string> CpusetPartition::share() const {
    const std::string path = folder_ + "/share";
    if (cores_of(path).empty() || !std::filesystem::exists(path)) {
        if (auto made = make_folder(path, cores_text(folder_)); !made) {
            return tl::unexpected{made.error()};
        }
        settle();
    }
    return path;
}

Result<std::string> CpusetPartition::reserve(const std::string& name,
                                             const std::vector<std::uint32_t>& cores) const {
    const std::string all = folder_ + "/reserve";
    if (auto made = make_folder(all, cores_text(folder_)); !made) {
        return tl::unexpected{made.error()};
    }
    const std::string own = all + "/" + name;
    if (auto made = make_folder(own, ranges_text(cores)); !made) {
        return tl::unexpected{made.error()};
    }
    settle();
    return own;
}

void CpusetPartition::settle() const {
    // Lock the directory, because the executors of other tasks update the same cpuset.
    const UniqueFd lock{::open(folder_.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
    if (!lock.valid() || ::flock(lock.get(), LOCK_EX) != 0) return;
    std::set<std::uint32_t> taken;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{folder_ + "/reserve", error}) {
        if (!entry.is_directory(error)) continue;
        const auto cores = cores_of(entry.path().string());
        taken.insert(cores.begin(), cores.end());
    }
    auto left = cores_of(folder_);
    std::erase_if(left, [&](std::uint32_t core) { return taken.contains(core); });
    // The scheduler never reserves the last core. If no core is left anyway, share all of them.
    const std::string cores = left.empty() ? cores_text(folder_) : ranges_text(left);
    (void)write_value(folder_ + "/share", "cpuset.cpus", cores);
}

}  // namespace drover::drivers
