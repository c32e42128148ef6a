// The HTTP client for all of a node's requests to Consul and Vault. It has one strand, so state
// that only its callbacks use needs no lock.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>

#include "agent/config/consul_vault.hpp"
#include "engine/consul_vault/http.hpp"

namespace drover::agent::external {

using consul_vault::Answer;
using consul_vault::Call;
using consul_vault::items_of;
using consul_vault::Json;
using consul_vault::member;
using consul_vault::members_of;
using consul_vault::number_in;
using consul_vault::text_in;
using consul_vault::truth_in;

// Sends one request outside any loop, and blocks.
[[nodiscard]] Answer send_and_wait(const Endpoint& endpoint, const Call& call,
                                   const std::atomic<bool>& stopping = false);

class HttpLoop {
public:
    using Work = std::function<void()>;
    using OnAnswer = std::function<void(const Answer&)>;
    using Ticket = std::uint64_t;  // 0 means no ticket

    HttpLoop();
    ~HttpLoop();
    HttpLoop(const HttpLoop&) = delete;
    HttpLoop& operator=(const HttpLoop&) = delete;

    // No callback runs after stop() returns.
    void stop();

    // This may be called from any thread. Work that is posted after stop() is dropped.
    void post(Work work) const;
    // Returns a function that works like post() and may outlive the loop.
    [[nodiscard]] std::function<void(Work)> poster() const;
    // Runs `begin` on the loop, and blocks until `begin` passes a value to its callback. Do not
    // call this on the loop's strand.
    template <class T>
    [[nodiscard]] std::optional<T> await(std::function<void(std::function<void(T)>)> begin,
                                         Duration time_limit = std::chrono::hours{24}) const;

    // Call after(), send() and cancel() only on the loop's strand. They never run
    // a callback before they return.
    Ticket after(Duration pause, Work work);
    Ticket send(const Endpoint& endpoint, Call call, OnAnswer on_answer);
    void cancel(Ticket ticket);

private:
    class Parts;
    std::unique_ptr<Parts> parts_;
};

template <class T>
std::optional<T> HttpLoop::await(std::function<void(std::function<void(T)>)> begin,
                                 Duration time_limit) const {
    const auto promise = std::make_shared<std::promise<T>>();
    auto value = promise->get_future();
    post([promise, begin = std::move(begin)] {
        begin([promise](T one) { promise->set_value(std::move(one)); });
    });
    if (value.wait_for(time_limit) != std::future_status::ready) return std::nullopt;
    return value.get();
}

}  // namespace drover::agent::external
