#include "drivers/shared/container/runtime/runtime_client.hpp"

#include <curl/curl.h>
#include <unistd.h>

#include <future>
#include <utility>

#include "drivers/shared/container/runtime/api_version.hpp"
#include "io/curl/curl_handle.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t reply_size_max = 64U << 20U;

Error failure_of(const RuntimeAddress& address, int code, const char* detail) {
    const std::string why = *detail != '\0' ? detail : ::curl_easy_strerror(CURLcode(code));
    const auto errc = code == CURLE_OPERATION_TIMEDOUT ? Errc::timed_out : Errc::overloaded;
    return {errc, address.no_answer(why)};
}

constexpr std::string_view version_path = "/version";

// Podman's native API paths already contain their version.
bool needs_version(const HttpRequest& request) {
    return request.path != version_path && !request.path.starts_with("/v4.0.0/");
}

}  // namespace

struct HttpLoop::Transfer {
    Transfer(HttpRequest http_request, OnData data, OnEnd end)
        : request{std::move(http_request)},
          on_data{std::move(data)},
          on_end{std::move(end)},
          easy{io::new_curl_handle()} {}
    Transfer(const Transfer&) = delete;
    Transfer& operator=(const Transfer&) = delete;
    ~Transfer() {
        ::curl_easy_cleanup(easy);
        ::curl_slist_free_all(headers);
    }

    [[nodiscard]] int status() const {
        long code = 0;
        ::curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &code);
        return static_cast<int>(code);
    }
    void prepare(const RuntimeAddress& address, const std::string& prefix);
    void prepare_body();

    static std::size_t receive(char* data, std::size_t size, std::size_t count, void* self);
    static std::size_t read_file(char* data, std::size_t size, std::size_t count, void* self);

    HttpRequest request;
    OnData on_data;
    OnEnd on_end;
    CURL* easy;
    curl_slist* headers = nullptr;
    std::string reply;
    bool is_repeated = false;
    std::array<char, CURL_ERROR_SIZE> error{};
};

std::size_t HttpLoop::Transfer::receive(char* data, std::size_t size, std::size_t count,
                                        void* self) {
    auto& one = *static_cast<Transfer*>(self);
    const std::string_view bytes{data, size * count};
    if (one.on_data && one.status() < 300) {
        one.on_data(bytes);
    } else {
        if (one.reply.size() + bytes.size() > reply_size_max) return 0;
        one.reply.append(bytes);
    }
    return bytes.size();
}

std::size_t HttpLoop::Transfer::read_file(char* data, std::size_t size, std::size_t count,
                                          void* self) {
    const int file = static_cast<Transfer*>(self)->request.body_file;
    const ssize_t got = ::read(file, data, size * count);
    return got < 0 ? CURL_READFUNC_ABORT : static_cast<std::size_t>(got);
}

void HttpLoop::Transfer::prepare(const RuntimeAddress& address, const std::string& prefix) {
    address.direct(easy, needs_version(request) ? prefix + request.path : request.path);
    const auto timeout = std::chrono::ceil<std::chrono::milliseconds>(request.timeout).count();
    ::curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, static_cast<long>(timeout));
    ::curl_easy_setopt(easy, CURLOPT_ERRORBUFFER, error.data());
    ::curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, &Transfer::receive);
    ::curl_easy_setopt(easy, CURLOPT_WRITEDATA, this);
    prepare_body();
    for (const auto& header : request.headers) {
        headers = ::curl_slist_append(headers, header.c_str());
    }
    ::curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers);
}

void HttpLoop::Transfer::prepare_body() {
    headers = ::curl_slist_append(headers, "Expect:");
    if (request.method == "POST") {
        ::curl_easy_setopt(easy, CURLOPT_POST, 1L);
        if (request.body_file >= 0) {
            ::curl_easy_setopt(easy, CURLOPT_READFUNCTION, &Transfer::read_file);
            ::curl_easy_setopt(easy, CURLOPT_READDATA, this);
            headers = ::curl_slist_append(headers, "Transfer-Encoding: chunked");
            headers = ::curl_slist_append(headers, "Content-Type: application/x-tar");
        } else {
            ::curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE, curl_off_t(request.body.size()));
            ::curl_easy_setopt(easy, CURLOPT_POSTFIELDS, request.body.data());
            headers = ::curl_slist_append(headers, "Content-Type: application/json");
        }
    } else if (request.method != "GET") {
        ::curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, request.method.c_str());
    }
}

