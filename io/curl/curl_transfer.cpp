#include "io/curl/curl_transfer.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "engine/base/strings.hpp"
#include "io/os/socket.hpp"
#include "io/system_ca/system_ca.hpp"

namespace drover::io {
namespace {

const char* text_or_null(const std::string& text) { return text.empty() ? nullptr : text.c_str(); }

long whole_milliseconds(Duration time) {
    return static_cast<long>(
        std::min<std::int64_t>(std::chrono::ceil<std::chrono::milliseconds>(time).count(),
                               std::numeric_limits<long>::max()));
}

// By itself, libcurl knows only the CA paths of the machine that built it.
void trust_system_cas(CURL* curl, const CurlRequest::Tls& tls) {
    ::curl_easy_setopt(curl, CURLOPT_CAINFO, system_ca_file());
    ::curl_easy_setopt(curl, CURLOPT_CAPATH,
                       tls.reads_system_ca_directory ? system_ca_directory() : nullptr);
    ::curl_easy_setopt(curl, CURLOPT_PROXY_CAINFO, system_ca_file());
    ::curl_easy_setopt(curl, CURLOPT_PROXY_CAPATH, system_ca_directory());
    // Only Windows has a native store.
    ::curl_easy_setopt(curl, CURLOPT_SSL_OPTIONS, long{CURLSSLOPT_NATIVE_CA});
    ::curl_easy_setopt(curl, CURLOPT_PROXY_SSL_OPTIONS, long{CURLSSLOPT_NATIVE_CA});
    const curl_ssl_ctx_callback prepare = [](CURL*, void* context, void*) {
        trust_fetched_roots(static_cast<ssl_ctx_st*>(context));
        return CURLE_OK;
    };
    if (fetches_root_certificates) ::curl_easy_setopt(curl, CURLOPT_SSL_CTX_FUNCTION, prepare);
}

void set_tls_options(CURL* curl, CurlRequest::Tls& tls) {
    trust_system_cas(curl, tls);  // a proxy is verified against them in any case
    if (!tls.ca_file.empty() || !tls.ca_path.empty() || !tls.ca_pem.empty()) {
        ::curl_easy_setopt(curl, CURLOPT_CAINFO, text_or_null(tls.ca_file));
        ::curl_easy_setopt(curl, CURLOPT_CAPATH, text_or_null(tls.ca_path));
        ::curl_easy_setopt(curl, CURLOPT_SSL_OPTIONS, 0L);  // nor the native store
        ::curl_easy_setopt(curl, CURLOPT_SSL_CTX_FUNCTION, nullptr);
    }
    if (!tls.ca_pem.empty()) {
        curl_blob blob{tls.ca_pem.data(), tls.ca_pem.size(), CURL_BLOB_COPY};
        ::curl_easy_setopt(curl, CURLOPT_CAINFO_BLOB, &blob);
    }
    ::curl_easy_setopt(curl, CURLOPT_SSLCERT, text_or_null(tls.cert_file));
    ::curl_easy_setopt(curl, CURLOPT_SSLKEY, text_or_null(tls.key_file));
    ::curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, tls.verifies ? 1L : 0L);
    ::curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, tls.verifies ? 2L : 0L);
}

void set_login_options(CURL* curl, const CurlRequest& request) {
    if (!request.aws_scope.empty())
        ::curl_easy_setopt(curl, CURLOPT_AWS_SIGV4, ("aws:amz:" + request.aws_scope).c_str());
    if (!request.user_password.empty())
        ::curl_easy_setopt(curl, CURLOPT_USERPWD, request.user_password.c_str());
    if (!request.user_and_password) return;
    ::curl_easy_setopt(curl, CURLOPT_USERNAME, request.user_and_password->first.c_str());
    ::curl_easy_setopt(curl, CURLOPT_PASSWORD, request.user_and_password->second.c_str());
}

