// Runs HTTP requests on one strand, so that a request which waits occupies no thread. State that
// only the loop's callbacks use needs no lock.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "io/curl/curl_multi.hpp"
#include "io/curl/curl_transfer.hpp"
#include "io/runtime/clock.hpp"

namespace drover::io {

class HttpLoop {
public:
    using Ticket = std::uint64_t;  // 0 is no request
    using OnResponse = std::function<void(CurlResponse)>;

    // The default stays far below the 200 connections that Consul accepts from one address.
    explicit HttpLoop(std::size_t requests_per_lane = 16) : requests_per_lane_{requests_per_lane} {}
    ~HttpLoop() { stop(); }
    HttpLoop(const HttpLoop&) = delete;
    HttpLoop& operator=(const HttpLoop&) = delete;

    // ---- for any thread

    [[nodiscard]] Strand& strand() { return strand_; }
    [[nodiscard]] Ticket new_ticket() { return ++last_ticket_; }

    // ---- for any thread but the strand

    // Stops the strand, and destroys the callbacks of all requests without calling them.
    void stop();
    // Runs `begin` on the strand, and blocks until `begin` passes a value to its callback. Returns
    // nothing when the time is up, or soon after `stopping` is set.
    template <class T>
    [[nodiscard]] std::optional<T> await(std::function<void(std::function<void(T)>)> begin,
                                         const std::atomic<bool>& stopping = false,
                                         Duration time_limit = Duration::max());

    // ---- for the strand. These functions never run a callback before they return.

    // `ticket` comes from new_ticket(). The callback may use it again for a request that continues
    // this one, such as a retry, so that one cancel() ends them all.
    void send(Ticket ticket, CurlRequest request, OnResponse on_response);
    // Takes the place of send() for a request that is rejected unsent. It can be cancelled too.
    void defer(Ticket ticket, Strand::Task rejection);
    void cancel(Ticket ticket);
    [[nodiscard]] std::size_t open_requests() const { return requests_.size(); }

private:
    struct OpenRequest {
        OnResponse on_response;
        std::string lane{};
        CurlRequest unsent{};
        std::unique_ptr<CurlTransfer> transfer{};  // null until the request's turn comes
    };
    struct Lane {
        std::size_t running{};
        std::deque<Ticket> waiting;  // may hold cancelled requests
    };

    void begin_waiting(const std::string& lane_name);
    void finish(Ticket ticket, CURLcode code);

    const std::size_t requests_per_lane_;
    std::atomic<Ticket> last_ticket_{};
    Strand strand_;
    CurlMulti multi_{strand_};
    std::optional<Instant> timed_out_at_;
    std::map<Ticket, OpenRequest> requests_;
    std::map<std::string, Lane> lanes_;
};

// Sends one request over a connection of its own, and blocks. The request ends with
// CURLE_ABORTED_BY_CALLBACK soon after `stopping` is set.
[[nodiscard]] CurlResponse send_and_wait(CurlRequest request, const std::atomic<bool>& stopping);

template <class T>
std::optional<T> HttpLoop::await(std::function<void(std::function<void(T)>)> begin,
                                 const std::atomic<bool>& stopping, Duration time_limit) {
    constexpr Duration poll_interval = std::chrono::milliseconds{100};
    if (stopping) return std::nullopt;
    const auto promise = std::make_shared<std::promise<T>>();
    auto value = promise->get_future();
    strand_.post([promise, begin = std::move(begin)] {
        begin([promise](T one) { promise->set_value(std::move(one)); });
    });
    const Instant deadline = saturating_add(now(), time_limit);
    while (value.wait_for(std::min(poll_interval, deadline - now())) != std::future_status::ready) {
        if (stopping || now() >= deadline) return std::nullopt;
    }
    return value.get();
}

}  // namespace drover::io
