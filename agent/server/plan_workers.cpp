#include "agent/server/plan_workers.hpp"

#include <utility>

#include "engine/schema/evaluation.pb.h"
#include "io/runtime/clock.hpp"

namespace drover::agent {

void PlanWorkers::compute(server::ComputePlan effect) {
    while (workers_.size() <= effect.worker) workers_.push_back(std::make_unique<Worker>());
    Worker& worker = *workers_[effect.worker];
    worker.thread.deliver([this, &planner = worker.planner, effect = std::move(effect)] {
        const Instant began = io::now();
        meter_.began_plan(effect.worker, effect.evaluation, began);
        const auto cancelled = [&] {
            return !engine_.running() || (effect.asker && !requests_.contains(*effect.asker));
        };
        // The evaluation of a `job plan` is not stored, so no restart would plan it again.
        const std::string& evaluation = effect.evaluation->id();
        if (!effect.asker) markers_.begin(effect.worker, evaluation);
        auto output = planner.compute(effect, cancelled);
        const bool finished = engine_.running();
        if (!effect.asker) markers_.end(effect.worker, evaluation, finished);
        meter_.ended_plan(effect.worker, effect.evaluation->type(), began);
        // A plan that the shutdown has cancelled must not fail its evaluation.
        if (finished)
            engine_.thread().deliver(server::PlanComputed{effect.work, std::move(output)});
    });
}

void PlanWorkers::stop() {
    for (const auto& worker : workers_) worker->thread.stop();
}

}  // namespace drover::agent
