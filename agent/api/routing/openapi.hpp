// Generates the OpenAPI 3.0 description of the API from its route table and the schema's messages.
#pragma once

#include "agent/api/routing/route.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

// Describes each row that is an endpoint, with one operation for each of its methods.
[[nodiscard]] schema::JsonValue openapi_description(const Routes& routes);

}  // namespace drover::agent
