// Makes libcurl read the proxy variables as Go's HTTP client does.
#pragma once

#include <string>

namespace drover::agent::fetch {

// Copies HTTP_PROXY and HTTPS_PROXY to their lower-case names, because Go prefers the upper-case
// names and libcurl ignores HTTP_PROXY. No other thread may read the environment during the call.
void prefer_capital_proxy_variables();

// Returns the value of CURLOPT_NOPROXY for a request to `url`: loopback addresses and the hosts in
// NO_PROXY.
[[nodiscard]] std::string hosts_without_proxy(const std::string& url);

}  // namespace drover::agent::fetch
