// /v1/openapi.json: the description of this API. It is the same for all callers of one release, so
// it needs no token and is printed only once.
#include "agent/api/routes/routes.hpp"
#include "agent/api/routing/openapi.hpp"

namespace drover::agent {
namespace {

void show_openapi_description(const ExchangePtr& exchange) {
    static const std::string text = schema::print_json(openapi_description(all_routes()));
    exchange->answer_printed(text, {});
}

}  // namespace

Routes openapi_routes() { return {{on_get, "/v1/openapi.json", show_openapi_description, anyone}}; }

}  // namespace drover::agent
