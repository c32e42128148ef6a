#include "engine/views/answer.hpp"

#include "engine/scheduler/rebalance/rebalance.hpp"
#include "engine/state/query/read.hpp"
#include "engine/views/kinds.hpp"

namespace drover::views {

void answer(const ViewRequest& request, schema::Response& response) {
    state::QueryBudget usual;
    state::QueryBudget& budget = request.budget != nullptr ? *request.budget : usual;
    response.set_index(state::watch_index(request.view, request.namespace_, request.query));
    response.set_filtered(true);
    Context context{request, budget};
    auto json = compute(context);
    if (budget.is_over()) json = tl::unexpected{budget.error()};
    if (!json) return state::refuse(response, json.error().code, json.error().message);
    schema::ViewResult& result = *response.mutable_view();
    result.set_json(schema::print_json(*json));
    result.set_cost(context.cost() + result.json().size());
}

void answer_rebalance_plan(const ViewRequest& request, schema::Response& response) {
    constexpr std::size_t rows_per_poll = 10'000;
    state::QueryBudget usual;
    Context context{request, request.budget != nullptr ? *request.budget : usual};
    response.set_index(state::watch_index(request.view, request.namespace_, request.query));
    response.set_filtered(true);
    Result<schema::Rebalance> plan;
    if (context.charge(request.view.tables().of<state::Allocations>().size())) {
        plan = scheduler::plan_rebalance(
            request.view, request.query.rebalance_plan(),
            {std::string{request.namespace_},
             [&](std::string_view name) { return context.acl.may_read_jobs(name); },
             [&] { return !context.charge(rows_per_poll); }});
    }
    if (context.budget.is_over()) plan = tl::unexpected{context.budget.error()};
    if (!plan) return state::refuse(response, plan.error().code, plan.error().message);
    *response.mutable_rebalance() = std::move(*plan);
}

}  // namespace drover::views
