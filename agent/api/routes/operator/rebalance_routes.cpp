// /v1/operator/rebalance: plans, starts, shows and cancels the moves of allocations.
#include "agent/api/routes/routes.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/json.hpp"
#include "engine/state/disruptions/moves.hpp"

namespace drover::agent {
namespace {

void answer_moves(Exchange& one, const schema::Response& response) {
    one.answer(schema::to_json_value(response.rebalance()), &response);
}

void show_rebalance_plan(const ExchangePtr& exchange) {
    const auto max_moves = exchange->integer("max_moves", state::moves_max);
    if (!max_moves) return;
    if (*max_moves < 1 || *max_moves > state::moves_max)
        return exchange->fail(400, "max_moves is " + std::to_string(*max_moves) + "; write 1 to " +
                                       std::to_string(state::moves_max));
    auto request = exchange->envelope();
    if (exchange->text("namespace").empty()) request->set_namespace_("*");
    schema::RebalanceQuery& query = *request->mutable_query()->mutable_rebalance_plan();
    for (const std::string& goal :
         split<std::string>(exchange->text("goals"), ',', EmptyParts::skip))
        query.add_goals(goal);
    query.set_job_id(exchange->text("job"));
    query.set_max_moves(static_cast<std::uint32_t>(*max_moves));
    exchange->query(std::move(request), answer_moves);
}

void start_rebalance(const ExchangePtr& exchange) {
    const auto body = exchange->body();
    if (!body) return;
    auto request = exchange->envelope();
    if (const auto read = schema::from_json_value(*body, *request->mutable_start_rebalance());
        !read)
        return exchange->fail(400, "the plan cannot be read: " + read.error().message);
    exchange->ask(std::move(request), answer_without_body);
}

}  // namespace

Routes rebalance_routes() {
    const Content moves = object_of<schema::Rebalance>();
    return {
        {on_get, "/v1/operator/rebalance/plan", show_rebalance_plan, "operator:read", moves},
        {on_get, "/v1/operator/rebalance",
         read_all<&schema::Query::mutable_rebalance, answer_moves>, "operator:read", moves},
        {on_write, "/v1/operator/rebalance", start_rebalance, "operator:write", no_content,
         large_body(moves)},
        {on_delete, "/v1/operator/rebalance", write_all<&schema::Request::mutable_cancel_rebalance>,
         "operator:write", no_content},
    };
}

}  // namespace drover::agent
