// Reads all user-visible cluster state through the HTTP API, and compares two such readings.
#pragma once

#include "tests/e2e/upgrade/agents.hpp"

namespace drover::agent::releases {

[[nodiscard]] Json contents(Agents& agents);

// Describes the first value in `then` that is missing or different in `now`, or returns an empty
// string. Fields added by a later release are ignored. Launches of the job "nightly" are ignored
// too, because the leader launches it if midnight has passed since the data was written.
[[nodiscard]] std::string difference(Json then, Json now);

}  // namespace drover::agent::releases
