// The event loop for all of a node's HTTP requests to Consul and Vault. It
// runs on one thread, which sleeps while nothing is due. State that only this thread uses needs no
// lock.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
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

class HttpLoop {
public:
    using Work = std::function<void()>;
    using OnAnswer = std::function<void(const Answer&)>;
    using Ticket = std::uint64_t;  // 0 means no ticket

    HttpLoop();
    ~HttpLoop();
    HttpLoop(const HttpLoop&) = delete;
    HttpLoop& operator=(const HttpLoop&) = delete;

    void start();
    // No callback runs after stop() returns.
    void stop();

    // This may be called from any thread. Work that is posted after stop() is dropped.
    void post(Work work) const;
    // Returns a function that works like post() and may outlive the loop.
    [[nodiscard]] std::function<void(Work)> poster() const;
    // Runs `begin` on the loop, and blocks until `begin` passes a value to its callback. Do not
    // call this on the loop's thread.
    template <class T>
    [[nodiscard]] std::optional<T> await(std::function<void(std::function<void(T)>)> begin,
                                         const std::stop_token& given_up,
                                         Duration time_limit = std::chrono::hours{24}) const;

    // Call after(), send() and cancel() only on the loop's thread or before start(). They never run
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
                                 const std::stop_token& given_up, Duration time_limit) const {
    struct Awaited {
        std::mutex mutex;
        std::condition_variable_any came;
        std::optional<T> value;
    };
    const auto awaited = std::make_shared<Awaited>();
    post([awaited, begin = std::move(begin)] {
        begin([awaited](T value) {
            const std::lock_guard lock{awaited->mutex};
            awaited->value = std::move(value);
            awaited->came.notify_all();
        });
    });
    std::unique_lock lock{awaited->mutex};
    (void)awaited->came.wait_for(lock, given_up, time_limit,
                                 [&] { return awaited->value.has_value(); });
    return awaited->value;
}

}  // namespace drover::agent::external
