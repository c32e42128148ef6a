// The listeners of the HTTP API.
#include <utility>

#include "agent/agent_impl.hpp"
#include "agent/api/restoration.hpp"
#include "agent/tls_settings.hpp"

namespace drover::agent {

Result<void> Agent::Impl::start_http() {
    api = std::make_unique<Api>(*this);
    const Protection& protection = config_.protection;
    for (const auto& where : addressing().http.listen) {
        io::HttpServerOptions options;
        options.listen = where;
        if (protection.tls.http) options.tls = certificate->credentials();
        options.asks_for_certificates = protection.tls.verify_https_client;
        options.handshake_timeout = timeout_of(protection.limits.https_handshake_timeout);
        options.connections_per_address_max = protection.limits.http_max_conns_per_client;
        options.body_bytes_of_path["/v1/operator/snapshot"] = snapshot_bytes_max;
        auto started = io::HttpServer::start(
            std::move(options), [this](io::HttpRequest request, io::HttpResponder responder) {
                api->handle(std::move(request), std::move(responder));
            });
        if (!started) return tl::unexpected{started.error()};
        http.push_back(std::move(*started));
    }
    return {};
}

}  // namespace drover::agent