void set_connection_options(CURL* curl, const CurlRequest::Connection& connection) {
    const long is_private = connection.reuse == CurlRequest::Reuse::never ? 1L : 0L;
    ::curl_easy_setopt(curl, CURLOPT_FRESH_CONNECT, is_private);
    ::curl_easy_setopt(curl, CURLOPT_FORBID_REUSE, is_private);
    if (connection.http_version != CURL_HTTP_VERSION_NONE)
        ::curl_easy_setopt(curl, CURLOPT_HTTP_VERSION, connection.http_version);
    ::curl_easy_setopt(curl, CURLOPT_TCP_KEEPALIVE, connection.sends_keepalives ? 1L : 0L);
    ::curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, connection.abandons_dns_lookup ? 1L : 0L);
    ::curl_easy_setopt(curl, CURLOPT_CONNECT_ONLY, connection.sends_no_request ? 1L : 0L);
    const curl_sockopt_callback prepare = [](void*, curl_socket_t socket, curlsocktype) {
        os::skip_time_wait(static_cast<int>(socket));
        return CURL_SOCKOPT_OK;
    };
    if (connection.skips_time_wait) ::curl_easy_setopt(curl, CURLOPT_SOCKOPTFUNCTION, prepare);
}

long number_of(CURL* curl, CURLINFO what) {
    long number = 0;
    ::curl_easy_getinfo(curl, what, &number);
    return number;
}

std::map<std::string, std::string> response_headers(CURL* curl) {
    std::map<std::string, std::string> all;
    curl_header* header = nullptr;
    while ((header = ::curl_easy_nextheader(curl, CURLH_HEADER, -1, header)) != nullptr)
        all.emplace(ascii_lower(header->name), header->value);
    return all;
}

}  // namespace

CurlTransfer::CurlTransfer(CurlRequest request)
    : request_{std::move(request)}, handle_{::curl_easy_init(), ::curl_easy_cleanup} {
    CURL* const curl = handle();
    ::curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
    ::curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, error_.data());
    ::curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, whole_milliseconds(request_.timeout));
    ::curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS,
                       whole_milliseconds(request_.connect_timeout));
    set_route();
    set_connection_options(curl, request_.connection);
    set_tls_options(curl, request_.tls);
    set_login_options(curl, request_);
    set_message();
    set_callbacks();
}

void CurlTransfer::set_route() {
    CURL* const curl = handle();
    ::curl_easy_setopt(curl, CURLOPT_URL, request_.url.c_str());
    ::curl_easy_setopt(curl, CURLOPT_PATH_AS_IS, request_.is_path_literal ? 1L : 0L);
    ::curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
    ::curl_easy_setopt(curl, CURLOPT_REDIR_PROTOCOLS_STR,
                       request_.redirects_to_http ? "http,https" : "https");
    ::curl_easy_setopt(curl, CURLOPT_FOLLOWLOCATION, request_.redirects_max > 0 ? 1L : 0L);
    ::curl_easy_setopt(curl, CURLOPT_MAXREDIRS, request_.redirects_max);
    ::curl_easy_setopt(curl, CURLOPT_UNIX_SOCKET_PATH, text_or_null(request_.unix_socket));
    if (!request_.uses_proxy) ::curl_easy_setopt(curl, CURLOPT_PROXY, "");
    if (request_.hosts_without_proxy)
        ::curl_easy_setopt(curl, CURLOPT_NOPROXY, request_.hosts_without_proxy->c_str());
    if (request_.connect_to.empty()) return;
    const std::string route = request_.rerouted + ":" + request_.connect_to;
    route_.reset(::curl_slist_append(nullptr, route.c_str()));
    ::curl_easy_setopt(curl, CURLOPT_CONNECT_TO, route_.get());
}

