#include "sim/tools/what_if/job_facts.hpp"

#include "engine/schema/job.pb.h"
#include "engine/views/diagnosis.hpp"
#include "sim/scenario/import/dependencies.hpp"

namespace drover::sim {

JobFacts facts_of_job(const state::StateView& view, const state::JobPtr& original,
                      const TaskBehaviour& behaviour) {
    JobFacts facts{behaviour.failure_mode_of(original), behaviour.has_started(*original),
                   behaviour.has_completed(*original)};
    for (const schema::TaskGroup& group : original->task_groups()) {
        const auto add_services = [&](const auto& owner) {
            for (const schema::Service& one : owner.services())
                facts.services.emplace(one.name(), group.name());
        };
        add_services(group);
        for (const schema::Task& task : group.tasks()) {
            add_services(task);
            facts.reads.merge(services_read_by(task, group));
            for (const std::string& path : variables_needed_by(task))
                facts.lacks_variable |=
                    !view.tables().of<state::Variables>().contains({original->namespace_(), path});
        }
    }
    const state::JobPtr stored = view.job(state::key_of(*original));
    if (stored && !stored->type().ends_with("batch")) {
        const views::Diagnosis diagnosis = views::diagnose(view, stored, views::Amounts::none);
        facts.serving = diagnosis.serving;
        facts.down_since = WallTime{diagnosis.down_since};
    }
    return facts;
}

}  // namespace drover::sim
