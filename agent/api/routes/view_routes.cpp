// /v1/view: windows and summaries, once or over a WebSocket. docs/reference/views.md describes
// them.
#include "agent/api/answers/view_request.hpp"
#include "agent/api/answers/view_sockets.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/views/feeds.hpp"

namespace drover::agent {
namespace {

void open_view_socket(const ExchangePtr& exchange) {
    if (io::find_header(exchange->request().headers, "Upgrade") == nullptr)
        return exchange->fail(400,
                              "this path is for web sockets: the request has no Upgrade header");
    exchange->view_sockets().accept(exchange);
}

void show_view(const ExchangePtr& exchange, const std::string& name) {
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

}  // namespace

Routes view_routes() {
    return {
        {on_get, "/v1/view/socket", open_view_socket, by_content, raw_bytes},
        {on_get, "/v1/view/{name}", show_view, by_content},
        // The error for the empty name lists the views.
        {on_get, "/v1/view", show_view},
    };
}

}  // namespace drover::agent
