#include "io/curl/curl_client.hpp"

#include <cctype>
#include <future>
#include <utility>

#include "io/curl/curl_handle.hpp"
#include "io/runtime/clock.hpp"

namespace drover::io {
namespace {

using CurlList = std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)>;

const char* text_or_null(const std::string& text) { return text.empty() ? nullptr : text.c_str(); }

long whole_milliseconds(Duration time) {
    return static_cast<long>(std::chrono::ceil<std::chrono::milliseconds>(time).count());
}

void set_tls_options(CURL* curl, CurlRequest::Tls& tls) {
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

std::map<std::string, std::string> response_headers(CURL* curl) {
    std::map<std::string, std::string> all;
    curl_header* header = nullptr;
    while ((header = ::curl_easy_nextheader(curl, CURLH_HEADER, -1, header)) != nullptr) {
        std::string name = header->name;
        for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
        all.emplace(std::move(name), header->value);
    }
    return all;
}

}  // namespace

Url Url::of(const std::string& text) {
    const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url{::curl_url(), ::curl_url_cleanup};
    if (::curl_url_set(url.get(), CURLUPART_URL, text.c_str(), CURLU_PATH_AS_IS) != CURLUE_OK)
        return {};
    const auto part = [&](CURLUPart which) {
        char* found = nullptr;
        (void)::curl_url_get(url.get(), which, &found, CURLU_DEFAULT_PORT);
        std::string copy = found == nullptr ? "" : found;
        ::curl_free(found);
        return copy;
    };
    return {part(CURLUPART_SCHEME), part(CURLUPART_HOST), part(CURLUPART_PORT),
            part(CURLUPART_PATH)};
}

struct CurlClient::Transfer {
    static std::size_t keep_body(char* bytes, std::size_t /*unit*/, std::size_t size, void* own) {
        Transfer& self = *static_cast<Transfer*>(own);
        if (self.received.size() + size > self.request.body_bytes_max) return 0;
        self.received.append(bytes, size);
        return size;
    }

    void set_destination(CURL* curl) {
        ::curl_easy_setopt(curl, CURLOPT_URL, request.url.c_str());
        ::curl_easy_setopt(curl, CURLOPT_PATH_AS_IS, request.is_path_literal ? 1L : 0L);
        ::curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
        ::curl_easy_setopt(curl, CURLOPT_REDIR_PROTOCOLS_STR, "https");
        ::curl_easy_setopt(curl, CURLOPT_FOLLOWLOCATION, request.redirects_max > 0 ? 1L : 0L);
        ::curl_easy_setopt(curl, CURLOPT_MAXREDIRS, request.redirects_max);
        ::curl_easy_setopt(curl, CURLOPT_UNIX_SOCKET_PATH, text_or_null(request.unix_socket));
        if (!request.uses_proxy) ::curl_easy_setopt(curl, CURLOPT_PROXY, "");
        if (request.connect_to.empty()) return;
        route.reset(::curl_slist_append(nullptr, ("::" + request.connect_to).c_str()));
        ::curl_easy_setopt(curl, CURLOPT_CONNECT_TO, route.get());
    }

    CURL* prepare() {
        handle.reset(new_curl_handle());
        CURL* const curl = handle.get();
        set_destination(curl);
        set_tls_options(curl, request.tls);
        // libcurl 7.88 would sign this header without sending it, which breaks the signature.
        if (request.aws_scope.empty()) headers.reset(::curl_slist_append(nullptr, "Expect:"));
        for (const std::string& line : request.headers)
            headers.reset(::curl_slist_append(headers.release(), line.c_str()));
        if (request.body) {
            ::curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE,
                               curl_off_t{std::ssize(*request.body)});
            ::curl_easy_setopt(curl, CURLOPT_POSTFIELDS, request.body->c_str());
        }
        ::curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, text_or_null(request.method));
        if (!request.aws_scope.empty())
            ::curl_easy_setopt(curl, CURLOPT_AWS_SIGV4, ("aws:amz:" + request.aws_scope).c_str());
        if (!request.user_password.empty())
            ::curl_easy_setopt(curl, CURLOPT_USERPWD, request.user_password.c_str());
        ::curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, whole_milliseconds(request.timeout));
        ::curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS,
                           whole_milliseconds(request.connect_timeout));
        ::curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers.get());
        ::curl_easy_setopt(curl, CURLOPT_USERAGENT, "drover");
        ::curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
        ::curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L);  // cancelling does not wait for DNS
        // With HTTP/2, a connection outlives a request that has timed out or was cancelled.
        ::curl_easy_setopt(curl, CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
        ::curl_easy_setopt(curl, CURLOPT_TCP_KEEPALIVE, 1L);
        ::curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, keep_body);
        ::curl_easy_setopt(curl, CURLOPT_WRITEDATA, this);
        return curl;
    }

    CurlRequest request;
    OnResponse on_response;
    bool has_begun{};
    std::string received{};
    CurlList headers{nullptr, ::curl_slist_free_all}, route{nullptr, ::curl_slist_free_all};
    std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> handle{nullptr, ::curl_easy_cleanup};
};

