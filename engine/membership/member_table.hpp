// The member list: the latest metadata (Card) of each other server. What a server reported about
// itself is never overwritten by stale metadata that others relay.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "engine/membership/boundary.hpp"

namespace drover::membership {

enum class Source : std::uint8_t { itself, others };

class MemberTable {
public:
    // Servers beyond `count_max` are ignored, so that unauthenticated peers cannot exhaust memory.
    explicit MemberTable(std::size_t count_max) : count_max_{count_max} {}

    // Records the card. Returns true if the list changed.
    bool hear(const Card& card, Source source);

    [[nodiscard]] const Card* find(const Uuid& id) const;
    // Returns all cards, sorted by ID.
    [[nodiscard]] std::vector<Card> all() const;
    // Returns `servers` with each card replaced by the latest one known.
    [[nodiscard]] std::vector<Card> latest(std::vector<Card> servers) const;

private:
    struct Known {
        Card card;
        std::int64_t told_at_ns{};  // newest timestamp ever received
        bool is_first_hand = false;
    };
    [[nodiscard]] static bool is_newer(const Known& known, const Card& card, Source source);

    std::size_t count_max_;
    std::map<Uuid, Known> known_;
};

}  // namespace drover::membership
