// Which jobs keep failing after all faults have ended, because the scenario asks for it.
#pragma once

#include "engine/schema/job.pb.h"

namespace drover::sim {

class World;

// The job's tasks exit with an error, or `check_restart` keeps restarting them for a check that
// their settings or a broken template make fail.
[[nodiscard]] bool keeps_failing(const World& world, const schema::Job& job);

}  // namespace drover::sim
