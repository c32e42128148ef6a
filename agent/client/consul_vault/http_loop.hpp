// One thread for all that a node says to Consul and Vault: HTTP calls and timers. It sleeps while
// nothing is due. What lives on this thread needs no lock.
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
    Json body{};           // null: none
    Duration wait{};       // of a blocking query, which the timeout is added to
    std::string hidden{};  // a secret of the body, which no error may repeat
};

struct Answer {
    int status{};                     // 0: none came, or it was of no use
    Json json{};                      // null for an empty body
    std::uint64_t index{};            // X-Consul-Index
    std::string trouble{};            // for people; empty where ok()
    std::uint64_t last_contact_ms{};  // X-Consul-LastContact: how stale the answer may be

    [[nodiscard]] bool ok() const { return trouble.empty(); }
    // The server has understood the call, and would refuse it again.
    [[nodiscard]] bool is_refusal() const {
        return status >= 400 && status < 500 && status != 408 && status != 412 && status != 429;
    }
    [[nodiscard]] tl::unexpected<Error> failure() const {
        return fail(is_refusal() ? Errc::permission_denied : Errc::timed_out, trouble);
    }
};

// For one segment of a path, or a value of a query.
[[nodiscard]] std::string escaped(std::string_view text);
// The same, but slashes stay.
[[nodiscard]] std::string escaped_path(std::string_view text);
// Null where there is none.
[[nodiscard]] const Json& member(const Json& object, std::string_view name);
// Empty, 0 and false for a value of another kind.
[[nodiscard]] std::string text_in(const Json& object, std::string_view name);
[[nodiscard]] std::int64_t number_in(const Json& object, std::string_view name);
[[nodiscard]] bool truth_in(const Json& object, std::string_view name);
[[nodiscard]] const Json::Array& items_of(const Json& array);
[[nodiscard]] const Json::Object& members_of(const Json& object);
// At most ten years.
[[nodiscard]] Duration seconds_in(const Json& object, std::string_view name);
// It doubles from a quarter of a second.
[[nodiscard]] Duration pause_after(unsigned failures, Duration most);

class HttpLoop {
public:
    using Work = std::function<void()>;
    using OnAnswer = std::function<void(const Answer&)>;
    using Ticket = std::uint64_t;  // 0: none

    HttpLoop();
    ~HttpLoop();
    HttpLoop(const HttpLoop&) = delete;
    HttpLoop& operator=(const HttpLoop&) = delete;

    void start();
    // Nothing runs after it returns.
    void stop();

    // From any thread. Work that comes after the stop is dropped.
    void post(Work work) const;
    // The same, for callers that may outlive the loop.
    [[nodiscard]] std::function<void(Work)> poster() const;
    // From another thread: runs `begin` on the loop, and waits for what it passes on.
    template <class T>
    [[nodiscard]] std::optional<T> await(std::function<void(std::function<void(T)>)> begin,
                                         const std::stop_token& given_up,
                                         Duration patience = std::chrono::hours{24}) const;

    // These three only on the loop, or before its start. No callback runs before they return.
    Ticket after(Duration pause, Work work);
    Ticket send(const Endpoint& endpoint, Call call, OnAnswer on_answer);
    void cancel(Ticket ticket);

private:
    class Parts;
    std::unique_ptr<Parts> parts_;
};

template <class T>
std::optional<T> HttpLoop::await(std::function<void(std::function<void(T)>)> begin,
                                 const std::stop_token& given_up, Duration patience) const {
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
    (void)awaited->came.wait_for(lock, given_up, patience,
                                 [&] { return awaited->value.has_value(); });
    return awaited->value;
}

}  // namespace drover::agent::external
