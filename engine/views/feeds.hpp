// Keeps the views that an agent's WebSockets watch up to date. A feed is a chain of blocking
// queries, which all subscriptions with the same token and query share. A socket is sent the
// difference between the last result that it accepted and the latest one, so nothing piles up for a
// slow reader.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "engine/schema/request.pb.h"
#include "engine/views/delta.hpp"
#include "engine/views/throttle.hpp"

namespace drover::views {

using SocketId = std::uint64_t;
using FeedId = std::uint64_t;
using SubscriptionId = std::int64_t;  // chosen by the client

inline constexpr Duration update_interval = std::chrono::milliseconds{250};
inline constexpr Duration heartbeat_interval = std::chrono::seconds{5};
inline constexpr Duration token_timeout = std::chrono::seconds{10};
inline constexpr std::size_t subscriptions_max = 128;            // of one socket, with its logs
inline constexpr std::int64_t socket_bytes_per_second = 80'000;  // of updates to views
inline constexpr std::int64_t log_bytes_per_second = 500'000;    // of one log
// All feeds together may scan this many rows a second, which takes about a tenth of a core.
inline constexpr std::int64_t cost_per_second = 1'500'000;

class Feeds {
public:
    // The effects of step(). No function may call back into Feeds.
    class Host {
    public:
        virtual ~Host() = default;
        // Sends the request with a new ID, and later calls on_response().
        virtual void query(FeedId feed, const schema::Request& request) = 0;
        virtual void abandon(FeedId feed) = 0;
        // Returns false if the socket's send queue is full.
        virtual bool send(SocketId socket, std::string message) = 0;
        // Reports that a subscription got its first result.
        virtual void answered(SocketId socket, SubscriptionId id,
                              const std::optional<Error>& error) = 0;
    };

    void open(SocketId socket);
    void close(SocketId socket);
    // Replaces a subscription with the same ID. `request` has no request ID.
    void subscribe(SocketId socket, SubscriptionId id, const schema::Request& request);
    void unsubscribe(SocketId socket, SubscriptionId id);
    // Ends a subscription with a last message, which is sent as soon as the socket takes it.
    void finish(SocketId socket, SubscriptionId id, const std::optional<Error>& error);
    void on_response(Instant now, FeedId id, const schema::Response& response);

    // Call this after any input, and at the time that it returns.
    [[nodiscard]] std::optional<Instant> step(Instant now, WallTime wall, Host& host);

private:
    using Outcome = std::shared_ptr<const Result<Document>>;
    struct Feed {
        std::string key;
        schema::Request request;
        std::size_t subscribers{};
        Outcome latest;
        bool is_querying{};
        Instant due{};
    };
    struct Subscription {
        FeedId feed{};
        Outcome sent;  // null before the first result
        // Between two queries a feed's result may be outdated, so a new subscriber skips it.
        Outcome skipped;
    };
    struct Socket {
        std::map<SubscriptionId, Subscription> subscriptions;
        std::map<SubscriptionId, std::string> last_messages;
        Throttle bytes{socket_bytes_per_second};
        Instant next_update{}, next_heartbeat{};
    };

    [[nodiscard]] Instant serve(Instant now, WallTime wall, SocketId id, Socket& socket,
                                Host& host);
    // Returns the bytes sent, or nullopt if the socket is full.
    [[nodiscard]] std::optional<std::size_t> send_latest(SocketId socket, SubscriptionId id,
                                                         Subscription& subscription,
                                                         Host& host) const;

    std::map<FeedId, Feed> feeds_;
    std::map<std::string, FeedId> feeds_by_key_;
    std::map<SocketId, Socket> sockets_;
    FeedId last_feed_{};
    Throttle cost_{cost_per_second};
};

// The HTTP status that stands for an error in a socket's messages.
[[nodiscard]] unsigned status_of(const Error& error);

}  // namespace drover::views
