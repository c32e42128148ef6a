// Counts this server's crashes per evaluation. See plan_crashes.hpp.
#include "engine/server/tracking/plan_crashes.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/scheduler/placement/failed_plan.hpp"
#include "engine/schema/server.pb.h"

namespace drover::server {
namespace {

// A single crash may be a kill or a power failure that has nothing to do with the evaluation.
constexpr std::ptrdiff_t crashes_max = 2;

std::ptrdiff_t crashes_during(const Config& config, const schema::Evaluation& evaluation) {
    return std::ranges::count(config.interrupted_evaluations, evaluation.id());
}

}  // namespace

std::shared_ptr<const schema::SchedulerOutput> fail_if_crashing(
    Step& step, const Config& config, const schema::Evaluation& evaluation) {
    if (crashes_during(config, evaluation) < crashes_max) return nullptr;
    const std::string description =
        "server " + quoted(config.self->name()) + " crashed twice while it planned evaluation " +
        state::to_uuid(evaluation.id()).text() + " of job " + quoted(evaluation.job_id()) +
        " in namespace " + quoted(evaluation.namespace_()) +
        ", so the evaluation has failed; change or stop the job, or try again with `job eval`";
    step.report(Severity::error, description);
    return std::make_shared<const schema::SchedulerOutput>(
        scheduler::failed_plan(evaluation, step.wall, description));
}

std::uint32_t worker_for(const Config& config, const schema::Evaluation& evaluation,
                         std::uint32_t usual) {
    return crashes_during(config, evaluation) > 0 ? 0 : usual;
}

}  // namespace drover::server
