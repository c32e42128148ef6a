// Sends a request to a cloud's service, and waits for the response.
#pragma once

#include <map>

#include "engine/base/result.hpp"
#include "io/curl/http_loop.hpp"

namespace drover::agent::cloud {

using Settings = std::map<std::string, std::string>;

// Returns the setting, or else the environment variable, or else `otherwise`.
[[nodiscard]] std::string setting(const Settings& settings, const char* key, const char* variable,
                                  const std::string& otherwise = "");

// Returns the body of a response with the status 200 or 204. A 404 is Errc::not_found, and no
// response is Errc::timed_out.
[[nodiscard]] Result<std::string> fetch(io::CurlRequest request,
                                        const std::atomic<bool>& stopping = false);

}  // namespace drover::agent::cloud
