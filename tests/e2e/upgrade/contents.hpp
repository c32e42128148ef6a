// All that users and operators have in a cluster, as its API tells it.
#pragma once

#include "tests/e2e/upgrade/agents.hpp"

namespace drover::agent::releases {

[[nodiscard]] Json contents(Agents& agents);

// Where `now` lacks something that `then` said, or says it differently; empty: nowhere. What a
// later release says beside it is no difference. Neither is a launch of the job "nightly": a leader
// makes one whenever midnight has passed since the data were written.
[[nodiscard]] std::string difference(Json then, Json now);

}  // namespace drover::agent::releases
