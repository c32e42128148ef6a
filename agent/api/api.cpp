#include "agent/api/api.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "agent/api/routes.hpp"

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
    std::pair{std::string_view{"client"}, Route{route_client}},
    std::pair{std::string_view{"agent"}, Route{route_agent}},
    std::pair{std::string_view{"status"}, Route{route_status}},
    std::pair{std::string_view{"operator"}, Route{route_operator}},
    std::pair{std::string_view{"namespaces"}, Route{route_namespaces}},
    std::pair{std::string_view{"namespace"}, Route{route_namespace}},
    std::pair{std::string_view{"regions"}, Route{route_regions}},
    std::pair{std::string_view{"search"}, Route{route_search}},
    std::pair{std::string_view{"scaling"}, Route{route_scaling}},
    std::pair{std::string_view{"system"}, Route{route_system}},
};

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

}  // namespace

struct Api::Impl {
    explicit Impl(Backend& servers) : backend{servers} {}
    Backend& backend;
    std::shared_ptr<KnownAnswers> known_answers = std::make_shared<KnownAnswers>();
};

Api::Api(Backend& backend) : impl_{std::make_unique<Impl>(backend)} {}
Api::~Api() = default;

void Api::handle(io::HttpRequest request, io::HttpResponder responder) {
    const auto exchange = std::make_shared<Exchange>(impl_->backend, impl_->known_answers,
                                                     std::move(request), std::move(responder));
    const std::string& path = exchange->request().path;
    if (const std::string meant = cleaned(path); meant != path) {
        return exchange->redirect(meant + exchange->request().target.substr(path.size()));
    }
    const auto& segments = exchange->request().segments;
    if (segments.size() >= 2 && segments[0] == "v1") {
        for (const auto& [name, route] : routes) {
            if (segments[1] != name) continue;
            route(exchange, Rest{segments.begin() + 2, segments.end()});
            return;
        }
    }
    exchange->fail(404, "");
}

std::optional<std::string> raw_id(const std::string& text) {
    const auto id = Uuid::from_text(text);
    if (!id) return std::nullopt;
    return id->raw();
}

}  // namespace drover::agent
