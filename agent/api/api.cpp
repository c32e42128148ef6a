#include "agent/api/api.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "agent/api/answers/raw_answer.hpp"
#include "agent/api/answers/view_sockets.hpp"
#include "agent/api/http/cors.hpp"
#include "agent/api/http/request_text.hpp"
#include "agent/api/route_names.hpp"
#include "agent/api/routes/agents/inspection_routes.hpp"
#include "agent/api/routes/operator/rebalance_routes.hpp"
#include "agent/api/routes/quota_routes.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/rpc/identity_calls.hpp"

namespace drover::agent {
namespace {

using Route = void (*)(const ExchangePtr&, const Rest&);

constexpr std::array routes{
    std::pair{std::string_view{"jobs"}, Route{route_jobs}},
    std::pair{std::string_view{"job"}, Route{route_job}},
    std::pair{std::string_view{"validate"}, Route{route_validate}},
    std::pair{std::string_view{"nodes"}, Route{route_nodes}},
    std::pair{std::string_view{"node"}, Route{route_node}},
    std::pair{std::string_view{"allocations"}, Route{route_allocations}},
    std::pair{std::string_view{"allocation"}, Route{route_allocation}},
    std::pair{std::string_view{"evaluations"}, Route{route_evaluations}},
    std::pair{std::string_view{"evaluation"}, Route{route_evaluation}},
    std::pair{std::string_view{"deployments"}, Route{route_deployments}},
    std::pair{std::string_view{"deployment"}, Route{route_deployment}},
    std::pair{std::string_view{"volumes"}, Route{route_volumes}},
    std::pair{std::string_view{"volume"}, Route{route_volume}},
    std::pair{std::string_view{"plugins"}, Route{route_plugins}},
    std::pair{std::string_view{"plugin"}, Route{route_plugin}},
    std::pair{std::string_view{"client"}, Route{route_client}},
    std::pair{std::string_view{"agent"}, Route{route_agent}},
    std::pair{std::string_view{"metrics"}, Route{route_metrics}},
    std::pair{std::string_view{"status"}, Route{route_status}},
    std::pair{std::string_view{"operator"}, Route{route_operator}},
    std::pair{std::string_view{"namespaces"}, Route{route_namespaces}},
    std::pair{std::string_view{"namespace"}, Route{route_namespace}},
    std::pair{std::string_view{"quotas"}, Route{route_quotas}},
    std::pair{std::string_view{"quota-usages"}, Route{route_quota_usages}},
    std::pair{std::string_view{"quota"}, Route{route_quota}},
    std::pair{std::string_view{"regions"}, Route{route_regions}},
    std::pair{std::string_view{"search"}, Route{route_search}},
    std::pair{std::string_view{"scaling"}, Route{route_scaling}},
    std::pair{std::string_view{"system"}, Route{route_system}},
    std::pair{std::string_view{"event"}, Route{route_events}},
    std::pair{std::string_view{"acl"}, Route{route_acl}},
    std::pair{std::string_view{"services"}, Route{route_services}},
    std::pair{std::string_view{"service"}, Route{route_service}},
    std::pair{std::string_view{"vars"}, Route{route_variables}},
    std::pair{std::string_view{"var"}, Route{route_variable}},
    std::pair{std::string_view{"view"}, Route{route_view}},
};

// Routes one segment deeper. They are looked at first.
struct InnerRoute {
    std::string_view outer, name;
    Route route;
};
constexpr std::array inner_routes{InnerRoute{"acl", "identity", route_introduction},
                                  InnerRoute{"jobs", "statuses", route_job_statuses},
                                  InnerRoute{"jobs", "restart", route_job_restart},
                                  InnerRoute{"search", "fuzzy", route_fuzzy_search},
                                  InnerRoute{"operator", "upgrade-check", route_upgrade_check},
                                  InnerRoute{"client", "identity", route_node_identity},
                                  InnerRoute{"client", "metadata", route_node_meta},
                                  InnerRoute{"agent", "self", route_self},
                                  InnerRoute{"agent", "servers", route_servers},
                                  InnerRoute{"agent", "schedulers", route_schedulers},
                                  InnerRoute{"agent", "host", route_host},
                                  InnerRoute{"agent", "monitor", route_monitor},
                                  InnerRoute{"agent", "pprof", route_profile},
                                  InnerRoute{"agent", "reload", route_reload},
                                  InnerRoute{"operator", "keyring", route_root_keyring},
                                  InnerRoute{"operator", "regions", route_region_operations},
                                  InnerRoute{"operator", "rebalance", route_rebalance},
                                  InnerRoute{"operator", "autopilot", route_autopilot},
                                  InnerRoute{"agent", "keyring", route_gossip_keyring}};
constexpr std::array<std::string_view, 6> login_routes{
    "auth-method", "auth-methods", "binding-rule", "binding-rules", "oidc", "login"};

// Without empty parts, "." and "..": what an address that was put together carelessly means.
std::string cleaned(std::string_view path) {
    std::vector<std::string_view> parts;
    std::size_t at = 0;
    while (at < path.size()) {
        const std::size_t end = std::min(path.find('/', at), path.size());
        const std::string_view part = path.substr(at, end - at);
        at = end + 1;
        if (part == "..") {
            if (!parts.empty()) parts.pop_back();
        } else if (!part.empty() && part != ".") {
            parts.push_back(part);
        }
    }
    std::string text;
    for (const std::string_view part : parts) text.append("/").append(part);
    if (text.empty() || path.ends_with('/')) text += '/';
    return text;
}

void dispatch(const ExchangePtr& exchange) {
    if (is_preflight(exchange->request())) return answer_as_is(*exchange, 204, {}, {});
    const std::string& path = exchange->request().path;
    // The job's id is empty. A redirect would turn the write into one to the job "scale" or "plan".
    if (path.starts_with("/v1/job//") && !exchange->is_get())
        return exchange->fail(404, "job not found");
    if (const std::string meant = cleaned(path); meant != path)
        return exchange->redirect(meant + exchange->request().target.substr(path.size()));
    if (route_absent(exchange)) return;
    const auto& segments = exchange->request().segments;
    if (segments.empty() || segments[0] == "ui") return route_ui(*exchange);
    if (segments[0] == ".well-known")
        return route_well_known(exchange, Rest{segments.begin() + 1, segments.end()});
    if (path.starts_with("/debug/pprof/") && exchange->backend().config().enable_debug)
        return route_profile(exchange, Rest{segments.begin() + 2, segments.end()});
    if (segments.size() >= 3 && segments[0] == "v1") {
        for (const auto& [outer, name, route] : inner_routes) {
            if (segments[1] == outer && segments[2] == name)
                return route(exchange, Rest{segments.begin() + 3, segments.end()});
        }
        if (segments[1] == "acl" && std::ranges::count(login_routes, segments[2]) != 0)
            return route_login(exchange, Rest{segments.begin() + 2, segments.end()});
    }
    if (segments.size() >= 2 && segments[0] == "v1") {
        for (const auto& [name, route] : routes) {
            if (segments[1] != name) continue;
            route(exchange, Rest{segments.begin() + 2, segments.end()});
            return;
        }
    }
    answer_as_is(*exchange, 404, {}, {{"Content-Type", "text/plain; charset=utf-8"}});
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

// A task's socket bypasses TLS and the network's rules, so it needs a valid token on every route,
// also without ACLs. This request does not open the gate: the route checks permissions as usual.
void authenticate_task(const ExchangePtr& exchange) {
    // Programs compare both refusals with Nomad's texts.
    if (exchange->token().empty()) return exchange->fail(401, "Unauthorized");
    auto request = exchange->envelope();
    request->clear_region();
    request->mutable_host_call()->set_name(secrets::token_check_call);
    (void)exchange->backend().ask(std::move(request), [exchange](const server::ResponsePtr& reply) {
        if (reply->has_failure() &&
            static_cast<Errc>(reply->failure().code()) == Errc::permission_denied)
            return exchange->fail(403, "Forbidden");
        reply->has_failure() ? exchange->fail(*reply) : exchange->receive_body(dispatch_with_body);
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
    exchange->receive_body(dispatch_with_body);
}

std::vector<std::string> route_names() {
    std::vector<std::string> names{"/.well-known"};
    for (const auto& one : routes) names.push_back("/v1/" + std::string{one.first});
    for (const InnerRoute& one : inner_routes)
        names.push_back("/v1/" + std::string{one.outer} + "/" + std::string{one.name});
    for (const std::string_view name : login_routes)
        names.push_back("/v1/acl/" + std::string{name});
    return names;
}

std::optional<std::string> raw_id(const std::string& text) {
    const auto id = Uuid::from_text(text);
    if (!id) return std::nullopt;
    return id->raw();
}

}  // namespace drover::agent
