#include "agent/client/artifacts/getter/proxy.hpp"

#include <algorithm>
#include <cstdlib>
#include <sstream>

#include "engine/base/strings.hpp"
#include "io/curl/curl_request.hpp"
#include "io/os/process.hpp"

namespace drover::agent::fetch {
namespace {

std::string variable_in_either_case(const std::string& capitals) {
    for (const std::string& name : {capitals, ascii_lower(capitals)}) {
        const char* const value = std::getenv(name.c_str());
        if (value != nullptr && *value != '\0') return value;
    }
    return {};
}

}  // namespace

void prefer_capital_proxy_variables() {
    for (const char* const name : {"HTTP_PROXY", "HTTPS_PROXY"}) {
        const std::string value = variable_in_either_case(name);
        if (!value.empty()) os::set_variable(ascii_lower(name), value);
    }
}

std::string hosts_without_proxy(const std::string& url) {
    const std::string port = io::Url::of(url).port;
    std::string hosts = "localhost,127.0.0.0/8,::1";
    std::string list = variable_in_either_case("NO_PROXY");
    std::ranges::replace(list, ',', ' ');
    std::istringstream entries{list};
    for (std::string host; entries >> host;) {
        if (host == "*") return host;
        // libcurl supports neither "HOST:PORT" nor "*.DOMAIN", so those entries are rewritten.
        const bool has_brackets = host.starts_with('[');
        const std::size_t colon = host.rfind(':');
        if (has_brackets ? !host.ends_with(']') : std::ranges::count(host, ':') == 1) {
            if (colon == std::string::npos || host.substr(colon + 1) != port) continue;
            host.resize(colon);
        }
        std::erase_if(host, [](char c) { return c == '[' || c == ']'; });
        hosts += ',' + host.substr(host.starts_with("*.") ? 1 : 0);
    }
    return hosts;
}

}  // namespace drover::agent::fetch
