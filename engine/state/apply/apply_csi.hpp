// What the files that apply CSI changes share, and the hooks that other changes call. Claims are
// granted and ended only here, so the log decides who may write. docs/internals/architecture.md has
// the reasons.
#pragma once

#include "engine/state/apply/apply.hpp"
#include "engine/state/rules/csi.hpp"

namespace drover::state {

// ---- apply_csi_claims.cpp

// Adds a waiting claim for each CSI volume of a new allocation.
void add_csi_claims(Context& context, const schema::Allocation& allocation,
                    const std::string& node_id);
// Runs when an entry ends, with the claims that Context::add_csi_claim() was given.
void store_csi_claims(Context& context, const CsiAttachments::Key& key,
                      std::vector<schema::CsiClaim> claims);
// The allocation was stopped, has ended, or was collected.
void review_csi_claims(Context& context, const AllocationRow& row);
// Stores the attachment, or erases it if nothing is left of it, and wakes its nodes.
void put_attachment(Context& context, schema::CsiAttachment attachment);
// Ends the held claims without the node's help, and detaches the volume.
void revoke_claims(schema::CsiAttachment& attachment);
void apply_mount_report(Context& context, const Uuid& node, const schema::CsiReport::Mount& report);
void apply_attachment_report(Context& context, const Uuid& node,
                             const schema::CsiReport::Attachment& report);
// Takes the volume's claims as far as they can go. It runs when an entry ends; `changed` are the
// nodes that Context::touch_csi() was given.
void settle_csi_volume(Context& context, const JobKey& key, const std::set<Uuid>& changed);

// ---- apply_csi_nodes.cpp

// The node's status or its plugins have changed, or the node was removed.
void review_csi_node(Context& context, const Uuid& node);
// Ends the node's blocking query for its work.
void wake_csi_node(Context& context, const std::string& node_id);

// ---- apply_csi_operations.cpp

[[nodiscard]] Result<void> reseal_csi_volume(Context& context, schema::CsiVolume volume);
[[nodiscard]] Result<void> start_csi_operation(Context& context, schema::CsiOperation operation);
void finish_csi_operation(Context& context, schema::CsiOperation operation,
                          const schema::CsiResult& result);
void detach_by_force(Context& context, const schema::CsiVolume& volume, const Uuid& node);
// Moves the operations of a controller that is no longer healthy to another one.
void reassign_csi_operations(Context& context, const Uuid& node);

}  // namespace drover::state
