// The network faults that depend on a message's kind or size: drop, hold, replay and bandwidth
// limits. Network decides about the faults that treat all messages alike.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "engine/server/boundary.hpp"
#include "sim/world/kernel/event_queue.hpp"
#include "sim/world/network/network.hpp"

namespace drover::sim {

struct Route {
    Endpoint from{}, to{};
    MessageKind kind{};
};

[[nodiscard]] MessageKind message_kind(const server::PeerMessage& message);
[[nodiscard]] MessageKind message_kind(const schema::Request& request);

struct MessageFilter {
    enum Kind : std::uint8_t { drop, hold, replay, limit_rate };

    Kind kind{};
    MessageKinds messages = MessageKinds{}.set();
    std::set<Endpoint> from{}, to{};  // an empty set stands for all machines
    Chance chance{1'000'000};
    Distribution delay{};                             // of a replayed copy
    std::uint64_t bytes_per_second{}, queue_bytes{};  // of limit_rate
};

class MessageFilters {
public:
    MessageFilters(Prng prng, bool encodes) : prng_{prng}, encodes_{encodes} {}

    // Without a time, the filter lasts until heal().
    void add(World& world, MessageFilter filter, std::optional<Duration> lasting);
    // Ends all holds. The held messages arrive at once, in their order.
    void release(World& world);
    void heal(World& world);

    // Like Network::send(), with the rules applied. Only a bandwidth limit calls `size`.
    [[nodiscard]] Arrivals send(World& world, Route route,
                                const std::function<std::size_t()>& size);
    // Runs `arrive` after the delay, or later if a rule holds the message.
    void deliver(World& world, Route route, Duration delay, Action arrive);

    void encode_from_now_on() { encodes_ = true; }
    // If messages are encoded, these replace one by what its receiver would decode.
    void pass_wire(World& world, server::PeerMessage& message) const;
    void pass_wire(World& world, server::RequestPtr& request) const;
    void pass_wire(World& world, server::ResponsePtr& response) const;

private:
    struct Rule : MessageFilter {
        std::map<std::pair<Endpoint, Endpoint>, Instant> busy_until{};  // of limit_rate

        [[nodiscard]] bool matches(Route route) const;
        // Returns how long the message takes to leave, or nothing if the link's queue is full.
        [[nodiscard]] std::optional<Duration> enqueue(Route route, std::size_t bytes, Instant now);
    };
    struct Held {
        Route route;
        Action arrive;
    };

    void retry_held(World& world);

    Prng prng_;
    bool encodes_;
    std::map<std::uint64_t, Rule> rules_;
    std::uint64_t next_rule_{};
    std::vector<Held> held_;
};

}  // namespace drover::sim