CurlClient::CurlClient(Strand& strand, std::size_t requests_per_lane)
    : requests_per_lane_{requests_per_lane}, multi_{strand} {}

CurlClient::~CurlClient() {
    for (const auto& [ticket, one] : transfers_) {
        if (one->has_begun) multi_.remove(one->handle.get());
    }
}

CurlClient::Ticket CurlClient::send(CurlRequest request, OnResponse on_response) {
    const Ticket ticket = ++last_ticket_;
    const std::string lane = request.lane;
    transfers_[ticket] =
        std::make_unique<Transfer>(Transfer{std::move(request), std::move(on_response)});
    lanes_[lane].waiting.push_back(ticket);
    begin_waiting(lane);
    return ticket;
}

void CurlClient::begin_waiting(const std::string& name) {
    Lane& lane = lanes_[name];
    while (!lane.waiting.empty() && (name.empty() || lane.running < requests_per_lane_)) {
        const Ticket ticket = lane.waiting.front();
        lane.waiting.pop_front();
        const auto found = transfers_.find(ticket);
        if (found == transfers_.end()) continue;
        found->second->has_begun = true;
        ++lane.running;
        CURL* const curl = found->second->prepare();
        if (timed_out_at_) {
            const auto seconds =
                static_cast<long>((now() - *timed_out_at_) / std::chrono::seconds{1});
            ::curl_easy_setopt(curl, CURLOPT_MAXLIFETIME_CONN, seconds);
            ::curl_easy_setopt(curl, CURLOPT_FRESH_CONNECT, seconds == 0 ? 1L : 0L);
        }
        multi_.add(curl, [this, ticket](CURLcode code) { finish(ticket, code); });
    }
}

void CurlClient::cancel(Ticket ticket) {
    const auto found = transfers_.extract(ticket);
    if (!found || !found.mapped()->has_begun) return;
    const Transfer& transfer = *found.mapped();
    multi_.remove(transfer.handle.get());
    --lanes_[transfer.request.lane].running;
    begin_waiting(transfer.request.lane);
}

void CurlClient::finish(Ticket ticket, CURLcode code) {
    Transfer& transfer = *transfers_.at(ticket);
    CURL* const curl = transfer.handle.get();
    long status = 0;
    const char* location = nullptr;
    ::curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    ::curl_easy_getinfo(curl, CURLINFO_REDIRECT_URL, &location);
    CurlResponse response{code,
                          static_cast<int>(status),
                          std::move(transfer.received),
                          {},
                          location == nullptr ? "" : location};
    if (code == CURLE_OPERATION_TIMEDOUT) timed_out_at_ = now();
    if (code == CURLE_OK) response.headers = response_headers(curl);
    const OnResponse on_response = std::move(transfer.on_response);
    cancel(ticket);
    on_response(std::move(response));
}

CurlResponse send_and_wait(CurlRequest request, const std::atomic<bool>& stopping) {
    std::promise<CurlResponse> promise;
    std::future<CurlResponse> response = promise.get_future();
    Strand strand;
    CurlClient client{strand};
    strand.post([&] {
        client.send(std::move(request),
                    [&](CurlResponse one) { promise.set_value(std::move(one)); });
    });
    bool is_ready = false;
    while (!is_ready && !stopping)
        is_ready = response.wait_for(std::chrono::milliseconds{100}) == std::future_status::ready;
    strand.stop();
    return is_ready ? response.get() : CurlResponse{CURLE_ABORTED_BY_CALLBACK};
}

}  // namespace drover::io
