// Which namespace the audit log names for an exchange: the one that the request acts on, wherever
// the caller has written it. See exchange.hpp.
#include <utility>

#include "agent/api/http/exchange.hpp"

namespace drover::agent {

void Exchange::audit_arrival() const {
    if (gate_.record_) gate_.record_->note_arrival();
}

void Exchange::audit_question(const schema::Request& request) const {
    AuditRecord* const record = gate_.record_.get();
    if (record == nullptr) return;
    const std::string& of_variable = request.change_variable().variable().namespace_();
    const std::string* const named = io::find_parameter(request_.query, "namespace");
    // The record begins with the query's namespace, and a later question must not bring it back.
    if (request.namespace_() != (named == nullptr || named->empty() ? "default" : *named))
        record->note_namespace(request.namespace_(), token_);
    for (const std::string* own :
         {&of_variable, &request.upsert_namespace().name(), &request.delete_namespace()})
        record->note_namespace(*own, token_);
    if (request.has_register_job()) record->note_job(request.register_job().job().id());
    record->note_arrival();
}

void Exchange::audit_response(const schema::Response& response) const {
    AuditRecord* const record = gate_.record_.get();
    if (record == nullptr) return;
    record->note_caller(response.caller());
    for (const std::string* own :
         {&response.allocation().namespace_(), &response.deployment().namespace_(),
          &response.evaluation().namespace_()})
        record->note_namespace(*own, token_);
}

std::shared_ptr<schema::Request> Exchange::namespace_question(const schema::Request& write) const {
    if (!gate_.record_) return nullptr;
    std::shared_ptr<schema::Request> question;
    if (write.has_update_deployment()) {
        question = envelope();
        question->mutable_query()->set_deployment(write.update_deployment().deployment_id());
    } else if (const auto id = Uuid::from_raw(write.stop_allocation().allocation_id())) {
        question = allocation_question(*id, "alloc-lifecycle");
    }
    return question;
}

}  // namespace drover::agent
