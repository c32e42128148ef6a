// Evaluations, and the removal of what nobody needs any more.
#include <algorithm>
#include <set>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/state/apply/apply.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/holding.hpp"

namespace drover::state {

namespace {

void set_queued(Context& context, const schema::Evaluation& evaluation) {
    if (evaluation.queued_allocations().empty()) return;
    schema::JobSummary* summary =
        context.edit_summary(JobKey{evaluation.namespace_(), evaluation.job_id()});
    if (summary == nullptr) return;
    for (const schema::IntPair& pair : evaluation.queued_allocations()) {
        if (auto* const group = row_of_group(*summary->mutable_summary(), pair.key())) {
            group->set_queued(static_cast<std::int32_t>(pair.value()));
        }
    }
}

// A complete evaluation that placed everything leaves nothing to wait for.
void cancel_blocked(Context& context, const schema::Evaluation& complete) {
    JobKey key{complete.namespace_(), complete.job_id()};
    Uuid greatest;
    greatest.bytes.fill(0xff);
    std::vector<EvaluationPtr> blocked;
    for (const EvaluationPtr& row :
         context.tables().derived.waiting_by_job.between({key, Uuid{}}, {key, greatest})) {
        if (row->status() == "blocked" && row->id() != complete.id()) blocked.push_back(row);
    }
    for (const EvaluationPtr& row : blocked) {
        auto canceled = std::make_shared<schema::Evaluation>(*row);
        canceled->set_status("canceled");
        canceled->set_status_description("evaluation " + to_uuid(complete.id()).text() +
                                         " successful");
        canceled->set_modify_index(context.index());
        canceled->set_modify_time(context.wall_ns);
        context.write.put<Evaluations>(std::move(canceled));
    }
}

template <class Ids>
std::vector<Uuid> ids_of(const Ids& raw_ids) {
    std::vector<Uuid> ids;
    for (const std::string& raw : raw_ids) ids.push_back(to_uuid(raw));
    return ids;
}

// The leader has chosen these before it applied the entries that were in flight. An allocation that
// stays keeps its evaluation, through which the next collection finds it.
schema::Reaping still_unused(const StateView& view, schema::Reaping reaping) {
    const auto spare = [](auto* list, const auto& is_in_use) {
        list->erase(std::remove_if(list->begin(), list->end(), is_in_use), list->end());
    };
    std::set<Uuid> evaluations;
    spare(reaping.mutable_allocation_ids(), [&](const std::string& id) {
        const AllocationPtr row = view.allocation(to_uuid(id));
        if (!row) return false;
        if (!may_still_run(view.tables(), *row) && row->client_status != ClientStatus::running)
            return false;
        evaluations.insert(to_uuid(row->body.eval_id()));
        return true;
    });
    spare(reaping.mutable_evaluation_ids(),
          [&](const std::string& id) { return evaluations.contains(to_uuid(id)); });
    spare(reaping.mutable_deployment_ids(), [&](const std::string& id) {
        return !std::ranges::all_of(view.allocations_by_deployment(to_uuid(id)),
                                    &AllocationRow::terminal);
    });
    spare(reaping.mutable_node_ids(), [&](const std::string& id) {
        const NodePtr node = view.node(to_uuid(id));
        return node && node->status() != "down";
    });
    spare(reaping.mutable_jobs(), [&](const schema::UnusedJob& job) {
        return std::ranges::any_of(view.job_versions({job.namespace_(), job.job_id()}),
                                   &schema::Job::has_version_tag);
    });
    return reaping;
}

}  // namespace

void upsert_evaluation(Context& context, schema::Evaluation evaluation) {
    Uuid id = to_uuid(evaluation.id());
    const auto* stored = context.tables().of<Evaluations>().find(id);
    bool known = stored != nullptr;
    evaluation.set_create_index(known ? (*stored)->create_index() : context.index());
    evaluation.set_modify_index(context.index());
    if (evaluation.create_time() == 0) {
        evaluation.set_create_time(known ? (*stored)->create_time() : context.wall_ns);
    }
    if (evaluation.modify_time() == 0 || known) evaluation.set_modify_time(context.wall_ns);
    set_queued(context, evaluation);
    if (evaluation.status() == "complete" && evaluation.failed_tg_allocs().empty()) {
        cancel_blocked(context, evaluation);
    }
    context.touch_job(JobKey{evaluation.namespace_(), evaluation.job_id()});
    context.write.put<Evaluations>(std::make_shared<schema::Evaluation>(std::move(evaluation)));
}

Result<void> apply_body(Context& context, const schema::EvaluationUpsert& body) {
    if (auto checked = check_ids("an evaluation", body.evaluations()); !checked) return checked;
    upsert_evaluations(context, body.evaluations());
    return {};
}

Result<void> apply_body(Context& context, const schema::Reaping& chosen) {
    const bool rechecks = context.tables().feature_level >= holders_level;
    const schema::Reaping body =
        rechecks ? still_unused(borrowed_view(context.tables()), chosen) : chosen;
    for (const Uuid& id : ids_of(body.evaluation_ids())) {
        const auto* row = context.tables().of<Evaluations>().find(id);
        if (row == nullptr) continue;
        context.reaped_evaluation_of(JobKey{(*row)->namespace_(), (*row)->job_id()});
        context.write.erase<Evaluations>(id);
    }
    for (const Uuid& id : ids_of(body.allocation_ids())) {
        if (const AllocationPtr row = context.allocation(id)) reap_allocation(context, row);
    }
    for (const Uuid& id : ids_of(body.deployment_ids())) {
        const schema::Deployment* row = context.deployment(id);
        if (row == nullptr) continue;
        context.touch_job(JobKey{row->namespace_(), row->job_id()});
        context.write.erase<Deployments>(id);
    }
    for (const Uuid& id : ids_of(body.node_ids())) erase_node(context, id);
    for (const schema::UnusedJob& unused : body.jobs()) {
        const JobKey key{unused.namespace_(), unused.job_id()};
        const JobPtr job = context.job(key);
        const bool same = job && job->job_modify_index() == unused.job_modify_index();
        if (same && job->status() == "dead") purge_job(context, key);
    }
    if (body.restoration()) forget_restoration(context);
    return {};
}

std::span<const Applier> evaluation_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::upsert_evaluations>(schema::Entry::kUpsertEvaluations),
        applier<&schema::Entry::reap>(schema::Entry::kReap),
        applier<&schema::Entry::change_deployment>(schema::Entry::kChangeDeployment),
    };
    return table;
}

}  // namespace drover::state
