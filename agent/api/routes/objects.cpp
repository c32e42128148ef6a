// Nodes, allocations and deployments.
#include <string_view>

#include "agent/api/answers/list_answer.hpp"
#include "agent/api/json/shapes.hpp"
#include "agent/api/json/stubs.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/body.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

void answer_node_change(Exchange& one, const schema::Response& response) {
    auto evaluations = json_list(response.node_written().evaluation_ids(), id_text);
    const std::uint64_t created = evaluations.empty() ? 0 : response.index();
    one.answer(JsonValue::Object{{"NodeModifyIndex", response.index()},
                                 {"EvalIDs", null_if_empty(std::move(evaluations))},
                                 {"EvalCreateIndex", created},
                                 {"Index", response.index()}},
               &response);
}

// What the body says of a drain; an error names the member that is of another kind.
Result<void> read_drain(const JsonValue& body, schema::UpdateNodeDrainRequest& drain) {
    const auto wrong = [](const char* member, const char* kind) {
        return fail(Errc::invalid_argument, std::string{member} + " must be " + kind);
    };
    if (const JsonValue* spec = body.find("DrainSpec"); spec != nullptr && !spec->is_null()) {
        if (spec->object() == nullptr) return wrong("DrainSpec", "an object or null");
        auto& told = *drain.mutable_spec();
        if (const JsonValue* deadline = spec->find("Deadline")) {
            if (deadline->integer() == nullptr) {
                return wrong("DrainSpec.Deadline", "a whole number of nanoseconds");
            }
            told.set_deadline(*deadline->integer());
        }
        if (const JsonValue* ignore = spec->find("IgnoreSystemJobs")) {
            if (ignore->boolean() == nullptr) {
                return wrong("DrainSpec.IgnoreSystemJobs", "true or false");
            }
            told.set_ignore_system_jobs(*ignore->boolean());
        }
    }
    if (const JsonValue* eligible = body.find("MarkEligible")) {
        if (eligible->boolean() == nullptr) return wrong("MarkEligible", "true or false");
        drain.set_mark_eligible(*eligible->boolean());
    }
    const JsonValue* meta = body.find("Meta");
    if (meta == nullptr || meta->is_null()) return {};
    if (meta->object() == nullptr) return wrong("Meta", "an object with string values");
    for (const auto& [key, value] : *meta->object()) {
        if (value.text() == nullptr) return wrong("Meta", "an object with string values");
        auto& pair = *drain.add_meta();
        pair.set_key(key);
        pair.set_value(*value.text());
    }
    return {};
}

void update_drain(const ExchangePtr& exchange, const std::string& raw) {
    const auto body = exchange->body();
    if (!body) return;
    auto request = exchange->envelope();
    auto& drain = *request->mutable_update_node_drain();
    drain.set_node_id(raw);
    if (const auto read = read_drain(*body, drain); !read) {
        return exchange->fail(400, read.error().message);
    }
    exchange->ask(std::move(request), answer_node_change);
}

void answer_node_order(Exchange& one, const schema::Response& response) {
    auto ids = json_list(response.node_written().evaluation_ids(), id_text);
    const std::uint64_t created = ids.empty() ? 0 : response.index();
    JsonValue json =
        JsonValue::Object{{"HeartbeatTTL", 0},          {"EvalIDs", null_if_empty(ids)},
                          {"EvalCreateIndex", created}, {"NodeModifyIndex", response.index()},
                          {"LeaderRPCAddr", ""},        {"NumNodes", 0},
                          {"Servers", JsonValue{}}};
    add_query_meta(json, response);
    one.answer(json, &response);
}

void update_eligibility(const ExchangePtr& exchange, const std::string& raw) {
    const auto body = exchange->body();
    if (!body) return;
    const JsonValue* const told = body->find("Eligibility");
    if (told == nullptr || told->text() == nullptr)
        return exchange->fail(400, "missing node eligibility");
    auto request = exchange->envelope();
    request->mutable_update_node_eligibility()->set_node_id(raw);
    request->mutable_update_node_eligibility()->set_eligibility(*told->text());
    exchange->ask(std::move(request), answer_node_change);
}

void list_nodes(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    request->mutable_query()->mutable_list_nodes();
    query_nodes(exchange, std::move(request));
}

void answer_node(Exchange& one, const schema::Response& response) {
    one.answer(whole_node(response.node()), &response);
}

void list_node_allocations(const ExchangePtr& exchange, const std::string& id) {
    auto request = exchange->envelope();
    request->mutable_query()->set_node_allocations(raw_id_or_nil(id));
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        const JobsOfAllocations jobs{response.allocations()};
        JsonValue::Array list;
        for (const auto& allocation : response.allocations().allocations()) {
            list.push_back(whole_allocation(allocation, jobs.of(allocation)));
        }
        one.answer(std::move(list), &response);
    });
}

