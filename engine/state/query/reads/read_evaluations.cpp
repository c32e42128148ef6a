// Reads of evaluations and deployments: the list, a single one, and those of a job.
#include <array>

#include "engine/state/query/read.hpp"

namespace drover::state {
namespace {

constexpr char evaluation[] = "eval";
constexpr char deployment[] = "deployment";

template <Plain Kind>
void list_in_namespace(const ReadContext& context, auto& out) {
    const auto wanted = [&](const typename Kind::Pointer& row) {
        return context.selects(row->namespace_()) && context.passes(row);
    };
    context.copy_page(context.view.tables().of<Kind>(), wanted, out);
}

void list_evaluations(const ReadContext& context) {
    list_in_namespace<Evaluations>(context,
                                   *context.response.mutable_evaluations()->mutable_evaluations());
}

void list_deployments(const ReadContext& context) {
    list_in_namespace<Deployments>(context,
                                   *context.response.mutable_deployments()->mutable_deployments());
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
    read_tables<Table::evaluations>(Query::kListEvaluations, list_evaluations,
                                    rows_of<schema::Evaluation>),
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
    read_tables<Table::deployments>(Query::kListDeployments, list_deployments,
                                    rows_of<schema::Deployment>),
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
