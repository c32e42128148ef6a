// The dry run behind `job plan`: it registers the job and creates an evaluation in a copy of the
// state. Nothing is proposed to Raft. Internal.
#pragma once

#include <memory>

#include "engine/control/mint.hpp"
#include "engine/server/server.hpp"
#include "engine/server/tracking/plan_tracker.hpp"
#include "engine/state/state.hpp"

namespace drover::server {

struct JobDryRun {
    state::StateView after;
    std::shared_ptr<const schema::Evaluation> evaluation;  // to be scheduled on `after`
    PlanForRequest purpose;
};

[[nodiscard]] Result<JobDryRun> dry_run_job(const state::StateView& view,
                                            state::StateConfig state_config, const Config& config,
                                            RequestKey key, const schema::Request& request,
                                            const control::Mint& mint);

void fill_planned(schema::Response& response, const PlanForRequest& planned_for,
                  const schema::SchedulerOutput& output);

}  // namespace drover::server
