// What a node tells about itself: the use of the machine and of its allocations.
#include "agent/api/answers/file_answer.hpp"
#include "agent/api/routes/agents/command_routes.hpp"
#include "agent/api/routes/agents/inspection_routes.hpp"
#include "agent/api/routes/agents/task_routes.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/streams/required_capabilities.hpp"

namespace drover::agent {
namespace {

using Kind = TaskRequest::Kind;

// What is asked has a result; collecting garbage only ends.
void answer(const ExchangePtr& exchange, const Uuid& node, const TaskRequest& wish) {
    const bool collects = wish.kind == Kind::collect_node || wish.kind == Kind::collect_allocation;
    if (collects) return answer_when_done(exchange, node, wish);
    answer_with_result(exchange, node, wish);
}

// Of the node that is named, or of the agent's own.
void ask_node(const ExchangePtr& exchange, Kind kind) {
    const std::string own = exchange->backend().facts().node_id;
    const std::string named = exchange->text("node_id");
    if (own.empty() && named.empty())
        return exchange->fail(400, "No local Node and node_id not provided");
    const auto node = Uuid::from_text(named.empty() ? own : named);
    if (!node) return exchange->fail(404, "Unknown node \"" + named + "\"");
    const TaskRequest wish{{}, kind};
    exchange->require(required_capability(wish), [exchange, id = *node, wish](Exchange&) {
        unless_node_is_unknown(exchange, id, "Unknown node " + id.text(),
                               [exchange, id, wish] { answer(exchange, id, wish); });
    });
}

// The servers do not know such a node, so they cannot pass the request on to it.
void abandon_cluster(const ExchangePtr& exchange) {
    if (!exchange->is_write()) return exchange->invalid_method();
    const auto node = Uuid::from_text(exchange->backend().facts().node_id);
    if (!node)
        return exchange->fail(400, "This agent is not a client node; ask the node's own agent");
    const std::string named = exchange->text("node_id");
    if (!named.empty() && named != node->text())
        return exchange->fail(400, "node_id names another node; ask that node's own agent");
    const TaskRequest wish{{}, Kind::abandon_cluster};
    exchange->require(required_capability(wish), [exchange, id = *node, wish](Exchange&) {
        answer_when_done(exchange, id, wish);
    });
}

void ask_allocation(const ExchangePtr& exchange, const std::string& text, Kind kind) {
    const auto id = Uuid::from_text(text);
    if (!id) return exchange->fail(404, "Unknown allocation \"" + text + "\"");
    TaskRequest wish{*id, kind};
    if (kind != Kind::collect_allocation && kind != Kind::tell_checks)
        wish.task = exchange->text("task");
    exchange->ask(exchange->allocation_request(*id, required_capability(wish)),
                  [exchange, wish](Exchange&, const schema::Response& response) {
                      const auto node = Uuid::from_raw(response.allocation().node_id());
                      if (node) return answer(exchange, *node, wish);
                      exchange->fail(404, "Unknown allocation \"" + wish.allocation.text() + "\"");
                  });
}

}  // namespace

void route_checks(const ExchangePtr& exchange, const std::string& allocation) {
    if (!exchange->is_get()) return exchange->invalid_method();
    ask_allocation(exchange, allocation, Kind::tell_checks);
}

void route_client(const ExchangePtr& exchange, const Rest& rest) {
    if (!rest.empty() && rest[0] == "fs")
        return route_client_files(exchange, {rest.begin() + 1, rest.end()});
    if (rest.size() == 3 && rest[0] == "allocation" &&
        (rest[2] == "restart" || rest[2] == "signal" || rest[2] == "pause")) {
        if (rest[2] == "pause" && exchange->is_get())
            return ask_allocation(exchange, rest[1], Kind::tell_hours);
        return route_client_tasks(exchange, rest[1], rest[2]);
    }
    if (rest.size() == 3 && rest[0] == "allocation") {
        if (rest[2] == "exec") return route_client_exec(exchange, rest[1]);
        if (rest[2] == "checks") return route_checks(exchange, rest[1]);
        if (rest[2] == "snapshot") return route_client_snapshot(exchange, rest[1]);
    }
    if (rest.size() == 1 && rest[0] == "abandon-cluster") return abandon_cluster(exchange);
    const std::string what = rest.empty() ? "" : rest.back();
    const bool node = rest.size() == 1;
    const bool allocation = rest.size() == 3 && rest[0] == "allocation";
    if (what == "usage" && (node || allocation)) {
        if (!exchange->is_get()) return exchange->invalid_method();
        return node ? ask_node(exchange, Kind::node_usage)
                    : ask_allocation(exchange, rest[1], Kind::allocation_usage);
    }
    if ((!node && !allocation) || (what != "stats" && what != "gc")) return exchange->fail(404, "");
    const bool measures = what == "stats";
    if (measures && !exchange->is_get()) return exchange->invalid_method();
    if (node) return ask_node(exchange, measures ? Kind::measure_node : Kind::collect_node);
    ask_allocation(exchange, rest[1],
                   measures ? Kind::measure_allocation : Kind::collect_allocation);
}

}  // namespace drover::agent
