// Begins a change of the scheduler's configuration, as `operator scheduler set-config` does.
#pragma once

#include "engine/schema/request.pb.h"
#include "engine/state/view.hpp"

namespace drover::sim {

// Returns the request's configuration, which holds the stored values until the caller changes one.
inline schema::SchedulerConfiguration& edit_scheduler(const state::StateView& view,
                                                      schema::Request& request) {
    auto& settings = *request.mutable_set_scheduler_configuration()->mutable_configuration();
    settings.mutable_preemption_config()->set_system_scheduler_enabled(true);
    if (view.scheduler_configuration()) settings = *view.scheduler_configuration();
    // A change without these fields keeps them, also if it arrives late.
    settings.clear_held();
    settings.clear_allow_overlap();
    return settings;
}

}  // namespace drover::sim
