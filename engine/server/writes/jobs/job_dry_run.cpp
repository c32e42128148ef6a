#include "engine/server/writes/jobs/job_dry_run.hpp"

#include <utility>

#include "engine/schema/job.pb.h"
#include "engine/schema/namespace.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/server/writes/draft.hpp"

namespace drover::server {

Result<JobDryRun> dry_run_job(const state::StateView& view, state::StateConfig state_config,
                              const Config& config, RequestKey key, const schema::Request& request,
                              const control::Mint& mint) {
    const auto& requested = request.plan_job();
    if (!requested.has_job()) return fail(Errc::invalid_argument, "job is missing");
    auto admitted =
        admit_job(view, request, requested.job(), config.job_max_count, config.job_bounds);
    if (!admitted) return tl::unexpected{std::move(admitted.error())};
    const auto due = next_launch(admitted->job, config.control.zones.get(), mint.wall);
    if (!due) return tl::unexpected{due.error()};
    schema::Evaluation evaluation = control::new_evaluation(mint, admitted->job, "job-register");
    evaluation.set_annotate_plan(true);
    const auto entry = control::new_entry(mint);
    const state::JobKey job = state::key_of(admitted->job);
    *entry->mutable_register_job()->mutable_job() = std::move(admitted->job);
    *entry->mutable_register_job()->mutable_evaluation() = evaluation;
    control::seal(*entry);
    state::State tried = state::State::fork(view, state_config);
    if (auto result = tried.apply(view.applied_index() + 1, *entry);
        result.outcome != state::Applied::done) {
        return tl::unexpected{std::move(result.error)};
    }
    return JobDryRun{tried.view(),
                     std::make_shared<const schema::Evaluation>(std::move(evaluation)),
                     PlanForRequest{key, view.job(job), std::move(admitted->warnings), *due,
                                    entry->register_job().job().node_pool(),
                                    view.find<state::Namespaces>(job.namespace_),
                                    requested.diff() ? tried.view().job(job) : nullptr}};
}

void fill_planned(schema::Response& response, const PlanForRequest& planned_for,
                  const schema::SchedulerOutput& output) {
    auto& planned = *response.mutable_job_planned();
    *planned.mutable_annotations() = output.annotations();
    *planned.mutable_evaluation() = output.evaluation();
    *planned.mutable_created() = output.created();
    planned.set_warnings(planned_for.warnings);
    planned.set_node_pool(planned_for.node_pool);
    if (const state::NamespacePtr& home = planned_for.home) {
        planned.set_vault_cluster(home->vault_configuration().default_());
        planned.set_consul_cluster(home->consul_configuration().default_());
    }
    if (planned_for.next_launch) {
        planned.set_next_periodic_launch_ns(planned_for.next_launch->value());
    }
    if (!planned_for.previous) return;
    if (planned_for.planned) *planned.mutable_planned() = *planned_for.planned;
    planned.set_job_modify_index(planned_for.previous->job_modify_index());
    *planned.mutable_previous() = *planned_for.previous;
}

}  // namespace drover::server
