// Validates an operator's CSI request, as far as that needs no state.
#pragma once

#include "engine/base/result.hpp"
#include "engine/schema/csi.pb.h"

namespace drover::jobspec {

// Fills in defaults, and clears the fields that only the servers may set.
void canonicalise_csi_request(schema::CsiRequest& request);
[[nodiscard]] Result<void> validate_csi_request(const schema::CsiRequest& request);

}  // namespace drover::jobspec
