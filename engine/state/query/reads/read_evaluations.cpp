// Reads of evaluations and deployments: the list, a single one, and those of a job.
#include <algorithm>
#include <array>

#include "engine/state/query/listing.hpp"
#include "engine/state/query/read.hpp"

namespace drover::state {
namespace {

constexpr char evaluation[] = "eval";
constexpr char deployment[] = "deployment";

template <Plain Kind, class Add>
void list_evaluations_everywhere(const ReadContext& context, Add add) {
    const auto wanted = [&](const typename Kind::Pointer& row) {
        return (context.namespace_ == "*" || row->namespace_() == context.namespace_) &&
               context.passes(row);
    };
    context.response.set_next_token(
        list_by_id(context.view.tables().of<Kind>(), context.query, wanted, add));
}

void list_evaluations(const ReadContext& context) {
    auto& out = *context.response.mutable_evaluations();
    list_evaluations_everywhere<Evaluations>(
        context, [&out](const EvaluationPtr& row) { *out.add_evaluations() = *row; });
}

void list_deployments(const ReadContext& context) {
    auto& out = *context.response.mutable_deployments();
    list_evaluations_everywhere<Deployments>(
        context, [&out](const DeploymentPtr& row) { *out.add_deployments() = *row; });
}

void list_evaluations_of_job(const ReadContext& context) {
    auto& out = *context.response.mutable_evaluations();
    const JobKey key = context.job(context.query.job_evaluations());
    for (const EvaluationPtr& row : context.view.evaluations_of(key)) *out.add_evaluations() = *row;
}

void list_deployments_of_job(const ReadContext& context) {
    const JobKey key = context.job(context.query.job_deployments().job_id());
    const JobPtr current = context.view.job(key);
    const bool all = context.query.job_deployments().all() || !current;
    auto& out = *context.response.mutable_deployments();
    for (const DeploymentPtr& row : context.view.deployments_of(key)) {
        if (!all && row->job_create_index() != current->create_index()) continue;
        *out.add_deployments() = *row;
    }
}

// If the job has no deployment, the response is empty. That is not an error.
void show_latest_deployment(const ReadContext& context) {
    const DeploymentPtr row =
        context.view.latest_deployment(context.job(context.query.job_latest_deployment()));
    if (row) *context.response.mutable_deployment() = *row;
}

constexpr std::array evaluation_read_table{
    Read{Query::kListEvaluations, list_evaluations, index_of_all<Table::evaluations>,
         any_of<Table::evaluations>, rows_of<schema::Evaluation>},
    read_one<Evaluations, &Query::evaluation, &schema::Response::mutable_evaluation, evaluation>(
        Query::kEvaluation),
    Read{Query::kJobEvaluations, list_evaluations_of_job,
         [](const StateView& view, const ReadRequest& question) {
             return of_rows(view, Table::evaluations,
                            view.evaluations_of(question.job(question.query.job_evaluations())));
         },
         [](const ReadRequest& question) -> std::vector<WatchKey> {
             return {
                 watch_of_job(Table::evaluations, question.job(question.query.job_evaluations()))};
         }},
    Read{Query::kListDeployments, list_deployments, index_of_all<Table::deployments>,
         any_of<Table::deployments>, rows_of<schema::Deployment>},
    read_one<Deployments, &Query::deployment, &schema::Response::mutable_deployment, deployment>(
        Query::kDeployment),
    Read{Query::kJobDeployments, list_deployments_of_job,
         [](const StateView& view, const ReadRequest& question) {
             const JobKey key = question.job(question.query.job_deployments().job_id());
             return of_rows(view, Table::deployments, view.deployments_of(key));
         },
         [](const ReadRequest& question) -> std::vector<WatchKey> {
             return {watch_of_job(Table::deployments,
                                  question.job(question.query.job_deployments().job_id()))};
         }},
    Read{Query::kJobLatestDeployment, show_latest_deployment,
         [](const StateView& view, const ReadRequest& question) {
             const JobKey key = question.job(question.query.job_latest_deployment());
             return of_row(view, Table::deployments, view.latest_deployment(key));
         },
         [](const ReadRequest& question) -> std::vector<WatchKey> {
             return {watch_of_job(Table::deployments,
                                  question.job(question.query.job_latest_deployment()))};
         }},
};

}  // namespace

std::span<const Read> evaluation_reads() { return evaluation_read_table; }

}  // namespace drover::state