HttpLoop::HttpLoop(RuntimeAddress address) : address_{std::move(address)} {}

HttpLoop::~HttpLoop() { stop(); }

void HttpLoop::stop() {
    strand_.stop();
    for (auto& [number, transfer] : transfers_) curl_.remove(transfer->easy);
    transfers_.clear();
    unsent_.clear();
}

std::uint64_t HttpLoop::start(HttpRequest request, OnData on_data, OnEnd on_end) {
    const std::uint64_t number = next_number_++;
    post([this, number, request = std::move(request), on_data = std::move(on_data),
          on_end = std::move(on_end)]() mutable {
        begin(number, std::make_unique<Transfer>(std::move(request), std::move(on_data),
                                                 std::move(on_end)));
    });
    return number;
}

std::string HttpLoop::path_prefix() const {
    const int version = api_version_;
    return version == 0 ? std::string{} : "/v1." + std::to_string(version);
}

void HttpLoop::begin(std::uint64_t number, std::unique_ptr<Transfer> transfer) {
    if (is_negotiated_ || !needs_version(transfer->request)) {
        return send(number, std::move(transfer));
    }
    if (unsent_.empty()) negotiate(transfer->request.timeout);
    unsent_.emplace(number, std::move(transfer));
}

// Requests /version and then sends the queued requests. end() parses every /version response.
void HttpLoop::negotiate(Duration timeout) {
    if (timeout == Duration{}) timeout = std::chrono::minutes{1};
    start({.path = std::string{version_path}, .timeout = timeout}, {},
          [this](const Result<HttpReply>& reply) {
              for (auto& [number, transfer] : std::exchange(unsent_, {})) {
                  if (reply) {
                      send(number, std::move(transfer));
                  } else if (transfer->on_end) {
                      transfer->on_end(reply);
                  }
              }
          });
}

void HttpLoop::send(std::uint64_t number, std::unique_ptr<Transfer> transfer) {
    transfer->prepare(address_, path_prefix());
    curl_.add(transfer->easy, [this, number](CURLcode code) { end(number, code); });
    transfers_.emplace(number, std::move(transfer));
}

void HttpLoop::cancel(std::uint64_t request) {
    // Cancel asynchronously, because the caller may be this request's own callback.
    post([this, request] {
        unsent_.erase(request);
        const auto found = transfers_.find(request);
        if (found == transfers_.end()) return;
        curl_.remove(found->second->easy);
        transfers_.erase(found);
    });
}

Result<HttpReply> HttpLoop::call(HttpRequest request, const std::stop_token& given_up) {
    auto promise = std::make_shared<std::promise<Result<HttpReply>>>();
    auto reply = promise->get_future();
    const std::uint64_t number = start(std::move(request), {}, [promise](Result<HttpReply> got) {
        promise->set_value(std::move(got));
    });
    promise.reset();
    const std::stop_callback leave{given_up, [this, number] { cancel(number); }};
    try {
        return reply.get();
    } catch (const std::future_error&) {  // the request was canceled or the loop stopped
        return fail(Errc::overloaded,
                    given_up.stop_requested() ? "the request was given up" : "the agent is ending");
    }
}

void HttpLoop::end(std::uint64_t number, int code) {
    auto found = transfers_.extract(number);
    if (found.empty()) return;
    Transfer& transfer = *found.mapped();
    const int status = code == CURLE_OK ? transfer.status() : 0;
    if (status == 200 && transfer.request.path == version_path) {
        api_version_ = choose_api_version(transfer.reply);
        is_negotiated_ = true;
    }
    // After "client version 1.41 is too old", renegotiate and retry once. The runtime was upgraded,
    // and has not executed the request.
    if (status == 400 && !transfer.is_repeated &&
        transfer.reply.find("client version") != std::string::npos) {
        if (transfer.request.body_file >= 0) ::lseek(transfer.request.body_file, 0, SEEK_SET);
        auto again = std::make_unique<Transfer>(
            std::move(transfer.request), std::move(transfer.on_data), std::move(transfer.on_end));
        again->is_repeated = true;
        is_negotiated_ = false;
        return begin(number, std::move(again));
    }
    if (!transfer.on_end) return;
    if (code == CURLE_OK) {
        transfer.on_end(HttpReply{transfer.status(), std::move(transfer.reply)});
    } else {
        transfer.on_end(tl::unexpected{failure_of(address_, code, transfer.error.data())});
    }
}

}  // namespace drover::drivers
