// The route table of the API, and what its handlers share.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "agent/api/routing/route.hpp"

namespace drover::agent {

// ---- the table; each function returns the rows that stand at the end of one source file

[[nodiscard]] Routes absent_routes();
[[nodiscard]] Routes acl_routes();
[[nodiscard]] Routes acl_token_routes();
[[nodiscard]] Routes agent_part_routes();
[[nodiscard]] Routes agent_routes();
[[nodiscard]] Routes agent_self_routes();
[[nodiscard]] Routes autopilot_routes();
[[nodiscard]] Routes client_routes();
[[nodiscard]] Routes command_routes();
[[nodiscard]] Routes csi_routes();
[[nodiscard]] Routes evaluation_routes();
[[nodiscard]] Routes event_routes();
[[nodiscard]] Routes file_routes();
[[nodiscard]] Routes fuzzy_search_routes();
[[nodiscard]] Routes gossip_keyring_routes();
[[nodiscard]] Routes host_volume_routes();
[[nodiscard]] Routes identity_routes();
[[nodiscard]] Routes inspection_routes();
[[nodiscard]] Routes job_restart_routes();
[[nodiscard]] Routes job_routes();
[[nodiscard]] Routes job_status_routes();
[[nodiscard]] Routes job_version_routes();
[[nodiscard]] Routes keyring_routes();
[[nodiscard]] Routes launch_routes();
[[nodiscard]] Routes login_routes();
[[nodiscard]] Routes membership_routes();
[[nodiscard]] Routes namespace_routes();
[[nodiscard]] Routes node_pool_routes();
[[nodiscard]] Routes object_routes();
[[nodiscard]] Routes openapi_routes();
[[nodiscard]] Routes quota_routes();
[[nodiscard]] Routes rebalance_routes();
[[nodiscard]] Routes region_routes();
[[nodiscard]] Routes rejected_routes();
[[nodiscard]] Routes scaling_routes();
[[nodiscard]] Routes scheduler_routes();
[[nodiscard]] Routes search_routes();
[[nodiscard]] Routes service_routes();
[[nodiscard]] Routes snapshot_routes();
[[nodiscard]] Routes status_routes();
[[nodiscard]] Routes task_routes();
[[nodiscard]] Routes ui_routes();
[[nodiscard]] Routes upgrade_routes();
[[nodiscard]] Routes variable_routes();
[[nodiscard]] Routes view_routes();
[[nodiscard]] Routes volume_routes();
[[nodiscard]] Routes what_if_routes();

inline constexpr std::array route_subjects{
    absent_routes,     acl_routes,          acl_token_routes,      agent_part_routes,
    agent_routes,      agent_self_routes,   autopilot_routes,      client_routes,
    command_routes,    csi_routes,          evaluation_routes,     event_routes,
    file_routes,       fuzzy_search_routes, gossip_keyring_routes, host_volume_routes,
    identity_routes,   inspection_routes,   job_restart_routes,    job_routes,
    job_status_routes, job_version_routes,  keyring_routes,        launch_routes,
    login_routes,      membership_routes,   namespace_routes,      node_pool_routes,
    object_routes,     openapi_routes,      quota_routes,          rebalance_routes,
    region_routes,     rejected_routes,     scaling_routes,        scheduler_routes,
    search_routes,     service_routes,      snapshot_routes,       status_routes,
    task_routes,       ui_routes,           upgrade_routes,        variable_routes,
    view_routes,       volume_routes,       what_if_routes};

[[nodiscard]] Routes all_routes();

// ---- shared by the handlers

// Clients name the region "global" by default, so it stands for this agent's own. Where a region of
// that name has joined, it means that one. `then` runs once this is known.
void resolve_global(const ExchangePtr& exchange, void (*then)(const ExchangePtr&));
// The id in this segment as 16 raw bytes; none where it is no UUID.
[[nodiscard]] std::optional<std::string> raw_id(const std::string& text);
// A text that is no UUID becomes an ID that nothing has, so the servers still check the caller.
[[nodiscard]] std::string raw_id_or_nil(const std::string& text);
// Answers a write with its index alone.
void answer_without_body(Exchange& exchange, const schema::Response& response);
[[nodiscard]] schema::JsonValue autopilot_health_json(const schema::AutopilotHealth& health);
// The question is asked with its parameters; what comes is shown as stubs.
void query_nodes(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request);
void query_jobs(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request);
void query_allocations(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request);

// ---- handlers that only select a field of the request, so that a row can name the field itself

using AnswerFunction = void (*)(Exchange&, const schema::Response&);

// Reads the object that the path's parameter names.
template <std::string* (schema::Query::*key)(), AnswerFunction answer>
void read_one(const ExchangePtr& exchange, const std::string& name) {
    auto request = exchange->envelope();
    *(request->mutable_query()->*key)() = name;
    exchange->query(std::move(request), answer);
}

// Sends a query that has no arguments.
template <auto kind, AnswerFunction answer>
void read_all(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    (request->mutable_query()->*kind)();
    exchange->query(std::move(request), answer);
}

// Sends a write about the object that the path's parameter names.
template <std::string* (schema::Request::*key)(), AnswerFunction answer = answer_without_body>
void write_one(const ExchangePtr& exchange, const std::string& name) {
    auto request = exchange->envelope();
    *((*request).*key)() = name;
    exchange->ask(std::move(request), answer);
}

// Sends a write that has no arguments.
template <auto kind, AnswerFunction answer = answer_without_body>
void write_all(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    ((*request).*kind)();
    exchange->ask(std::move(request), answer);
}

}  // namespace drover::agent
