// Lookups of CSI attachments and plugins.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/state/view.hpp"

namespace drover::state {

[[nodiscard]] inline auto attachments_of(const Tables& tables, const JobKey& volume) {
    return tables.of<CsiAttachments>().between({volume, Uuid{}}, {volume, greatest_id()});
}
[[nodiscard]] AttachmentsByNode::Range attachments_on(const Tables& tables, const Uuid& node);
// Returns the nodes that have open controller calls.
[[nodiscard]] std::set<Uuid> busy_controllers(const Tables& tables);
// A purge does not end a node's lease, so the node keeps its controller calls until it is fenced.
[[nodiscard]] bool keeps_calls_after_purge(const Tables& tables, const Uuid& node);
// The nil ID finds the attachments that wait for a healthy controller.
[[nodiscard]] AttachmentsByNode::Range attachments_assigned_to(const Tables& tables,
                                                               const Uuid& controller);

enum class CsiRole : std::uint8_t { node, controller };
// Whether the node is in contact with the servers, and runs a release that has CSI.
[[nodiscard]] bool serves_csi(const Tables& tables, const Uuid& node);
// Returns null unless the node runs the plugin in this role, and it is healthy.
[[nodiscard]] const schema::CsiInfo* healthy_plugin(const Tables& tables, const Uuid& node,
                                                    const std::string& plugin, CsiRole role);

struct CsiController {
    std::string node_id;  // empty if no controller is healthy
    schema::CsiControllerInfo info;
};
// The choice is stable, so that one plugin process sees all calls for a volume and can order them.
// A controller inside the volume's topology comes first, because some serve only their own node.
[[nodiscard]] CsiController choose_controller(const Tables& tables,
                                              const schema::CsiVolume& volume);
// Returns the operation that is changing the volume, or null.
[[nodiscard]] CsiOperations::Pointer pending_change(const Tables& tables, const JobKey& volume);

// Names the claim's allocation and node, and what keeps the claim from ending.
[[nodiscard]] std::string describe_claim(const Tables& tables,
                                         const schema::CsiAttachment& attachment,
                                         const schema::CsiClaim& claim);

// Whether the claim is held, writes, and excludes an equal claim on another node.
[[nodiscard]] bool is_exclusive_writer(const schema::CsiClaim& claim);
// Fails if the node is in contact and has an exclusive writer that no controller could fence. At
// level 4 a purge would end that claim while the task still writes.
[[nodiscard]] Result<void> check_purge_of_csi_node(const Tables& tables, const Uuid& node);

struct CsiPluginSummary {
    schema::CsiPlugin plugin;  // without its lists of nodes and controllers
    std::vector<AllocationPtr> allocations;
};
using CsiPluginSummaries = std::map<std::string, CsiPluginSummary>;
// Returns every plugin that a job or a node has. It reads all jobs.
[[nodiscard]] CsiPluginSummaries csi_plugins(const StateView& view);

}  // namespace drover::state
