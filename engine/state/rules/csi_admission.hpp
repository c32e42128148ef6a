// Checks an operator's CSI request against the state, and completes it for the controller plugin.
#pragma once

#include "engine/base/result.hpp"
#include "engine/state/rules/csi.hpp"

namespace drover::state {

// Returns the ID of the node whose controller must carry the request out. The ID is empty if the
// request needs no controller.
[[nodiscard]] Result<std::string> admit_csi_request(const StateView& view,
                                                    schema::CsiRequest& request);
// Fails if the storage is already registered as another volume, whose claims would not exclude this
// one's.
[[nodiscard]] Result<void> check_external_id(const StateView& view,
                                             const schema::CsiVolume& volume);

// Refuses to delete storage that another volume names. Below feature level 5, only the leader asks.
[[nodiscard]] Result<void> check_deletion(const StateView& view, const schema::CsiRequest& request);

}  // namespace drover::state
