// Rebuilds what the rows of a job assume of each other. Nomad tolerates a job without its summary
// or its version, and Drover's state machine never has one.
#pragma once

#include "engine/state/writer.hpp"

namespace drover::migration {

void complete_job_rows(const state::Tables& tables, state::TableWriter& write);

}  // namespace drover::migration
