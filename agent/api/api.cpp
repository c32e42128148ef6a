#include "agent/api/api.hpp"

#include <string_view>
#include <utility>

#include "agent/api/answers/view_sockets.hpp"
#include "agent/api/http/cors.hpp"
#include "agent/api/http/request_text.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/api/routing/router.hpp"
#include "agent/rpc/identity_calls.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::agent {
namespace {

const Router& router() {
    static const Router instance{all_routes()};
    return instance;
}

// Without empty parts, "." and "..": what an address that was put together carelessly means.
std::string cleaned(std::string_view path) {
    std::vector<std::string_view> parts;
    for (const std::string_view part : split(path, '/', EmptyParts::skip)) {
        if (part == "..") {
            if (!parts.empty()) parts.pop_back();
        } else if (part != ".") {
            parts.push_back(part);
        }
    }
    std::string text;
    for (const std::string_view part : parts) text.append("/").append(part);
    if (text.empty() || path.ends_with('/')) text += '/';
    return text;
}

void dispatch(const ExchangePtr& exchange) {
    if (is_preflight(exchange->request())) return exchange->responder().respond({204, {}, {}});
    const std::string& path = exchange->request().path;
    // The job's id is empty. A redirect would turn the write into one to the job "scale" or "plan".
    if (path.starts_with("/v1/job//") && !exchange->is_get())
        return exchange->fail(404, "job not found");
    if (const std::string meant = cleaned(path); meant != path)
        return exchange->redirect(meant + exchange->request().target.substr(path.size()));
    router().dispatch(exchange);
}

void dispatch_in_region(const ExchangePtr& exchange) {
    resolve_global(exchange, dispatch);
    exchange->audit_arrival();
}

// Other connections wait while a thread of the HTTP server parses a body.
void dispatch_with_body(const ExchangePtr& exchange) {
    constexpr std::size_t quick_body_bytes_max = std::size_t{1} << 20;
    if (exchange->body_bytes() > quick_body_bytes_max)
        return exchange->run_in_background(Exchange::Effort::by_size, dispatch_in_region);
    Backend& backend = exchange->backend();
    if (backend.queue_requests([&] { dispatch_in_region(exchange); }))
        exchange->responder().defer([&backend] { backend.serve_queued(); });
}

void receive_and_dispatch(const ExchangePtr& exchange) {
    exchange->receive_body(router().body_rule_for(exchange->request()), dispatch_with_body);
}

// A task's socket bypasses TLS and the network's rules, so it needs a valid token on every route,
// also without ACLs. This request does not open the gate: the route checks permissions as usual.
void authenticate_task(const ExchangePtr& exchange) {
    // Programs compare both refusals with Nomad's texts.
    if (exchange->token().empty()) return exchange->fail(401, "Unauthorized");
    auto request = exchange->envelope();
    request->clear_region();
    request->mutable_host_call()->set_name(secrets::token_check_call);
    (void)exchange->backend().ask(std::move(request), [exchange](const server::ResponsePtr& reply) {
        if (has_failed_with(*reply, Errc::permission_denied))
            return exchange->fail(403, "Forbidden");
        reply->has_failure() ? exchange->fail(*reply) : receive_and_dispatch(exchange);
    });
}

}  // namespace

struct Api::Impl {
    explicit Impl(Backend& servers) : backend{servers} {}
    Backend& backend;
    std::shared_ptr<ListCache> list_cache = std::make_shared<ListCache>();
    std::shared_ptr<OpenStreams> open_streams = std::make_shared<OpenStreams>();
    std::shared_ptr<ViewSockets> view_sockets = std::make_shared<ViewSockets>(backend);
};

Api::Api(Backend& backend) : impl_{std::make_unique<Impl>(backend)} {}
Api::~Api() { impl_->view_sockets->stop(); }

void Api::finish_streams() {
    impl_->open_streams->finish_all();
    impl_->view_sockets->stop();
}

void Api::handle(io::HttpRequest request, io::HttpResponder responder) {
    const auto exchange =
        std::make_shared<Exchange>(impl_->backend, impl_->list_cache, impl_->open_streams,
                                   impl_->view_sockets, std::move(request), std::move(responder));
    if (!exchange->admit()) return;
    if (const auto invalid = invalid_text_in(exchange->request()))
        return exchange->fail(400, *invalid);
    if (is_foreign_web_socket(exchange->request())) {
        return exchange->fail(403,
                              "Permission denied: the Origin of a web socket must name the same "
                              "host and port as its Host header");
    }
    if (exchange->request().remote.starts_with(io::HttpRequest::added_listener))
        return authenticate_task(exchange);
    receive_and_dispatch(exchange);
}

}  // namespace drover::agent
