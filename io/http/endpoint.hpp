// Parses the address of an HTTP server: "http://host:port", "https://host:port" or "unix:///path".
#pragma once

#include <string>

#include "engine/base/result.hpp"
#include "io/net/address.hpp"

namespace drover::io {

struct HttpEndpoint {
    std::string unix_path;  // empty unless the endpoint is a Unix socket
    bool encrypted{};
    HostPort tcp;
    std::string host_header;
};

// An error names the address and the expected forms.
[[nodiscard]] Result<HttpEndpoint> parse_http_endpoint(const std::string& address);

}  // namespace drover::io
