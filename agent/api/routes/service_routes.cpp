// The service catalogue: /v1/services, /v1/service/:name, and the services of a job or an
// allocation.
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/base/numbers.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/objects/services.hpp"

namespace drover::agent {

using schema::JsonValue;

namespace {

struct InstanceChoice {
    std::size_t count;
    std::string key;
};

std::optional<InstanceChoice> read_choice(const std::string& text) {
    const std::size_t bar = text.find('|');
    if (bar == std::string::npos || bar + 1 == text.size()) return std::nullopt;
    const auto count = parse_number<std::size_t>(text.substr(0, bar));
    if (!count) return std::nullopt;
    return InstanceChoice{*count, text.substr(bar + 1)};
}

void query_instances(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request,
                     const std::optional<InstanceChoice>& choice = {}) {
    exchange->query(std::move(request), [choice](Exchange& one, const schema::Response& response) {
        std::vector<const schema::ServiceRegistration*> instances;
        for (const auto& row : response.services().instances()) instances.push_back(&row);
        if (choice) schema::choose_instances(instances, choice->count, choice->key);
        JsonValue::Array list;
        for (const auto* const row : instances) list.push_back(schema::to_json_value(*row));
        one.answer(std::move(list), &response);
    });
}

void show_service(const ExchangePtr& exchange, const std::string& name) {
    const std::string choose_text = exchange->text("choose");
    const auto choice = read_choice(choose_text);
    if (!choose_text.empty() && !choice) {
        return exchange->fail(400,
                              "failed to choose services: Parameter for choose must be in form "
                              "'<number>|<key>', not " +
                                  quoted(choose_text));
    }
    auto request = exchange->envelope();
    request->mutable_query()->set_service(name);
    query_instances(exchange, std::move(request), choice);
}

void delete_instance(const ExchangePtr& exchange, const std::string& name, const std::string& id) {
    auto request = exchange->envelope();
    request->mutable_remove_service()->set_service_name(name);
    request->mutable_remove_service()->set_id(id);
    exchange->ask(std::move(request), answer_without_body);
}

void answer_services(Exchange& one, const schema::Response& response) {
    one.answer(json_list(response.service_names().namespaces()), &response);
}

void list_job_services(const ExchangePtr& exchange, const std::string& id) {
    auto request = exchange->envelope();
    request->mutable_query()->set_job_services(id);
    query_instances(exchange, std::move(request));
}

void list_allocation_services(const ExchangePtr& exchange, const std::string& allocation) {
    const auto raw = raw_id(allocation);
    if (!raw) return exchange->fail(404, "allocation not found");
    auto request = exchange->envelope();
    request->mutable_query()->set_allocation_services(*raw);
    query_instances(exchange, std::move(request));
}

}  // namespace

Routes service_routes() {
    const Content instances = array_of<schema::ServiceRegistration>();
    return {
        {on_get, "/v1/services", read_all<&schema::Query::mutable_list_services, answer_services>,
         "read-job", array_of<schema::NamespaceServices>()},
        {on_get, "/v1/service/{name}", show_service, "read-job", instances},
        {on_delete, "/v1/service/{name}/{id}", delete_instance, "delete-service-registration",
         no_content},
        {on_get, "/v1/job/{id+}/services", list_job_services, "read-job", instances},
        {on_get, "/v1/allocation/{id}/services", list_allocation_services, "read-job", instances},
    };
}

}  // namespace drover::agent
