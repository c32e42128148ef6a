// Validates an operator's CSI request, as far as that needs no state.
#pragma once

#include "engine/base/result.hpp"
#include "engine/schema/csi.pb.h"

namespace drover::jobspec {

// Fills in defaults, and clears the fields that only the servers may set.
void canonicalise_csi_request(schema::CsiRequest& request);
[[nodiscard]] Result<void> validate_csi_request(const schema::CsiRequest& request);
// Names the fields of a successful request that had no effect on its volume; empty if there are
// none.
[[nodiscard]] std::string csi_request_warning(const schema::CsiRequest& request,
                                              const schema::CsiVolume& stored);

}  // namespace drover::jobspec