void list_allocations(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    request->mutable_query()->mutable_list_allocations();
    query_allocations(exchange, std::move(request));
}

void answer_stop(Exchange& exchange, const schema::Response& response, bool wants_force) {
    const schema::AllocationStopped& stopped = response.allocation_stopped();
    if (wants_force && !stopped.is_forced()) {
        return exchange.fail(
            501, "the leader runs a release before 0.6.0, which cannot force a stop, and has "
                 "ordered an ordinary one; upgrade the servers, or use "
                 "`alloc stop -no-shutdown-delay` and `alloc signal -s SIGKILL`");
    }
    JsonValue::Object answer{{"EvalID", id_text(stopped.evaluation_id())},
                             {"Index", response.index()}};
    if (stopped.is_forced()) answer.emplace_back("IsForced", true);
    if (!stopped.warning().empty()) answer.emplace_back("Warning", stopped.warning());
    exchange.answer(std::move(answer), &response);
}

void answer_allocation(Exchange& one, const schema::Response& response) {
    const auto& allocation = response.allocation();
    one.answer(whole_allocation(allocation, &allocation.job()), &response);
}

void stop_allocation(const ExchangePtr& exchange, const std::string& raw) {
    auto request = exchange->envelope();
    const auto no_delay = exchange->truth("no_shutdown_delay");
    if (!no_delay) return;
    request->mutable_stop_allocation()->set_allocation_id(raw);
    request->mutable_stop_allocation()->set_no_shutdown_delay(*no_delay);
    const auto reschedule = exchange->truth("reschedule");
    if (!reschedule) return;
    request->mutable_stop_allocation()->set_reschedule(*reschedule);
    const auto force = exchange->truth("force");
    if (!force) return;
    request->mutable_stop_allocation()->set_force(*force);
    exchange->ask(std::move(request), [force](Exchange& one, const schema::Response& response) {
        answer_stop(one, response, *force);
    });
}

void list_deployments(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    request->mutable_query()->mutable_list_deployments();
    answer_list(exchange, std::move(request), [](const schema::Response& response) {
        return json_list(response.deployments().deployments());
    });
}

void fill_ids(const JsonValue& body, std::string_view name,
              google::protobuf::RepeatedPtrField<std::string>& ids) {
    const JsonValue* const list = body.find(name);
    if (list == nullptr || list->array() == nullptr) return;
    for (const auto& item : *list->array()) {
        const auto raw = item.text() == nullptr ? std::nullopt : raw_id(*item.text());
        if (raw) *ids.Add() = *raw;
    }
}

bool truth_in(const std::optional<JsonValue>& body, std::string_view name) {
    const JsonValue* const value = body ? body->find(name) : nullptr;
    return value != nullptr && value->boolean() != nullptr && *value->boolean();
}

using DeploymentUpdate = schema::UpdateDeploymentRequest;

template <DeploymentUpdate::Action action>
void change_deployment(const ExchangePtr& exchange, const std::string& raw) {
    std::optional<JsonValue> body;
    if (action != DeploymentUpdate::FAIL && action != DeploymentUpdate::UNBLOCK) {
        body = exchange->body();
        if (!body) return;
        const std::string named = string_of(*body, "DeploymentID");
        if (!named.empty() && raw_id(named) != raw)
            return exchange->fail(400, "Deployment ID does not match");
    }
    auto request = exchange->envelope();
    schema::UpdateDeploymentRequest& update = *request->mutable_update_deployment();
    update.set_deployment_id(raw);
    update.set_action(action);
    if (action == DeploymentUpdate::PAUSE) {
        if (!truth_in(body, "Pause")) update.set_action(DeploymentUpdate::RESUME);
    } else if (action == DeploymentUpdate::PROMOTE) {
        const JsonValue* const groups = body->find("Groups");
        if (groups != nullptr && groups->array() != nullptr && !truth_in(body, "All")) {
            for (const auto& group : *groups->array()) {
                if (group.text() != nullptr) update.add_groups(*group.text());
            }
        }
    } else if (action == DeploymentUpdate::SET_HEALTH) {
        fill_ids(*body, "HealthyAllocationIDs", *update.mutable_healthy_allocation_ids());
        fill_ids(*body, "UnhealthyAllocationIDs", *update.mutable_unhealthy_allocation_ids());
    }
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        const auto& written = response.deployment_written();
        one.answer(
            JsonValue::Object{{"EvalID", id_text(written.evaluation_id())},
                              {"EvalCreateIndex", written.evaluation_create_index()},
                              {"DeploymentModifyIndex", written.deployment_modify_index()},
                              {"RevertedJobVersion", written.has_reverted_job_version()
                                                         ? JsonValue{written.reverted_job_version()}
                                                         : JsonValue{}},
                              {"Index", response.index()}},
            &response);
    });
}

