// Prepares the TLS handshake for the HTTP and WebSocket clients. This header exposes Asio, so only
// `io` may include it.
#pragma once

#include "io/http/endpoint.hpp"
#include "io/http/http_client.hpp"
#include "io/tls/socket.hpp"

namespace drover::io {

class HttpsDial {
public:
    // Loads the TLS files if the endpoint uses HTTPS. An error names the unusable file.
    [[nodiscard]] static Result<HttpsDial> prepare(const HttpsOptions& options,
                                                   const HttpEndpoint& place) {
        HttpsDial dial;
        if (!place.encrypted) return dial;
        auto loaded = Credentials::load(options.files);
        if (!loaded) return tl::unexpected{loaded.error()};
        dial.credentials_ = std::move(*loaded);
        dial.demands_.certificate = !options.skips_verification;
        dial.demands_.server_name =
            options.server_name.empty() ? place.tcp.host : options.server_name;
        return dial;
    }

    [[nodiscard]] bool encrypts() const { return credentials_ != nullptr; }
    // Switches the socket to TLS. The caller must then perform the handshake.
    void begin(TlsSocket& socket) const { socket.encrypt(*credentials_, TlsSide::dials, demands_); }

private:
    std::shared_ptr<const Credentials> credentials_;
    PeerRequirements demands_;
};

}  // namespace drover::io
