// Describes where a container runtime listens: a Unix socket, or a TCP port with optional TLS. The
// runtime must run on this machine either way, because it mounts the task directories.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "io/curl/curl_request.hpp"

namespace drover::drivers {

struct RuntimeAddress {
    std::string socket{};  // path of the Unix socket
    std::string host{};    // "name:port"; used instead of a socket
    // Paths of PEM files. Setting any of them enables TLS.
    std::string authority{}, certificate{}, key{};

    // Accepts "unix:///run/docker.sock", a plain path, or "tcp://127.0.0.1:2376".
    [[nodiscard]] static std::optional<RuntimeAddress> parse(std::string_view text);

    [[nodiscard]] bool uses_tls() const {
        return !authority.empty() || !certificate.empty() || !key.empty();
    }
    friend bool operator==(const RuntimeAddress&, const RuntimeAddress&) = default;
    // Builds the error message for a runtime that does not respond.
    [[nodiscard]] std::string no_answer(std::string_view why) const;
    // Returns a GET of `path` from this runtime, without a timeout.
    [[nodiscard]] io::CurlRequest request_for(const std::string& path) const;
};

}  // namespace drover::drivers
