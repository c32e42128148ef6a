// What the asker of a write is told once its entry was applied. Everything comes from the entry and
// the state after it, so that any server that applied it can answer. See writes.hpp.
#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/server/writes/writes.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/children.hpp"

namespace drover::server {
namespace {

const schema::Evaluation* first_evaluation(const schema::Entry& entry) {
    const auto first = [](const auto& list) { return list.empty() ? nullptr : &list.Get(0); };
    if (entry.has_register_job() && entry.register_job().has_evaluation()) {
        return &entry.register_job().evaluation();
    }
    if (entry.has_deregister_job() && entry.deregister_job().has_evaluation()) {
        return &entry.deregister_job().evaluation();
    }
    if (entry.has_upsert_evaluations()) return first(entry.upsert_evaluations().evaluations());
    if (entry.has_transition_allocations()) {
        return first(entry.transition_allocations().evaluations());
    }
    return nullptr;
}

}  // namespace

void fill_job_response(const AppliedWrite& written, const state::JobKey& key) {
    schema::JobWritten& told = *written.response.mutable_job_written();
    if (const schema::Evaluation* const evaluation = first_evaluation(written.entry)) {
        told.set_evaluation_id(evaluation->id());
        told.set_evaluation_create_index(written.after.applied_index());
    }
    const state::JobPtr job = written.after.job(key);
    told.set_job_modify_index(job ? job->job_modify_index() : written.after.applied_index());
}

void fill_registered_job_response(const AppliedWrite& written) {
    fill_job_response(written, state::key_of(written.entry.register_job().job()));
}

// Of the child that this dispatch has made, or of that which an earlier one with its token made.
void fill_dispatched_job_response(const AppliedWrite& written) {
    schema::JobDispatched& told = *written.response.mutable_job_dispatched();
    const schema::Job& made = written.entry.register_job().job();
    const state::StateView& after = written.after;
    const state::JobPtr earlier = state::dispatched_with_token(after.tables(), made);
    const state::JobPtr child = earlier ? earlier : after.job(state::key_of(made));
    if (!child) return;
    told.set_job_id(child->id());
    told.set_job_create_index(child->create_index());
    for (const state::EvaluationPtr& one : after.evaluations_of(state::key_of(*child))) {
        if (one->create_index() != child->create_index()) continue;
        told.set_evaluation_id(one->id());
        told.set_evaluation_create_index(one->create_index());
    }
}

void fill_tagged_version_response(const AppliedWrite& written) {
    const schema::JobVersionTagging& body = written.entry.tag_job_version();
    schema::JobVersionTagged& told = *written.response.mutable_job_version_tagged();
    told.set_name(body.has_tag() ? body.tag().name() : body.remove());
    told.set_description(body.tag().description());
    told.set_tagged_time(body.tag().tagged_time());
}

void fill_stopped_allocation_response(const AppliedWrite& written) {
    const schema::Evaluation* const evaluation = first_evaluation(written.entry);
    if (evaluation == nullptr) return;
    written.response.mutable_allocation_stopped()->set_evaluation_id(evaluation->id());
}

void fill_deployment_response(const AppliedWrite& written) {
    const schema::DeploymentChange& change = written.entry.change_deployment();
    schema::DeploymentWritten& told = *written.response.mutable_deployment_written();
    told.set_deployment_modify_index(written.after.applied_index());
    if (change.has_revert_to()) told.set_reverted_job_version(change.revert_to().version());
    if (!change.has_evaluation()) return;
    told.set_evaluation_id(change.evaluation().id());
    told.set_evaluation_create_index(written.after.applied_index());
}

void fill_unchanged(schema::Response& response, const schema::Request& request,
                    const state::StateView& view) {
    response.set_index(view.applied_index());
    if (request.has_delete_evaluations()) response.mutable_evaluations_deleted();
    if (!request.has_finalize_upgrade()) return;
    response.mutable_upgrade_finalized()->set_level(state::effective_level(view.feature_level()));
}

void fill_refused(schema::Response& response, const schema::Request& request, const Error& why) {
    // Nomad's operators are told of a lost race by an answer, not by an error.
    if (request.has_set_scheduler_configuration() && why.code == Errc::conflict) {
        response.mutable_scheduler_configuration_set()->set_updated(false);
        return;
    }
    response.mutable_failure()->set_code(static_cast<std::uint32_t>(why.code));
    response.mutable_failure()->set_message(why.message);
}

}  // namespace drover::server
