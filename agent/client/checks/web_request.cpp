// Builds the libcurl request of a probe. See web_request.hpp.
#include "agent/client/checks/web_request.hpp"

#include <google/protobuf/unknown_field_set.h>
#include <strings.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>

#include "agent/config/release.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/quoted.hpp"
#include "io/grpc/grpc_frames.hpp"
#include "io/http/http.hpp"
#include "io/net/address.hpp"

namespace drover::agent {
namespace {

constexpr long redirects_max = 10;
// A response body is read to its end, up to this limit, so that the server sees no connection
// reset.
constexpr std::size_t body_bytes_read_max = std::size_t{64} << 10;

bool consists_of(std::string_view text, std::string_view beside_letters_and_digits) {
    return !text.empty() && std::ranges::all_of(text, [&](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
               beside_letters_and_digits.contains(c);
    });
}
bool is_http_token(std::string_view text) { return consists_of(text, "!#$%&'*+-.^_`|~"); }
bool is_host(const std::string& text) { return consists_of(text, "-._") || io::Ip::parse(text); }

tl::unexpected<Error> unsendable(const char* field, std::string_view value, const char* expected) {
    return fail(Errc::invalid_argument,
                std::string{field} + " " + quoted(value) + " cannot be sent: write " + expected);
}

std::string escaped_path(const std::string& path) {
    std::string escaped = path.starts_with('/') ? "" : "/";
    for (const char c : path) {
        escaped += c > ' ' && c <= '~' ? std::string(1, c) : percent_encoded({&c, 1});
    }
    return escaped;
}

void take_probe_header(WebExchange& exchange, std::string_view line) {
    exchange.is_answered = true;
    line = line.substr(0, std::min(line.find_first_of("\r\n"), probe_output_bytes_max));
    for (const auto& [name, value] :
         {std::pair{std::string_view{"grpc-status: "}, &exchange.grpc_status},
          std::pair{std::string_view{"grpc-message: "}, &exchange.grpc_message}}) {
        if (line.starts_with(name)) *value = line.substr(name.size());
    }
}

bool take_probe_body(WebExchange& exchange, std::string_view bytes) {
    exchange.body += bytes.substr(0, probe_output_bytes_max - exchange.body.size());
    exchange.body_bytes += bytes.size();
    return exchange.body_bytes <= body_bytes_read_max;
}

// The request has no timeout, because the probe has a timer of its own.
io::CurlRequest common_request(const ProbeRequest& probe, WebExchange& exchange) {
    static const std::string user_agent =
        "Nomad/" + std::string{claimed_version} + " Drover/" + std::string{release};
    return {
        .user_agent = user_agent,
        .is_path_literal = true,
        .uses_proxy = false,
        .redirects_to_http = true,
        .connection = {.reuse = io::CurlRequest::Reuse::never,
                       .sends_keepalives = false,
                       .skips_time_wait = probe.is_crowded},
        .tls = {.verifies = !probe.target->check.tls_skip_verify(),
                .reads_system_ca_directory = false},
        .on_header = [&exchange](std::string_view line) { take_probe_header(exchange, line); },
        .on_body = [&exchange](
                       int, std::string_view bytes) { return take_probe_body(exchange, bytes); }};
}

// libcurl takes the TLS server name from the URL. tls_server_name therefore goes into the URL, and
// the connection is rerouted to the real target.
Result<void> set_url(io::CurlRequest& request, WebExchange& exchange,
                     const client::CheckTarget& target, bool has_tls, const std::string& path) {
    if (!is_host(target.address))
        return unsendable("address", target.address, "an IP address or a host name");
    const std::string scheme = has_tls ? "https://" : "http://";
    std::string authority = endpoint_of(target);
    exchange.shown = scheme + authority + path.substr(0, path.find('?'));
    if (const std::string& name = target.check.tls_server_name(); has_tls && !name.empty()) {
        if (!is_host(name)) return unsendable("tls_server_name", name, "a host name");
        authority = io::join_address(name, static_cast<std::uint16_t>(target.port));
        request.rerouted = authority;
        request.connect_to = endpoint_of(target);
    }
    request.url = scheme + authority + path;
    return {};
}

Result<void> set_method(io::CurlRequest& request, const schema::ServiceCheck& check) {
    const std::string method = check.method().empty() ? "GET" : check.method();
    if (!is_http_token(method)) return unsendable("method", method, "a word such as GET or POST");
    if (method != "HEAD" && (!check.body().empty() || method == "POST" || method == "PUT"))
        request.body = check.body();
    // The default method stays implicit, so that a redirect can turn a POST into a GET.
    if (method != (request.body ? "POST" : "GET")) request.method = method;
    return {};
}

Result<void> set_headers(io::CurlRequest& request, const client::CheckTarget& target) {
    const auto& written = target.check.header();
    for (const auto& header : written) {
        if (!is_http_token(header.key()))
            return unsendable("header", header.key(), "a name of letters, digits and hyphens");
        for (const std::string& value : header.value()) {
            if (value.find_first_of(std::string_view{"\r\n\0", 3}) != std::string::npos)
                return unsendable("header", header.key(), "its value on one line");
            request.headers.push_back(header.key() + (value.empty() ? ";" : ": " + value));
        }
    }
    const auto unless_written = [&](const std::string& name, const std::string& value) {
        if (std::ranges::none_of(written, [&](const auto& one) {
                return ::strcasecmp(one.key().c_str(), name.c_str()) == 0;
            }))
            request.headers.push_back(name + ":" + value);
    };
    unless_written("Connection", " close");
    if (!request.connect_to.empty()) unless_written("Host", " " + endpoint_of(target));
    // A header without a value stops libcurl from adding its default for that header.
    unless_written("Content-Type", "");
    return {};
}

std::string health_request(const std::string& service) {
    google::protobuf::UnknownFieldSet fields;
    if (!service.empty()) fields.AddLengthDelimited(1, service);
    std::string message;
    fields.SerializeToString(&message);
    return io::grpc_frame(message);
}

}  // namespace

Result<io::CurlRequest> web_request_for(const ProbeRequest& probe, WebExchange& exchange) {
    const client::CheckTarget& target = *probe.target;
    const schema::ServiceCheck& check = target.check;
    io::CurlRequest request = common_request(probe, exchange);
    Result<void> made;
    if (check.type() == "tcp") {
        request.connection.sends_no_request = true;
        made = set_url(request, exchange, target, false, "/");
    } else if (check.type() == "grpc") {
        const bool has_tls = check.grpc_use_tls();
        request.connection.http_version =
            has_tls ? CURL_HTTP_VERSION_2TLS : CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE;
        request.headers = {"content-type: application/grpc", "te: trailers"};
        request.body = health_request(check.grpc_service());
        made = set_url(request, exchange, target, has_tls, "/grpc.health.v1.Health/Check");
    } else {
        request.redirects_max = redirects_max;
        made = set_url(request, exchange, target, check.protocol() == "https",
                       escaped_path(check.path()));
        if (made) made = set_method(request, check);
        if (made) made = set_headers(request, target);
    }
    if (!made) return tl::unexpected{made.error()};
    return request;
}

}  // namespace drover::agent
