// CSI objects as callers and nodes get them.
#pragma once

#include "engine/schema/request.pb.h"
#include "engine/state/rules/csi.hpp"

namespace drover::state {

void add_claims(const schema::CsiAttachment& attachment, schema::CsiVolume& volume);
// Removes the secrets, and adds the claims and the plugin's health.
[[nodiscard]] schema::CsiVolume shown_volume(const StateView& view,
                                             const CsiPluginSummaries& plugins,
                                             const schema::CsiVolume& stored);
// Adds the plugin's nodes and controllers.
[[nodiscard]] schema::CsiPlugin shown_plugin(const StateView& view, schema::CsiPlugin plugin);
// Adds the operation, and the volume that it has left.
void show_csi_operation(const StateView& view, const schema::CsiOperation& operation,
                        schema::CsiObjects& out);
void add_csi_plugins(const StateView& view, schema::Node& node);
// Adds nothing for a node that has never run a plugin. The work has secrets.
void add_csi_work(const StateView& view, const Uuid& node, schema::AllocationList& list);

}  // namespace drover::state
