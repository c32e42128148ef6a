// An asynchronous HTTP client for a container runtime. One strand serves all requests, so the
// long-running log and wait requests of hundreds of containers need no threads of their own.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "drivers/shared/container/runtime/runtime_address.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "io/curl/http_loop.hpp"

namespace drover::drivers {

struct HttpRequest {
    std::string method = "GET";
    std::string path;  // includes the query string
    std::string body{};
    std::vector<std::string> headers{};  // each in the form "Name: value"
    int body_file = -1;                  // if set, this file is sent instead of `body`
    Duration timeout{};                  // zero means no timeout
};

struct HttpReply {
    int status = 0;
    std::string body;  // empty if the body was streamed to an OnData callback
};

class RuntimeClient {
public:
    using OnData = std::function<void(std::string_view)>;
    // Receives a reply for any HTTP status, and an error only if the runtime did not respond.
    using OnEnd = std::function<void(Result<HttpReply>)>;
    using Task = std::function<void()>;

    explicit RuntimeClient(RuntimeAddress address) : address_{std::move(address)} {}
    ~RuntimeClient() { stop(); }
    RuntimeClient(const RuntimeClient&) = delete;
    RuntimeClient& operator=(const RuntimeClient&) = delete;

    // Starts a request and returns its ID for cancel(). The callbacks run on the loop's strand and
    // must not block. `on_data` is optional and receives only the bodies of successful responses.
    std::uint64_t start(HttpRequest request, OnData on_data, OnEnd on_end);
    // Cancels a request asynchronously, so its callbacks may still run for a moment.
    void cancel(std::uint64_t request);
    // Blocks until the reply arrives or the stop token cancels the request. Must not be called on
    // the loop's strand.
    [[nodiscard]] Result<HttpReply> call(HttpRequest request, const std::stop_token& given_up = {});
    // Runs tasks on the loop's strand, in order.
    void post(Task task) { loop_.strand().post(std::move(task)); }
    void after(Duration delay, Task task) { loop_.strand().after(delay, std::move(task)); }

    // Drops all pending requests without calling their callbacks; blocked call()s return an error.
    // Must not be called on the loop's strand.
    void stop();

    [[nodiscard]] const RuntimeAddress& address() const { return address_; }
    // Returns the minor Docker API version in use, or 0 before negotiation. The version is
    // negotiated on the first request, and again if an upgraded runtime rejects it.
    [[nodiscard]] int api_version() const { return api_version_; }
    // Returns a prefix such as "/v1.41", or an empty string if there is no version.
    [[nodiscard]] std::string path_prefix() const;

private:
    struct Exchange;
    using ExchangePtr = std::shared_ptr<Exchange>;

    void begin(const ExchangePtr& exchange);
    void negotiate(Duration timeout);
    void send(const ExchangePtr& exchange);
    void end(const ExchangePtr& exchange, const io::CurlResponse& response);

    const RuntimeAddress address_;
    io::HttpLoop loop_;
    std::atomic<int> api_version_{0};
    // Only the strand uses these two members.
    bool is_negotiated_ = false;
    std::map<std::uint64_t, ExchangePtr> unsent_;  // they wait for the version, by ticket
};

}  // namespace drover::drivers
