// Decides on which nodes a group can use a CSI volume. The scheduler only avoids placements that
// would have to wait. The claims in the state are what excludes a second writer.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/state/view.hpp"

namespace drover::scheduler {

class CsiNeed {
public:
    // `suffix` is the allocation's index, as in "[2]".
    CsiNeed(const state::StateView& view, const schema::Job& job, const schema::TaskGroup& group,
            const schema::VolumeRequest& request, const std::string& suffix);

    // `volumes_with` counts the plugin's volumes on the node, including that of the given binding.
    // The errors are those of DynamicVolumes::bind().
    [[nodiscard]] Result<schema::VolumeBinding> bind(
        const schema::Node& node,
        const std::function<std::int64_t(const schema::VolumeBinding&)>& volumes_with) const;

private:
    // A live claim of another group that conflicts with this use on some node.
    struct Rival {
        state::CsiAttachments::Pointer attachment;
        const schema::CsiClaim* claim;
    };

    void find_rivals(const schema::Job& job, const schema::TaskGroup& group);

    state::StateView view_;
    state::CsiVolumes::Pointer volume_;
    schema::VolumeBinding binding_;
    std::string objection_;  // to every node
    std::vector<Rival> rivals_;
};

}  // namespace drover::scheduler
