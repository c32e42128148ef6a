// See answer.hpp.
#include "engine/views/answer.hpp"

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

}  // namespace drover::views
