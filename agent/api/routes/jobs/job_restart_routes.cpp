// /v1/jobs/restart/ID starts or cancels a rolling restart. The route is not below /v1/job, where
// "ID/restart" is already the ID of another job.
#include "agent/api/routes/routes.hpp"

namespace drover::agent {
namespace {

void change_job_restart(const ExchangePtr& exchange, const std::string& id) {
    if (const auto body = exchange->parsed_body();
        body && body->object() != nullptr && !body->object()->empty())
        return exchange->fail(400, "this route takes no body; select groups with ?group=NAME");
    auto request = exchange->envelope();
    schema::JobRestart& restart = *request->mutable_restart_job();
    restart.set_job_id(id);
    restart.set_cancel(exchange->is_delete());
    for (const auto& [name, value] : exchange->request().query) {
        if (name == "group" && exchange->parameter(name) != nullptr) restart.add_groups(value);
    }
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(schema::JsonValue::Object{{"Index", response.index()}}, &response);
    });
}

}  // namespace

Routes job_restart_routes() {
    return {
        {on_write | on_delete, "/v1/jobs/restart/{id+}", change_job_restart, "alloc-lifecycle",
         free_form, small_body(no_content)},
    };
}

}  // namespace drover::agent
