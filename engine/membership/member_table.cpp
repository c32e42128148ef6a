#include "engine/membership/member_table.hpp"

#include <algorithm>

namespace drover::membership {

bool MemberTable::is_newer(const Known& known, const Card& card, Source source) {
    if (card.told_at_ns > known.told_at_ns) return true;
    // Releases before 0.3.0 send no timestamp, and drop the timestamps of the cards that they
    // relay.
    const bool dated = card.told_at_ns != 0 || known.told_at_ns != 0;
    if (source == Source::others) return !dated && !known.is_first_hand;
    return card.told_at_ns == 0;
}

bool MemberTable::hear(const Card& card, Source source) {
    const auto found = known_.find(card.id);
    if (found == known_.end()) {
        if (known_.size() >= count_max_) return false;
        known_[card.id] = {card, card.told_at_ns, source == Source::itself};
        return true;
    }
    Known& known = found->second;
    if (!is_newer(known, card, source)) return false;
    const bool changed = known.card != card;
    known.card = card;
    known.told_at_ns = std::max(known.told_at_ns, card.told_at_ns);
    known.is_first_hand = known.is_first_hand || source == Source::itself;
    return changed;
}

const Card* MemberTable::find(const Uuid& id) const {
    const auto found = known_.find(id);
    return found == known_.end() ? nullptr : &found->second.card;
}

std::vector<Card> MemberTable::all() const {
    std::vector<Card> cards;
    cards.reserve(known_.size());
    for (const auto& [id, known] : known_) cards.push_back(known.card);
    return cards;
}

std::vector<Card> MemberTable::latest(std::vector<Card> servers) const {
    for (Card& card : servers) {
        if (const Card* newer = find(card.id)) card = *newer;
    }
    return servers;
}

}  // namespace drover::membership
