// CORS, on the paths where Nomad allows it, so that a web UI served by one agent can call client
// agents directly. Every origin is allowed, which is safe because a browser never attaches a token
// by itself.
#pragma once

#include "io/http/http.hpp"

namespace drover::agent {

// Whether the request is a CORS preflight. The response is 204 with cross_origin_headers().
[[nodiscard]] bool is_preflight(const io::HttpRequest& request);
// Returns the CORS response headers. Most requests get none.
[[nodiscard]] io::HttpFields cross_origin_headers(const io::HttpRequest& request);

// Whether a page of another host is opening a web socket. Browsers do not apply CORS to web
// sockets, so the agent must reject these requests itself.
[[nodiscard]] bool is_foreign_web_socket(const io::HttpRequest& request);

}  // namespace drover::agent
