// Gives the `connect` blocks of a submitted job their proxies, once the cluster can run them.
#pragma once

#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/schema/job.pb.h"
#include "engine/state/view.hpp"

namespace drover::server {

[[nodiscard]] Result<void> admit_connect(const state::StateView& view, schema::Job& job,
                                         std::vector<std::string>& warnings);
// Refuses a gateway that a job of another namespace has.
[[nodiscard]] Result<void> check_gateway_names(const state::StateView& view,
                                               const schema::Job& job);

}  // namespace drover::server
