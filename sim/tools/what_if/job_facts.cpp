#include "sim/tools/what_if/job_facts.hpp"

#include "engine/schema/job.pb.h"
#include "engine/views/diagnosis.hpp"

namespace drover::sim {

JobFacts facts_of_job(const state::StateView& view, const state::JobPtr& original,
                      const TaskBehaviour& behaviour) {
    const state::JobPtr stored = view.job(state::key_of(*original));
    // A node that the stored version has failed on may not suit the next one either.
    JobFacts facts{behaviour.failure_mode_of(original), behaviour.has_started(*original),
                   behaviour.hanging_tasks_of(stored ? *stored : *original, "poststop"),
                   behaviour.hanging_tasks_of(stored ? *stored : *original, "prestart"),
                   behaviour.failed_places_of(stored ? stored : original)};
    if (stored && !stored->type().ends_with("batch")) {
        const views::Diagnosis diagnosis = views::diagnose(view, stored, views::Amounts::none);
        facts.serving = diagnosis.serving;
        facts.down_since = WallTime{diagnosis.down_since};
    }
    return facts;
}

}  // namespace drover::sim
