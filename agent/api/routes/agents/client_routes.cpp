// What a node tells about itself: the use of the machine and of its allocations.
#include "agent/api/answers/file_answer.hpp"
#include "agent/api/routes/agents/inspection_routes.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/streams/required_capabilities.hpp"

namespace drover::agent {
namespace {

using Kind = TaskRequest::Kind;

// Of the node that is named, or of the agent's own.
template <Kind kind>
void ask_node(const ExchangePtr& exchange) {
    const std::string own = exchange->backend().facts().node_id;
    const std::string named = exchange->text("node_id");
    if (own.empty() && named.empty())
        return exchange->fail(400, "No local Node and node_id not provided");
    const auto node = Uuid::from_text(named.empty() ? own : named);
    if (!node) return exchange->fail(404, "Unknown node \"" + named + "\"");
    const TaskRequest wish{{}, kind};
    exchange->require(required_capability(wish), [exchange, id = *node, wish](Exchange&) {
        unless_node_is_unknown(exchange, id, "Unknown node " + id.text(),
                               [exchange, id, wish] { answer_task_request(exchange, id, wish); });
    });
}

// The servers do not know such a node, so they cannot pass the request on to it.
void abandon_cluster(const ExchangePtr& exchange) {
    const auto node = Uuid::from_text(exchange->backend().facts().node_id);
    if (!node)
        return exchange->fail(400, "This agent is not a client node; ask the node's own agent");
    const std::string named = exchange->text("node_id");
    if (!named.empty() && named != node->text())
        return exchange->fail(400, "node_id names another node; ask that node's own agent");
    const TaskRequest wish{{}, Kind::abandon_cluster};
    exchange->require(required_capability(wish), [exchange, id = *node, wish](Exchange&) {
        answer_task_request(exchange, id, wish);
    });
}

template <Kind kind>
void ask_allocation(const ExchangePtr& exchange, const std::string& text) {
    const auto id = Uuid::from_text(text);
    if (!id) return exchange->fail(404, "Unknown allocation \"" + text + "\"");
    TaskRequest wish{*id, kind};
    if (kind != Kind::collect_allocation && kind != Kind::tell_checks)
        wish.task = exchange->text("task");
    ask_node_of_allocation(exchange, wish);
}

}  // namespace

Routes client_routes() {
    return {
        {on_get, "/v1/client/stats", ask_node<Kind::measure_node>, "node:read"},
        {on_get, "/v1/client/usage", ask_node<Kind::node_usage>, "node:read"},
        {on_any, "/v1/client/gc", ask_node<Kind::collect_node>, "node:write"},
        {on_write, "/v1/client/abandon-cluster", abandon_cluster, "node:write"},
        {on_get, "/v1/client/allocation/{id}/stats", ask_allocation<Kind::measure_allocation>,
         "read-job"},
        {on_get, "/v1/client/allocation/{id}/usage", ask_allocation<Kind::allocation_usage>,
         "read-job"},
        {on_any, "/v1/client/allocation/{id}/gc", ask_allocation<Kind::collect_allocation>,
         "gc-allocation"},
        {on_get, "/v1/client/allocation/{id}/pause", ask_allocation<Kind::tell_hours>, "read-job"},
        {on_get, "/v1/client/allocation/{id}/checks", ask_allocation<Kind::tell_checks>,
         "read-job"},
        {on_get, "/v1/allocation/{id}/checks", ask_allocation<Kind::tell_checks>, "read-job"},
    };
}

}  // namespace drover::agent
