// Finds the namespace that the audit log records for a request. It is the namespace that the
// request acts on, whether that comes from the query, the body or the object. See exchange.hpp.
#include <utility>

#include "agent/api/http/exchange.hpp"

namespace drover::agent {

void Exchange::audit_arrival() const {
    if (gate_.record_) gate_.record_->note_arrival();
}

void Exchange::audit_request(const schema::Request& request) const {
    AuditRecord* const record = gate_.record_.get();
    if (record == nullptr) return;
    const std::string& of_variable = request.change_variable().variable().namespace_();
    const std::string* const named = io::find_parameter(request_.query, "namespace");
    // The record starts with the query string's namespace. A later server request with that
    // namespace must not overwrite a more specific one.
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

std::shared_ptr<schema::Request> Exchange::namespace_request(const schema::Request& write) const {
    if (!gate_.record_) return nullptr;
    std::shared_ptr<schema::Request> lookup;
    if (write.has_update_deployment()) {
        lookup = envelope();
        lookup->mutable_query()->set_deployment(write.update_deployment().deployment_id());
    } else if (const auto id = Uuid::from_raw(write.stop_allocation().allocation_id())) {
        lookup = allocation_request(*id, "alloc-lifecycle");
    }
    return lookup;
}

}  // namespace drover::agent
