// What the clients of an HTTPS address need for the handshake. For the files of this folder: it
// names Asio.
#pragma once

#include "io/http/endpoint.hpp"
#include "io/http/http_client.hpp"
#include "io/tls/socket.hpp"

namespace drover::io {

class HttpsDial {
public:
    // Errors name the file that cannot be used.
    [[nodiscard]] static Result<HttpsDial> prepare(const HttpsOptions& options,
                                                   const HttpPlace& place) {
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
    // The handshake comes next.
    void begin(TlsSocket& socket) const { socket.encrypt(*credentials_, TlsSide::dials, demands_); }

private:
    std::shared_ptr<const Credentials> credentials_;
    TlsDemands demands_;
};

}  // namespace drover::io
