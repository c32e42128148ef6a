#include "agent/client/task_dir/volumes.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "engine/client/csi_paths.hpp"
#include "engine/state/types.hpp"

namespace drover::agent {

namespace {

std::string bound_path(const schema::VolumeBinding& binding, const schema::Allocation& allocation,
                       const std::string& csi_dir) {
    if (!binding.has_csi()) return binding.host_path();
    return client::csi_plugin_directory(csi_dir, binding.csi().plugin_id()) +
           (binding.host_path().empty()
                ? client::csi_target_path(state::to_uuid(binding.volume_id()),
                                          state::to_uuid(allocation.id()))
                : binding.host_path());
}

}  // namespace

Result<std::vector<drivers::TaskMount>> mounts_of(const schema::Task& task,
                                                  const schema::TaskGroup& group,
                                                  const schema::Allocation& allocation,
                                                  const std::string& index,
                                                  const HostVolumes& volumes, bool own_root,
                                                  const std::string& csi_dir) {
    std::vector<drivers::TaskMount> mounts;
    for (const schema::VolumeMount& mount : task.volume_mounts()) {
        const auto refuse = [&](const std::string& why) {
            return fail(Errc::invalid_argument, "volume_mount \"" + mount.volume() + "\": " + why);
        };
        const auto request = std::ranges::find(group.volumes(), mount.volume(),
                                               [](const auto& one) { return one.name(); });
        if (request == group.volumes().end()) return refuse("the group has no such volume");
        const std::string source =
            request->source() + (request->per_alloc() ? "[" + index + "]" : "");
        const auto& dynamic = allocation.allocated_resources().shared().volumes();
        const auto bound =
            std::ranges::find(dynamic, mount.volume(), &schema::VolumeBinding::request);
        if (bound == dynamic.end() && !volumes.contains(source))
            return refuse("this node has no host_volume \"" + source + "\" any more");
        const HostVolume volume = bound != dynamic.end()
                                      ? HostVolume{bound_path(*bound, allocation, csi_dir)}
                                      : volumes.at(source);
        const std::string& path = volume.path;
        if (!own_root)
            return refuse(
                "driver " + task.driver() +
                " shows its tasks the machine's own files, so that nothing can be mounted "
                "for one of them; use " +
                path + " itself, or the driver exec or docker");
        if (::access(path.c_str(), F_OK) != 0)
            return refuse(path + " is not there; is its disk mounted?");
        mounts.push_back({path, mount.destination(),
                          volume.read_only || request->read_only() || mount.read_only(),
                          mount.propagation_mode().empty() ? "private" : mount.propagation_mode(),
                          mount.selinux_label()});
        if (std::error_code ignored;
            bound != dynamic.end() && std::filesystem::is_block_file(path, ignored))
            mounts.back().device_permissions = mounts.back().read_only ? "r" : "rw";
    }
    return mounts;
}

}  // namespace drover::agent
