// /v1/operator/scheduler/configuration: what operators decide about scheduling.
#include "agent/api/routes/routes.hpp"
#include "engine/base/numbers.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent {

using schema::JsonValue;

namespace {

void answer_scheduler_configuration(Exchange& one, const schema::Response& response) {
    one.answer(JsonValue::Object{{"SchedulerConfig",
                                  schema::to_json_value(response.scheduler_configuration())},
                                 {"Index", response.index()},
                                 {"LastContact", response.last_contact_ns()},
                                 {"KnownLeader", response.known_leader()},
                                 {"NextToken", ""}},
               &response);
}

// The whole configuration is replaced. With `cas` only where it stands at that index.
void write_configuration(const ExchangePtr& exchange) {
    const auto body = exchange->body();
    if (!body) return;
    const std::string cas = exchange->text("cas");
    const auto index = parse_number<std::uint64_t>(cas.empty() ? "0" : cas);
    if (!index)
        return exchange->fail(400, "Error parsing cas value: pass the ModifyIndex that you read");
    auto request = exchange->envelope();
    auto& set = *request->mutable_set_scheduler_configuration();
    if (auto read = schema::from_json_value(*body, *set.mutable_configuration()); !read) {
        return exchange->fail(
            400, "the scheduler's configuration cannot be read: " + read.error().message);
    }
    set.set_enforce_index(exchange->parameter("cas") != nullptr);
    set.set_modify_index(*index);
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(JsonValue::Object{{"Updated", response.scheduler_configuration_set().updated()},
                                     {"Index", response.index()}},
                   &response);
    });
}

}  // namespace

Routes scheduler_routes() {
    const Content configuration = object_of<schema::SchedulerConfiguration>();
    return {
        {on_get, "/v1/operator/scheduler/configuration",
         read_all<&schema::Query::mutable_scheduler_configuration, answer_scheduler_configuration>,
         "operator:read", in_member("SchedulerConfig", configuration)},
        {on_write, "/v1/operator/scheduler/configuration", write_configuration, "operator:write",
         free_form, large_body(configuration)},
    };
}

}  // namespace drover::agent
