// CORS, on the paths where Nomad allows it: a web interface that one agent serves asks the agents
// of nodes directly. Every origin is allowed; a token is never sent by a browser on its own.
#pragma once

#include "io/http/http.hpp"

namespace drover::agent {

// Whether a browser only asks what it may send. The answer is 204 with the headers below.
[[nodiscard]] bool is_preflight(const io::HttpRequest& request);
// None for most requests.
[[nodiscard]] io::HttpFields cross_origin_headers(const io::HttpRequest& request);

// Browsers apply no CORS to web sockets, so the agent itself refuses those that a page of another
// host opens.
[[nodiscard]] bool is_foreign_web_socket(const io::HttpRequest& request);

}  // namespace drover::agent
