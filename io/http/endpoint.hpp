// Where an agent answers HTTP, as people write it: "http://host:port", "https://host:port" or
// "unix:///path".
#pragma once

#include <string>

#include "engine/base/result.hpp"
#include "io/net/address.hpp"

namespace drover::io {

struct HttpPlace {
    std::string unix_path;  // not empty: a Unix socket
    bool encrypted{};
    HostPort tcp;
    std::string host_header;
};

// Errors name the address and say what to write.
[[nodiscard]] Result<HttpPlace> parse_http_place(const std::string& address);

}  // namespace drover::io
