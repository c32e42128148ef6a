#include "agent/api/routes/operator/rebalance_routes.hpp"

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

}  // namespace

void route_rebalance(const ExchangePtr& exchange, const Rest& rest) {
    if (rest == Rest{"plan"})
        return exchange->is_get() ? show_rebalance_plan(exchange) : exchange->invalid_method();
    if (!rest.empty()) return exchange->fail(404, "");
    auto request = exchange->envelope();
    if (exchange->is_get()) {
        request->mutable_query()->mutable_rebalance();
        return exchange->query(std::move(request), answer_moves);
    }
    if (exchange->is_delete()) {
        request->mutable_cancel_rebalance();
    } else if (exchange->is_write()) {
        const auto body = exchange->body();
        if (!body) return;
        if (const auto read = schema::from_json_value(*body, *request->mutable_start_rebalance());
            !read)
            return exchange->fail(400, "the plan cannot be read: " + read.error().message);
    } else {
        return exchange->invalid_method();
    }
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer_empty(&response);
    });
}

}  // namespace drover::agent
