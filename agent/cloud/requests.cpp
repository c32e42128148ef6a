#include "agent/cloud/requests.hpp"

#include <algorithm>

#include "agent/config/consul_vault.hpp"
#include "engine/base/text.hpp"

namespace drover::agent::cloud {

std::string setting(const Settings& settings, const char* key, const char* variable,
                    const std::string& otherwise) {
    const std::string value =
        settings.contains(key) ? settings.at(key) : external::own_variable(variable);
    return value.empty() ? otherwise : value;
}

Result<std::string> fetch(io::CurlRequest request, const std::atomic<bool>& stopping) {
    constexpr std::size_t response_bytes_max = std::size_t{16} << 20, error_bytes_max = 300;
    const std::string server = io::Url::of(request.url).origin();
    const auto has_break = [](const std::string& line) {
        return line.find_first_of("\r\n") != std::string::npos;
    };
    if (std::ranges::any_of(request.headers, has_break) ||
        has_break(request.user_password + request.aws_scope))
        return fail(Errc::invalid_argument,
                    "a token or region for " + server + " has a line break");
    request.body_bytes_max = std::max(request.body_bytes_max, response_bytes_max);
    io::CurlResponse response = io::send_and_wait(std::move(request), stopping);
    if (response.code != CURLE_OK)
        return fail(Errc::timed_out,
                    server + " gave no answer: " + ::curl_easy_strerror(response.code));
    if (response.status == 200 || response.status == 204) return std::move(response.body);
    return fail(response.status == 404 ? Errc::not_found : Errc::internal,
                server + " answered " + std::to_string(response.status) + ": " +
                    clean_text(response.body, error_bytes_max));
}

}  // namespace drover::agent::cloud
