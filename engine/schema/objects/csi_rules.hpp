// The rules of CSI volumes that servers and nodes share.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "engine/schema/csi.pb.h"

namespace drover::schema {

// Readers see this in place of a volume's mount flags.
inline constexpr const char* redacted_flag = "[REDACTED]";

// A node without this attribute runs a release that has no CSI.
inline constexpr const char* csi_attribute = "plugins.csi.version";

// A claim with one of these reasons waits for a plugin, and not for another allocation.
inline constexpr const char* waits_for_node_plugin = "waits for the node plugin";
inline constexpr const char* waits_for_detachment = "waits for its detachment from this node";
inline constexpr const char* waits_for_deletion = "waits for the outcome of its deletion";

[[nodiscard]] inline bool is_wait_for_plugin(std::string_view reason) {
    return reason == waits_for_node_plugin || reason == waits_for_detachment ||
           reason == waits_for_deletion;
}

// The specification numbers the modes in this order, from 1.
inline constexpr std::array<std::string_view, 7> csi_access_modes{
    "single-node-writer",       "single-node-reader-only", "multi-node-reader-only",
    "multi-node-single-writer", "multi-node-multi-writer", "single-node-single-writer",
    "single-node-multi-writer"};

[[nodiscard]] inline bool is_reader_only(std::string_view mode) {
    return mode.ends_with("reader-only");
}
[[nodiscard]] inline bool shares_one_node(std::string_view mode) {
    return mode == "single-node-multi-writer";
}
// Whether two allocations must not use one volume at the same time.
[[nodiscard]] bool conflict(const CsiUsage& one, const CsiUsage& other, bool share_node);
[[nodiscard]] bool offers(const CsiVolume& volume, const CsiUsage& usage);
// Whether a further allocation can use the volume in the way that it is attached and staged.
[[nodiscard]] bool can_share(const CsiAttachment& attachment, const CsiUsage& usage);
// Whether the claim, if it goes on, could keep a further allocation of its node waiting for ever. A
// claim that is not granted yet may still decide how the volume is attached.
[[nodiscard]] bool obstructs(const CsiAttachment& attachment, const CsiClaim& claim,
                             const CsiUsage& usage);
[[nodiscard]] bool is_accessible(const CsiVolume& volume, const CsiNodeInfo& node);

[[nodiscard]] bool awaits_controller(const CsiAttachment& attachment);
// Whether the claim's node may have the volume mounted.
[[nodiscard]] bool is_held(const CsiClaim& claim);
// Returns null if the allocation has no claim there.
[[nodiscard]] const CsiClaim* claim_of(const CsiAttachment& attachment,
                                       std::string_view allocation);
// Says what delays the claim's next step. The text is empty if nothing does.
[[nodiscard]] std::string delay_of(const CsiAttachment& attachment, const CsiClaim& claim);

[[nodiscard]] bool runs_csi_plugin(const TaskGroup& group);
[[nodiscard]] bool uses_csi_volume(const TaskGroup& group);
// Mount flags are hidden too, because they may hold a password.
[[nodiscard]] CsiVolume without_secrets(CsiVolume volume);
// Whether the volume has encrypted secrets or mount flags.
[[nodiscard]] bool is_sealed(const CsiVolume& volume);

}  // namespace drover::schema