// The status is read first, because a leader before release 0.4.0 does not know the action.
void unblock_deployment(const ExchangePtr& exchange, const std::string& raw) {
    auto request = exchange->envelope();
    request->mutable_query()->set_deployment(raw);
    exchange->consult(std::move(request), [raw](Exchange& one, const schema::Response& response) {
        if (response.has_failure() || response.deployment().is_multiregion())
            return change_deployment<DeploymentUpdate::UNBLOCK>(one.shared_from_this(), raw);
        one.fail(400, "deployment " + id_text(response.deployment().id()) + " is " +
                          response.deployment().status() +
                          ": only a deployment that waits for other regions can be unblocked");
    });
}

void answer_deployment(Exchange& one, const schema::Response& response) {
    one.answer(schema::to_json_value(response.deployment()), &response);
}

void list_deployment_allocations(const ExchangePtr& exchange, const std::string& raw) {
    auto request = exchange->envelope();
    request->mutable_query()->set_deployment_allocations(raw);
    query_allocations(exchange, std::move(request));
}

}  // namespace

void query_allocations(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request) {
    const auto resources = exchange->truth("resources");
    if (!resources) return;
    const auto task_states = exchange->truth("task_states", true);
    if (!task_states) return;
    schema::JobStubs& stubs = *request->mutable_query()->mutable_job_stubs();
    stubs.set_omits_resources(!*resources);
    stubs.set_omits_task_states(!*task_states);
    answer_printed_list(exchange, std::move(request),
                        [resources = *resources, states = *task_states](
                            const schema::Response& response, schema::JsonPrinter& out) {
                            print_allocation_stubs(response.allocations(), resources, states, out);
                        });
}

void query_nodes(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request) {
    const auto resources = exchange->truth("resources");
    if (!resources) return;
    const auto os = exchange->truth("os");
    if (!os) return;
    answer_list(exchange, std::move(request),
                [resources = *resources, os = *os](const schema::Response& response) {
                    JsonValue::Array list;
                    for (const auto& node : response.nodes().nodes())
                        list.push_back(node_stub(node, resources, os));
                    return list;
                });
}

Routes object_routes() {
    constexpr std::string_view legacy = "Resources SharedResources TaskResources";
    return {
        {on_get, "/v1/nodes", list_nodes, "node:read"},
        {on_get, "/v1/node/{id:uuid}", read_one<&schema::Query::mutable_node, answer_node>,
         "node:read", object_of<schema::Node>("Drain IdentitySigningKeyID Resources Reserved")},
        {on_get, "/v1/node/{id}/allocations", list_node_allocations, "node:read",
         array_of<schema::Allocation>(legacy)},
        {on_write, "/v1/node/{id:uuid}/eligibility", update_eligibility, "node:write", free_form,
         large_body()},
        {on_write, "/v1/node/{id:uuid}/drain", update_drain, "node:write", free_form, large_body()},
        {on_write, "/v1/node/{id:uuid}/purge",
         write_one<&schema::Request::mutable_purge_node, answer_node_order>, "node:write"},
        {on_write, "/v1/node/{id:uuid}/fence",
         write_one<&schema::Request::mutable_fence_node, answer_node_order>, "node:write"},
        {on_write, "/v1/node/{id:uuid}/evaluate",
         write_one<&schema::Request::mutable_evaluate_node, answer_node_order>, "node:write"},
        {on_get, "/v1/allocations", list_allocations, "read-job"},
        {on_get, "/v1/allocation/{id:uuid}",
         read_one<&schema::Query::mutable_allocation, answer_allocation>, "read-job",
         object_of<schema::Allocation>(legacy)},
        {on_write, "/v1/allocation/{id:uuid}/stop", stop_allocation, "alloc-lifecycle"},
        {on_get, "/v1/deployments", list_deployments, "read-job", array_of<schema::Deployment>()},
        {on_get, "/v1/deployment/{id:uuid}",
         read_one<&schema::Query::mutable_deployment, answer_deployment>, "read-job",
         object_of<schema::Deployment>()},
        {on_get, "/v1/deployment/allocations/{id:uuid}", list_deployment_allocations, "read-job"},
        {on_write, "/v1/deployment/fail/{id:uuid}", change_deployment<DeploymentUpdate::FAIL>,
         "fail-deployment"},
        {on_write, "/v1/deployment/pause/{id:uuid}", change_deployment<DeploymentUpdate::PAUSE>,
         "pause-deployment", free_form, small_body()},
        {on_write, "/v1/deployment/promote/{id:uuid}", change_deployment<DeploymentUpdate::PROMOTE>,
         "promote-deployment", free_form, small_body()},
        {on_write, "/v1/deployment/allocation-health/{id:uuid}",
         change_deployment<DeploymentUpdate::SET_HEALTH>, "set-alloc-health-deployment", free_form,
         small_body()},
        {on_write, "/v1/deployment/unblock/{id:uuid}", unblock_deployment, "unblock-deployment"},
    };
}

}  // namespace drover::agent
