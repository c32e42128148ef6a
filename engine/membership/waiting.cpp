// Log messages for a server that belongs to no cluster: why it waits, and what the operator can do.
// See membership.hpp.
#include <ranges>
#include <utility>

#include "engine/base/strings.hpp"
#include "engine/membership/membership.hpp"

namespace drover::membership {
namespace {

std::string title(const Card& card) { return card.name + " (" + card.join_address + ")"; }

std::string titles(const std::vector<Card>& cards) {
    return joined(std::views::transform(cards, title), ", ");
}

std::vector<Card> members(std::vector<Card> cards) {
    std::erase_if(cards, [](const Card& card) { return !card.is_member(); });
    return cards;
}

}  // namespace

void Membership::complain(std::string text) {
    if (complained_.size() < config_.known_servers_max && complained_.insert(text).second) {
        report(Severity::warning, std::move(text));
    }
}

// Both servers receive each other's card, so both log a mismatch.
void Membership::compare_settings(const Card& card) {
    const Card& self = config_.self;
    if (card.region != self.region) {
        const std::string text = title(card) + " is of region \"" + card.region +
                                 "\", and this server of \"" + self.region +
                                 "\": the regions list each other, and each has its own cluster";
        if (complained_.size() < config_.known_servers_max && complained_.insert(text).second)
            report(Severity::info, text);
        return;
    }
    if (card.bootstrap_expect == 0 || self.bootstrap_expect == 0) return;
    if (card.bootstrap_expect == self.bootstrap_expect) return;
    const bool cluster = card.has_state || self.has_state;
    complain("bootstrap_expect is " + std::to_string(self.bootstrap_expect) + " here and " +
             std::to_string(card.bootstrap_expect) + " on " + card.name +
             (cluster ? "; the cluster exists, so this has no effect"
                      : "; no cluster is formed until they are equal"));
}

// Logs each reason for waiting once, and only after it has persisted for a while.
void Membership::report_waiting() {
    if (saving_ || member()) return;
    std::string reason = reason_to_wait();
    if (reason != waits_for_) {
        waits_for_ = std::move(reason);
        waits_since_ = now_;
        waits_told_ = false;
    } else if (!waits_told_ && now_ - waits_since_ >= log_delay) {
        waits_told_ = true;
        report(Severity::warning, "this server belongs to no cluster: " + waits_for_);
    }
}

std::string Membership::reason_to_wait() const {
    const std::vector<Card> known = known_.all();
    const std::vector<Card> in_cluster = members(known);
    if (phase_ != Phase::gathering && !in_cluster.empty()) {
        return (phase_ == Phase::outside ? "it was removed, and asks to rejoin through "
                                         : "it asks to join through ") +
               titles(in_cluster) +
               ". That needs their leader: a majority of their servers must run and reach each "
               "other";
    }
    if (known.empty()) {
        if (config_.join_addresses.empty()) {
            return "it knows no other server. Give it the address of one in retry_join";
        }
        return "no server of region \"" + config_.self.region + "\" has answered at " +
               joined(config_.join_addresses, ", ") +
               ". Start one there, or correct retry_join; the TCP port must be open both ways";
    }
    if (phase_ != Phase::gathering) {
        return "none of " + titles(known) +
               " is a member of one now. Start the other servers again";
    }
    return promise_ ? why_bound() : why_no_founding();
}

std::string Membership::why_no_founding() const {
    const std::size_t expect = config_.self.bootstrap_expect;
    if (expect == 0) {
        return "none of " + titles(known_.all()) +
               " does either. Set bootstrap_expect on the servers that are to form the first one";
    }
    if (const auto other = expecting_otherwise()) {
        return "bootstrap_expect is " + std::to_string(expect) + " here and " +
               std::to_string(other->bootstrap_expect) + " on " + title(*other) +
               ". Set the same value on all servers";
    }
    const std::vector<Card> fit = founders();
    if (fit.size() < expect) {
        return "bootstrap_expect is " + std::to_string(expect) + ", and " +
               std::to_string(fit.size()) + " such servers are known: " + titles(fit) +
               ". Start the others, each with the address of one of these in retry_join";
    }
    return "it waits for " + title(fit.front()) + " to form the first one";
}

std::string Membership::why_bound() const {
    std::vector<Card> silent = known_.latest(promise_->servers);
    if (!coordinates()) {
        return "it has promised " + title(silent.front()) +
               " to form the first one with it, and waits for its answer. Start that server again. "
               "If "
               "it is gone for good, remove server/join-promise from the data_dir of each server "
               "that says this, while none of them runs";
    }
    std::erase_if(silent, [&](const Card& card) {
        return card.id == config_.self.id || given_.contains(card.id);
    });
    return "it forms the first one as soon as " + titles(silent) +
           " agree. They must be running and reachable from here";
}

}  // namespace drover::membership
