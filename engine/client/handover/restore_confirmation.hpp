// After a restore, the servers wait until this node has stopped and unmounted what the restored
// state lacks. This class says when its heartbeats may confirm that.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "engine/client/handover/held_resources.hpp"
#include "engine/client/volumes/csi_mounts.hpp"
#include "engine/schema/request.pb.h"

namespace drover::client {

class RestoreConfirmation {
public:
    // The list must be complete, and the node must have acted on it.
    void take_list(const schema::AllocationList& list, const CsiMounts& mounts);
    // Call this after the allocations are settled. It returns the fields for later heartbeats if
    // they have changed.
    [[nodiscard]] std::optional<schema::UpdateNodeStatusRequest> advance(const HeldResources& held,
                                                                         const CsiMounts& mounts);

private:
    std::uint64_t restore_index_{};  // 0: the servers wait for nothing
    std::uint64_t confirmed_index_{};
    // Only those that were ending at the list count, because a busy node always has some.
    std::optional<std::vector<Uuid>> allocations_;
    std::vector<Uuid> volumes_;  // that were mounted without a claim
};

}  // namespace drover::client
