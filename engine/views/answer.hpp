// Computes a view from a snapshot of the state. engine/acl has already authorised the request.
#pragma once

#include <string_view>

#include "engine/base/time_zone.hpp"
#include "engine/state/query/query.hpp"

namespace drover::views {

struct ViewRequest {
    const state::StateView& view;
    std::string_view namespace_;  // "*" means all namespaces
    const schema::Query& query;
    const acl::Caller* caller = nullptr;  // null may see everything
    const TimeZones* zones = nullptr;
    state::QueryBudget* budget = nullptr;
};

// Fills the response's index, and its body or failure.
void answer(const ViewRequest& request, schema::Response& response);
// The same for the plan of a rebalance.
void answer_rebalance_plan(const ViewRequest& request, schema::Response& response);

}  // namespace drover::views
