// Makes libcurl read the proxy variables as Go's HTTP client does.
#pragma once

#include <string>

namespace drover::agent::fetch {

// libcurl ignores HTTP_PROXY, and Go prefers the names in capitals. It changes the environment, so
// no other thread may read that meanwhile.
void prefer_capital_proxy_variables();

// The value of CURLOPT_NOPROXY for a request to `url`: loopback, and what NO_PROXY lists.
[[nodiscard]] std::string hosts_without_proxy(const std::string& url);

}  // namespace drover::agent::fetch
