// Matches a group's `volume` blocks with the dynamic host volumes of a node, or with CSI volumes.
// An allocation keeps the resulting bindings in its resources, as it keeps its ports.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/scheduler/feasible/csi_binding.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/state/view.hpp"

namespace drover::scheduler {

using VolumeBindings = google::protobuf::RepeatedPtrField<schema::VolumeBinding>;

inline constexpr const char* missing_host_volumes = "missing compatible host volumes";

// Whether a volume of the node's configuration serves the request.
[[nodiscard]] bool has_static_volume(const schema::Node& node, const schema::VolumeRequest& request,
                                     const std::string& source);

// The bindings of the allocations on one node.
class HeldVolumes {
public:
    void add(const schema::AllocatedResources& resources) {
        held_.MergeFrom(resources.shared().volumes());
    }
    [[nodiscard]] bool excludes(const schema::VolumeBinding& binding) const;
    // Counts the CSI volumes of the binding's plugin, with those of `beside` and its own.
    [[nodiscard]] std::int64_t csi_volumes_with(const schema::VolumeBinding& binding,
                                                const VolumeBindings& beside) const;

private:
    VolumeBindings held_;
};

// The requests of one group whose source is a dynamic volume on at least one node.
class DynamicVolumes {
public:
    DynamicVolumes() = default;
    // `suffix` is the allocation's index, as in "[2]". `group` must outlive this object.
    DynamicVolumes(const state::StateView& view, const schema::Job& job,
                   const schema::TaskGroup& group, const std::string& suffix);

    [[nodiscard]] bool empty() const { return needs_.empty() && csi_needs_.empty(); }
    [[nodiscard]] bool covers(const std::string& request) const { return needs_.contains(request); }
    // `held` is called only for a node that has the volumes. The error is Errc::not_found if the
    // node has no fitting volume, and Errc::conflict if one cannot be used now.
    [[nodiscard]] Result<VolumeBindings> bind(const schema::Node& node,
                                              const std::function<HeldVolumes()>& held) const;

private:
    struct Need {
        const schema::VolumeRequest* request{};
        state::JobKey source;  // the namespace and the volume's name
        state::HostVolumes::Pointer claimed{};
        std::string claim_text{};
        std::set<std::string> claimed_by_others{};  // volume IDs
    };
    void read_claims(Need& need, const schema::Job& job, const std::string& group,
                     const std::string& suffix) const;

    state::StateView view_;
    std::map<std::string, Need> needs_;  // by the request's name
    std::vector<CsiNeed> csi_needs_;
};

// Returns why the node cannot take the new allocations among `arriving`, or null if it can.
[[nodiscard]] const char* volume_misfit(const state::StateView& view, const Uuid& node,
                                        const std::set<Uuid>& leaving,
                                        const std::vector<const schema::Allocation*>& arriving);

}  // namespace drover::scheduler
