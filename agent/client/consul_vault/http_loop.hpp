// The event loop for all of a node's HTTP requests to Consul and Vault, and for their timers. It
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
#include <string_view>

#include "agent/config/consul_vault.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::external {

using Json = schema::JsonValue;

struct Call {
    std::string method;
    std::string target;  // path and query, escaped
    std::string token{};
    std::string space{};   // the namespace
    Json body{};           // null means no body
    Duration wait{};       // the wait of a blocking query; added to the timeout
    std::string hidden{};  // a secret in the body, which is masked in errors
};

struct Answer {
    int status{};                     // 0 if there was no usable response
    Json json{};                      // null for an empty body
    std::uint64_t index{};            // X-Consul-Index
    std::string error{};              // a message for users; empty on success
    std::uint64_t last_contact_ms{};  // X-Consul-LastContact: how stale the answer may be

    [[nodiscard]] bool ok() const { return error.empty(); }
    // Returns true if the server rejected the request and a retry would not help.
    [[nodiscard]] bool is_refusal() const {
        return status >= 400 && status < 500 && status != 408 && status != 412 && status != 429;
    }
    [[nodiscard]] tl::unexpected<Error> failure() const {
        return fail(is_refusal() ? Errc::permission_denied : Errc::timed_out, error);
    }
};

// URL-encodes one path segment or one query value.
[[nodiscard]] std::string escaped(std::string_view text);
// URL-encodes a path, keeping its slashes.
[[nodiscard]] std::string escaped_path(std::string_view text);
// Returns a JSON null if the object has no such member.
[[nodiscard]] const Json& member(const Json& object, std::string_view name);
// These accessors return an empty value, 0 or false if the JSON value has another type.
[[nodiscard]] std::string text_in(const Json& object, std::string_view name);
[[nodiscard]] std::int64_t number_in(const Json& object, std::string_view name);
[[nodiscard]] bool truth_in(const Json& object, std::string_view name);
[[nodiscard]] const Json::Array& items_of(const Json& array);
[[nodiscard]] const Json::Object& members_of(const Json& object);
// Reads a number of seconds, capped at ten years.
[[nodiscard]] Duration seconds_in(const Json& object, std::string_view name);
// Returns the backoff delay, which starts at 250 ms and doubles with each failure, up to `most`.
[[nodiscard]] Duration pause_after(unsigned failures, Duration most);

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
