// The invariants of a node's volumes. See base/invariant.hpp.
#include <algorithm>

#include "engine/client/volumes/csi_mounts.hpp"
#include "engine/client/volumes/host_volumes.hpp"

namespace drover::client {

BrokenInvariant CsiMounts::broken_invariant() const {
    if (has_changed_) return "a change of the CSI mounts was not stored";
    for (const auto& [volume, mount] : mounts_) {
        if (!std::ranges::includes(mount.allocations, mount.published))
            return "CSI volume " + mount.external_id + " is published without a record";
    }
    for (const auto& [id, user] : users_) {
        if (!user.is_served) continue;
        for (const auto& [volume, name] : user.volumes) {
            if (!mounts_.contains(volume) || !mounts_.at(volume).published.contains(id))
                return "allocation " + id.text() + " may run without its CSI volume " + name;
        }
    }
    return std::nullopt;
}

BrokenInvariant HostVolumes::broken_invariant() const {
    std::size_t running = 0;
    for (const auto& [id, volume] : volumes_) {
        if (volume.running) ++running;
    }
    if (running != plugins_running_) return "the running volume plugins are counted wrongly";
    return std::nullopt;
}

}  // namespace drover::client
