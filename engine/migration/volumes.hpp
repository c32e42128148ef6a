// Derives which volumes an imported allocation holds. Nomad's allocations do not record that, and
// its snapshots lack the claims on sticky volumes.
#pragma once

#include "engine/migration/nomad_records.hpp"
#include "engine/state/writer.hpp"

namespace drover::migration {

// The binding's host_path is Nomad's target path, relative to the plugin's directory.
[[nodiscard]] schema::VolumeBinding csi_binding_of(const schema::Allocation& allocation,
                                                   const schema::VolumeRequest& request,
                                                   const std::string& plugin);

// Adds the bindings, claims and attachments. All allocations, volumes and nodes must be stored.
void bind_volumes(state::TableWriter& write);

}  // namespace drover::migration
