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
#include "io/http/http.hpp"
#include "io/net/address.hpp"
#include "io/os/socket.hpp"

namespace drover::agent {
namespace {

constexpr long redirects_max = 10;
// A response body is read to its end, up to this limit, so that the server sees no connection
// reset.
constexpr std::size_t body_bytes_read_max = std::size_t{64} << 10;

bool consists_of(std::string_view text, std::string_view beside_letters_and_digits) {
    return !text.empty() && std::ranges::all_of(text, [&](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
               beside_letters_and_digits.find(c) != std::string_view::npos;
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

void append_line(WebRequest::List& list, const std::string& line) {
    list.reset(::curl_slist_append(list.release(), line.c_str()));
}

std::size_t take_probe_header(char* bytes, std::size_t, std::size_t count, void* own) {
    WebRequest& request = *static_cast<WebRequest*>(own);
    request.is_answered = true;
    std::string_view line{bytes, count};
    line = line.substr(0, std::min(line.find_first_of("\r\n"), probe_output_bytes_max));
    for (const auto& [name, value] :
         {std::pair{std::string_view{"grpc-status: "}, &request.grpc_status},
          std::pair{std::string_view{"grpc-message: "}, &request.grpc_message}}) {
        if (line.starts_with(name)) *value = line.substr(name.size());
    }
    return count;
}

std::size_t take_probe_body(char* bytes, std::size_t, std::size_t count, void* own) {
    WebRequest& request = *static_cast<WebRequest*>(own);
    request.body.append(bytes, std::min(count, probe_output_bytes_max - request.body.size()));
    request.body_bytes += count;
    return request.body_bytes > body_bytes_read_max ? 0 : count;
}

int prepare_crowded_socket(void*, curl_socket_t socket, curlsocktype) {
    os::skip_time_wait(static_cast<int>(socket));
    return CURL_SOCKOPT_OK;
}

void set_common_options(WebRequest& request, const ProbeRequest& probe) {
    CURL* const handle = request.handle;
    ::curl_easy_setopt(handle, CURLOPT_PROXY, "");
    ::curl_easy_setopt(handle, CURLOPT_NOSIGNAL, 1L);
    ::curl_easy_setopt(handle, CURLOPT_QUICK_EXIT, 1L);  // cancelling does not wait for DNS
    ::curl_easy_setopt(handle, CURLOPT_FRESH_CONNECT, 1L);
    ::curl_easy_setopt(handle, CURLOPT_FORBID_REUSE, 1L);
    ::curl_easy_setopt(handle, CURLOPT_PROTOCOLS_STR, "http,https");
    ::curl_easy_setopt(handle, CURLOPT_PATH_AS_IS, 1L);
    ::curl_easy_setopt(handle, CURLOPT_ERRORBUFFER, request.error.data());
    ::curl_easy_setopt(handle, CURLOPT_HEADERFUNCTION, take_probe_header);
    ::curl_easy_setopt(handle, CURLOPT_HEADERDATA, &request);
    ::curl_easy_setopt(handle, CURLOPT_WRITEFUNCTION, take_probe_body);
    ::curl_easy_setopt(handle, CURLOPT_WRITEDATA, &request);
    if (probe.is_crowded)
        ::curl_easy_setopt(handle, CURLOPT_SOCKOPTFUNCTION, prepare_crowded_socket);
    // libcurl caches the system's CA certificates between connections only if no CA directory is
    // set.
    ::curl_easy_setopt(handle, CURLOPT_CAPATH, static_cast<const char*>(nullptr));
    if (probe.target->check.tls_skip_verify()) {
        ::curl_easy_setopt(handle, CURLOPT_SSL_VERIFYPEER, 0L);
        ::curl_easy_setopt(handle, CURLOPT_SSL_VERIFYHOST, 0L);
    }
    static const std::string user_agent =
        "Nomad/" + std::string{claimed_version} + " Drover/" + std::string{release};
    ::curl_easy_setopt(handle, CURLOPT_USERAGENT, user_agent.c_str());
}

// libcurl takes the TLS server name from the URL. tls_server_name therefore goes into the URL, and
// CURLOPT_CONNECT_TO routes the connection to the real target.
Result<void> set_url(WebRequest& request, const client::CheckTarget& target, bool has_tls,
                     const std::string& path) {
    if (!is_host(target.address))
        return unsendable("address", target.address, "an IP address or a host name");
    const std::string scheme = has_tls ? "https://" : "http://";
    std::string authority = endpoint_of(target);
    request.shown = scheme + authority + path.substr(0, path.find('?'));
    if (const std::string& name = target.check.tls_server_name(); has_tls && !name.empty()) {
        if (!is_host(name)) return unsendable("tls_server_name", name, "a host name");
        authority = io::join_address(name, static_cast<std::uint16_t>(target.port));
        append_line(request.route, authority + ":" + endpoint_of(target));
        ::curl_easy_setopt(request.handle, CURLOPT_CONNECT_TO, request.route.get());
    }
    ::curl_easy_setopt(request.handle, CURLOPT_URL, (scheme + authority + path).c_str());
    return {};
}

void set_body(CURL* handle, const std::string& body) {
    ::curl_easy_setopt(handle, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size()));
    ::curl_easy_setopt(handle, CURLOPT_COPYPOSTFIELDS, body.data());
}

Result<void> set_method(CURL* handle, const schema::ServiceCheck& check) {
    const std::string method = check.method().empty() ? "GET" : check.method();
    if (!is_http_token(method)) return unsendable("method", method, "a word such as GET or POST");
    if (method == "HEAD") {
        ::curl_easy_setopt(handle, CURLOPT_NOBODY, 1L);
        return {};
    }
    const bool has_body = !check.body().empty() || method == "POST" || method == "PUT";
    if (has_body) set_body(handle, check.body());
    if (method != (has_body ? "POST" : "GET"))
        ::curl_easy_setopt(handle, CURLOPT_CUSTOMREQUEST, method.c_str());
    return {};
}

Result<void> set_headers(WebRequest& request, const client::CheckTarget& target) {
    const auto& written = target.check.header();
    for (const auto& header : written) {
        if (!is_http_token(header.key()))
            return unsendable("header", header.key(), "a name of letters, digits and hyphens");
        for (const std::string& value : header.value()) {
            if (value.find_first_of(std::string_view{"\r\n\0", 3}) != std::string::npos)
                return unsendable("header", header.key(), "its value on one line");
            append_line(request.headers, header.key() + (value.empty() ? ";" : ": " + value));
        }
    }
    const auto unless_written = [&](const std::string& name, const std::string& value) {
        if (std::ranges::none_of(written, [&](const auto& one) {
                return ::strcasecmp(one.key().c_str(), name.c_str()) == 0;
            }))
            append_line(request.headers, name + ":" + value);
    };
    unless_written("Connection", " close");
    if (request.route) unless_written("Host", " " + endpoint_of(target));
    // A header without a value stops libcurl from adding its default for that header.
    unless_written("Content-Type", "");
    unless_written("Expect", "");
    return {};
}

// Encodes a gRPC frame: a zero byte for "not compressed", the length, and the message.
std::string health_request(const std::string& service) {
    google::protobuf::UnknownFieldSet fields;
    if (!service.empty()) fields.AddLengthDelimited(1, service);
    std::string message;
    fields.SerializeToString(&message);
    std::string frame(1, '\0');
    for (const int shift : {24, 16, 8, 0}) frame += static_cast<char>(message.size() >> shift);
    return frame + message;
}

}  // namespace

Result<void> prepare_web_request(WebRequest& request, const ProbeRequest& probe) {
    const client::CheckTarget& target = *probe.target;
    const schema::ServiceCheck& check = target.check;
    CURL* const handle = request.handle;
    set_common_options(request, probe);
    Result<void> made;
    if (check.type() == "tcp") {
        ::curl_easy_setopt(handle, CURLOPT_CONNECT_ONLY, 1L);
        made = set_url(request, target, false, "/");
    } else if (check.type() == "grpc") {
        ::curl_easy_setopt(handle, CURLOPT_HTTP_VERSION,
                           long{check.grpc_use_tls() ? CURL_HTTP_VERSION_2TLS
                                                     : CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE});
        append_line(request.headers, "content-type: application/grpc");
        append_line(request.headers, "te: trailers");
        set_body(handle, health_request(check.grpc_service()));
        made = set_url(request, target, check.grpc_use_tls(), "/grpc.health.v1.Health/Check");
    } else {
        ::curl_easy_setopt(handle, CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
        ::curl_easy_setopt(handle, CURLOPT_FOLLOWLOCATION, 1L);
        ::curl_easy_setopt(handle, CURLOPT_MAXREDIRS, redirects_max);
        made = set_url(request, target, check.protocol() == "https", escaped_path(check.path()));
        if (made) made = set_method(handle, check);
        if (made) made = set_headers(request, target);
    }
    ::curl_easy_setopt(handle, CURLOPT_HTTPHEADER, request.headers.get());
    return made;
}

}  // namespace drover::agent
