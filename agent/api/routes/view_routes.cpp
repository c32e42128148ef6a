// /v1/view: windows and summaries, once or over a WebSocket. docs/reference/views.md describes
// them.
#include "agent/api/answers/view_request.hpp"
#include "agent/api/answers/view_sockets.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/views/feeds.hpp"

namespace drover::agent {

void route_view(const ExchangePtr& exchange, const Rest& rest) {
    if (rest.size() > 1) return exchange->fail(404, "");
    if (!exchange->is_get()) return exchange->invalid_method();
    const std::string name = rest.empty() ? "" : rest.front();
    if (name == "socket") {
        if (io::find_header(exchange->request().headers, "Upgrade") == nullptr)
            return exchange->fail(
                400, "this path is for web sockets: the request has no Upgrade header");
        return exchange->view_sockets().accept(exchange);
    }
    const io::HttpFields& parameters = exchange->request().query;
    auto request = view_request(*exchange, name, parameters,
                                {"index", "wait", "stale", "consistent", "pretty"});
    if (!request) return exchange->fail(views::status_of(request.error()), request.error().message);
    for (const auto& one : parameters) (void)exchange->parameter(one.first);  // all have an effect
    exchange->query(std::move(*request), [](Exchange& one, const schema::Response& response) {
        const std::string& json = response.view().json();
        if (!one.wants_pretty())
            return one.answer(
                std::make_shared<const CachedList>(CachedList{response.index(), "", json}),
                response);
        one.answer(schema::parse_json(json).value_or(schema::JsonValue{}), &response);
    });
}

}  // namespace drover::agent
