// Starts the listeners of the HTTP API.
#include <algorithm>
#include <utility>

#include "agent/config/tls.hpp"
#include "agent/daemon/agent_impl.hpp"
#include "agent/log/log.hpp"
#include "engine/base/text.hpp"

namespace drover::agent {
namespace {

// Logs a request without its query string and without the ids below /v1/acl, which may contain a
// token.
void log_request(const io::HttpRequest& request) {
    constexpr std::size_t path_size_max = 200;
    const auto& parts = request.segments;
    const std::string path =
        parts.size() > 3 && parts[1] == "acl" ? "/v1/acl/" + parts[2] + "/..." : request.path;
    std::string text =
        "request: method=" + request.method + " path=" + clean_text(path, path_size_max);
    std::ranges::replace_if(text, [](unsigned char c) { return c < 0x20 || c > 0x7e; }, '?');
    log(LogLevel::debug, "http", text);
}

}  // namespace

Result<void> Agent::Impl::start_http() {
    api = std::make_unique<Api>(*this);
    const SecuritySettings& security = config_.security;
    for (const auto& where : addressing().http.listen) {
        io::HttpServerOptions options;
        options.listen = where;
        if (security.tls.http) options.tls = certificate->credentials();
        options.asks_for_certificates = security.tls.verify_https_client;
        options.handshake_timeout = timeout_of(security.limits.https_handshake_timeout);
        options.connections_per_address_max = security.limits.http_max_conns_per_client;
        options.defers_bodies = true;
        auto started = io::HttpServer::start(
            std::move(options), [this](io::HttpRequest request, io::HttpResponder responder) {
                if (is_logged(LogLevel::debug)) log_request(request);
                api->handle(std::move(request), std::move(responder));
            });
        if (!started) return tl::unexpected{started.error()};
        http.push_back(std::move(*started));
    }
    if (client && !http.empty()) client->task_sockets().serve_with(http.front().get());
    return {};
}

}  // namespace drover::agent
