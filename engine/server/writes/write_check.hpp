// Answers a write with `check_only`: it says whether the write would succeed, and changes nothing.
#pragma once

#include "engine/base/result.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/state.hpp"

namespace drover::server {

// `entry` is the write's draft.
[[nodiscard]] Result<schema::WriteChecked> check_write(const state::StateView& view,
                                                       state::StateConfig config,
                                                       schema::Entry entry);

}  // namespace drover::server
