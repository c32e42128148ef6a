// Makes deadlines stand still while a cluster is held, because nothing can progress meanwhile.
#pragma once

#include "engine/schema/scheduler_configuration.pb.h"
#include "engine/state/apply/apply.hpp"

namespace drover::state {

// Notes in `next` when a hold began. If `next` ends one, the deadlines of deployments and drains
// are postponed by its length. `stored` may be null.
void time_hold(Context& context, const schema::SchedulerConfiguration* stored,
               schema::SchedulerConfiguration& next);

}  // namespace drover::state