void CurlTransfer::set_message() {
    CURL* const curl = handle();
    const auto add_header = [this](const char* line) {
        headers_.reset(::curl_slist_append(headers_.release(), line));
    };
    if (request_.read_body) {
        ::curl_easy_setopt(curl, CURLOPT_POST, 1L);
        add_header("Transfer-Encoding: chunked");
    } else if (request_.body) {
        ::curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE,
                           curl_off_t{std::ssize(*request_.body)});
        ::curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request_.body->c_str());
    }
    if (request_.method == "HEAD") {
        ::curl_easy_setopt(curl, CURLOPT_NOBODY, 1L);
    } else {
        ::curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, text_or_null(request_.method));
    }
    for (const std::string& line : request_.headers) add_header(line.c_str());
    // The empty header stops libcurl from waiting for "100 Continue". It comes last, so that the
    // request's own takes precedence. libcurl 7.88 would sign it without sending it, which breaks
    // the signature.
    if (request_.aws_scope.empty()) add_header("Expect:");
    ::curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers_.get());
    ::curl_easy_setopt(curl, CURLOPT_USERAGENT, text_or_null(request_.user_agent));
}

// libcurl passes 1 as the unit of every size.
void CurlTransfer::set_callbacks() {
    CURL* const curl = handle();
    const curl_write_callback on_body = [](char* bytes, std::size_t, std::size_t size, void* own) {
        return static_cast<CurlTransfer*>(own)->receive({bytes, size}) ? size : 0;
    };
    const curl_write_callback on_header = [](char* line, std::size_t, std::size_t size, void* own) {
        static_cast<CurlRequest*>(own)->on_header({line, size});
        return size;
    };
    const curl_read_callback read_body = [](char* bytes, std::size_t, std::size_t size, void* own) {
        const std::ptrdiff_t count = static_cast<CurlRequest*>(own)->read_body(bytes, size);
        return static_cast<std::size_t>(count < 0 ? CURL_READFUNC_ABORT : count);
    };
    ::curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, on_body);
    ::curl_easy_setopt(curl, CURLOPT_WRITEDATA, this);
    if (request_.on_header) {
        ::curl_easy_setopt(curl, CURLOPT_HEADERFUNCTION, on_header);
        ::curl_easy_setopt(curl, CURLOPT_HEADERDATA, &request_);
    }
    if (request_.read_body) {
        ::curl_easy_setopt(curl, CURLOPT_READFUNCTION, read_body);
        ::curl_easy_setopt(curl, CURLOPT_READDATA, &request_);
    }
}

// libcurl counts the age in whole seconds, and takes 0 for no limit.
void CurlTransfer::limit_connection_age(Duration age) {
    const auto seconds = static_cast<long>(age / std::chrono::seconds{1});
    ::curl_easy_setopt(handle(), CURLOPT_MAXLIFETIME_CONN, seconds);
    ::curl_easy_setopt(handle(), CURLOPT_FRESH_CONNECT, seconds == 0 ? 1L : 0L);
}

bool CurlTransfer::receive(std::string_view bytes) {
    if (request_.on_body) return request_.on_body(status(), bytes);
    if (received_.size() + bytes.size() > request_.body_bytes_max) return false;
    received_.append(bytes);
    return true;
}

int CurlTransfer::status() const {
    return static_cast<int>(number_of(handle(), CURLINFO_RESPONSE_CODE));
}

long CurlTransfer::socket_error() const { return number_of(handle(), CURLINFO_OS_ERRNO); }

std::string CurlTransfer::error_text(CURLcode code) const {
    return error_[0] != '\0' ? error_.data() : ::curl_easy_strerror(code);
}

CurlResponse CurlTransfer::take_response(CURLcode code) {
    CurlResponse response{code, status(), std::move(received_)};
    const char* location = nullptr;
    ::curl_easy_getinfo(handle(), CURLINFO_REDIRECT_URL, &location);
    if (location != nullptr) response.location = location;
    if (code == CURLE_OK) {
        response.headers = response_headers(handle());
    } else {
        response.error = error_text(code);
    }
    return response;
}

}  // namespace drover::io
