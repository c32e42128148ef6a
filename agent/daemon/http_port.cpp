#include "agent/daemon/http_port.hpp"

#include <algorithm>
#include <utility>

#include "agent/config/tls.hpp"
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

Result<void> HttpPort::open(const Config& config, const Addressing& where,
                            const PortSecurity& port_security) {
    const SecuritySettings& security = config.security;
    for (const auto& address : where.http.listen) {
        io::HttpServerOptions options;
        options.listen = address;
        if (security.tls.http) options.tls = port_security.credentials();
        options.asks_for_certificates = security.tls.verify_https_client;
        options.handshake_timeout = timeout_of(security.limits.https_handshake_timeout);
        options.connections_per_address_max = security.limits.http_max_conns_per_client;
        options.defers_bodies = true;
        auto started = io::HttpServer::start(
            std::move(options), [this](io::HttpRequest request, io::HttpResponder responder) {
                if (is_logged(LogLevel::debug)) log_request(request);
                api_.handle(std::move(request), std::move(responder));
            });
        if (!started) return tl::unexpected{started.error()};
        listeners_.push_back(std::move(*started));
    }
    if (client_ && !listeners_.empty())
        client_->task_sockets().serve_with(listeners_.front().get());
    return {};
}

void HttpPort::close() {
    api_.finish_streams();
    if (client_) client_->task_sockets().serve_with(nullptr);
    listeners_.clear();
}

}  // namespace drover::agent
