#include "engine/membership/federation.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/federation.pb.h"

namespace drover::membership {
namespace {

// An age does not include its message's time in transit, so relayed times are this uncertain.
constexpr Duration transit_max = std::chrono::seconds{1};

std::string title_of(const Card& card) {
    return card.name + " (" + card.join_address + ") of region \"" + card.region + "\"";
}

std::string urgent_part_of(schema::ServerStatus status) {
    status.mutable_replication()->clear_index();
    status.mutable_replication()->clear_lag();
    return status.SerializeAsString();
}

Instant time_ago(Instant now, std::int64_t age_ns) {
    return now - std::clamp(Duration{age_ns}, Duration{}, Federation::forgotten_after);
}

}  // namespace

Federation::Federation(Card self, const std::vector<RemoteServer>& remembered, Instant now)
    : self_{std::move(self)}, next_round_{now} {
    for (const RemoteServer& one : remembered) {
        if (one.card.region == self_.region || one.has_left || known_.size() >= servers_max)
            continue;
        known_[one.card.id] = {{.card = one.card, .cluster_id = one.cluster_id},
                               now - failed_after};
    }
}

void Federation::step(Instant now, const Input& input, const std::vector<Card>& own_region,
                      std::vector<Effect>& effects) {
    if (const auto* changed = std::get_if<SelfChanged>(&input)) self_ = changed->self;
    Addresses addresses;
    if (const auto* received = std::get_if<MessageReceived>(&input)) {
        if (const auto* hello = std::get_if<Hello>(&received->message))
            addresses = hear(now, *hello, effects);
    }
    expire(now, effects);
    const bool is_round = now >= next_round_ && is_federated();
    if (is_round) addresses.merge(begin_round(now, own_region));
    if (!addresses.empty()) greet(now, addresses, is_round, own_region, effects);
}

// Only a round asks for answers, so two servers never answer each other without end.
void Federation::greet(Instant now, const Addresses& addresses, bool is_round,
                       const std::vector<Card>& own_region, std::vector<Effect>& effects) const {
    Hello hello{self_, own_region};
    auto gossip = std::make_shared<schema::Gossip>();
    Addresses silent;
    for (const auto& [id, known] : known_) {
        const RemoteServer& server = known.server;
        if (server.is_alive && server.card.region != self_.region)
            hello.known.push_back(server.card);
        if (!server.is_reachable) silent.insert(server.card.join_address);
        if (!server.is_reachable && !server.has_left) continue;
        schema::Sighting& sighting = *gossip->add_sightings();
        sighting.set_id(id.raw());
        sighting.set_cluster_id(server.cluster_id);
        sighting.set_pruned(server.is_pruned);
        if (server.has_left) sighting.set_left_ago_ns((now - known.left).count());
        if (!server.has_left) sighting.set_heard_ago_ns((now - known.heard_here).count());
    }
    if (status_) {
        *gossip->mutable_status() = *status_;
        hello.gossip = std::move(gossip);
    }
    for (const std::string& address : addresses) {
        hello.answer_wanted = is_round && silent.contains(address);
        effects.emplace_back(SendMessage{address, hello});
    }
}

Federation::Addresses Federation::hear(Instant now, const Hello& hello,
                                       std::vector<Effect>& effects) {
    const Card& from = hello.from;
    if (from.id == self_.id || (from.region == self_.region && !hello.gossip)) return {};
    if (known_.size() >= servers_max && !known_.contains(from.id)) return {};
    named_.erase(from.id);
    Known& known = known_[from.id];
    RemoteServer& server = known.server;
    const bool needs_answer = !server.is_reachable || (hello.gossip && hello.answer_wanted);
    if (!server.is_reachable || server.card != from) ++version_;
    if (server.card.release != from.release) server.status.reset();
    server.card = from;
    server.is_reachable = true;
    known.heard_here = now;
    mark_alive(known, now, effects);

    Addresses addresses = learn_cards(now, hello.known);
    if (needs_answer) addresses.insert(from.join_address);
    if (!hello.gossip) return addresses;
    const schema::ServerStatus& status = hello.gossip->status();
    if (!server.status || server.status->SerializeAsString() != status.SerializeAsString()) {
        server.status = std::make_shared<const schema::ServerStatus>(status);
        // A server that has just restarted may not have applied its log yet.
        if (!status.cluster_id().empty()) server.cluster_id = status.cluster_id();
        ++version_;
    }
    for (const schema::Sighting& sighting : hello.gossip->sightings())
        learn(now, sighting, effects);
    return addresses;
}

Federation::Addresses Federation::learn_cards(Instant now, const std::vector<Card>& cards) {
    Addresses addresses;
    for (const Card& card : cards) {
        if (card.id == self_.id || named_.size() >= servers_max) continue;
        // A known server is tried at a new address only while it is not reachable.
        const auto found = known_.find(card.id);
        if (found != known_.end() && (found->second.server.is_reachable ||
                                      found->second.server.card.join_address == card.join_address))
            continue;
        if (named_.try_emplace(card.id, Known{{card}, now}).second && card.region != self_.region)
            addresses.insert(card.join_address);
    }
    return addresses;
}

void Federation::learn(Instant now, const schema::Sighting& sighting,
                       std::vector<Effect>& effects) {
    const Uuid id = Uuid::from_raw(sighting.id()).value_or(Uuid{});
    auto found = known_.find(id);
    if (found == known_.end()) {
        if (!named_.contains(id) || !sighting.has_heard_ago_ns() || known_.size() >= servers_max)
            return;
        found = known_.insert(named_.extract(id)).position;
    }
    Known& known = found->second;
    RemoteServer& server = known.server;
    if (sighting.has_left_ago_ns()) {
        const Instant left = time_ago(now, sighting.left_ago_ns());
        if (!server.is_alive || left + transit_max > known.heard)
            mark_left(known, left, sighting.pruned());
        return;
    }
    const Instant heard = time_ago(now, sighting.heard_ago_ns());
    if (server.has_left && heard <= known.left + transit_max) return;
    mark_alive(known, heard, effects);
    if (server.is_reachable || sighting.cluster_id().empty()) return;
    if (std::exchange(server.cluster_id, sighting.cluster_id()) != sighting.cluster_id())
        ++version_;
}

void Federation::mark_alive(Known& known, Instant heard, std::vector<Effect>& effects) {
    RemoteServer& server = known.server;
    known.heard = std::max(known.heard, heard);
    if (std::exchange(server.is_alive, true)) return;
    server.has_left = server.is_pruned = false;
    ++version_;
    if (server.card.region != self_.region)
        effects.emplace_back(Report{Severity::info, title_of(server.card) + " is alive"});
}

void Federation::mark_left(Known& known, Instant left, bool prunes) {
    RemoteServer& server = known.server;
    if (server.has_left && (server.is_pruned || !prunes)) return;
    known.left = left;
    server.is_alive = false;
    server.has_left = true;
    server.is_pruned = prunes;
    ++version_;
}

void Federation::expire(Instant now, std::vector<Effect>& effects) {
    for (auto& [id, known] : known_) {
        RemoteServer& server = known.server;
        if (server.is_reachable && now - known.heard_here >= unreachable_after) {
            server.is_reachable = false;
            ++version_;
        }
        if (!server.is_alive || now - known.heard < failed_after) continue;
        server.is_alive = false;
        ++version_;
        if (server.card.region != self_.region)
            effects.emplace_back(Report{Severity::warning, title_of(server.card) + " has failed"});
    }
}

Federation::Addresses Federation::begin_round(Instant now, const std::vector<Card>& own_region) {
    next_round_ = now + greeting_interval;
    std::set<std::pair<std::string, std::string>> alive;
    for (const auto& [id, known] : known_) {
        const RemoteServer& server = known.server;
        if (!server.is_alive) continue;
        alive.emplace(server.card.name, server.card.join_address);
        alive.emplace(server.card.name, server.cluster_id);
    }
    // A server has a new ID after its data_dir was wiped. It replaces the failed server of its name
    // if it has the same address or cluster.
    version_ += std::erase_if(known_, [&](const auto& entry) {
        const RemoteServer& server = entry.second.server;
        return !server.is_alive && (now - entry.second.heard >= forgotten_after ||
                                    alive.contains({server.card.name, server.card.join_address}) ||
                                    alive.contains({server.card.name, server.cluster_id}));
    });
    std::erase_if(named_,
                  [&](const auto& entry) { return now - entry.second.heard >= failed_after; });
    // A server of this region's name may belong to another cluster, and a Hello could draw this
    // server into it. Only those that the join handshake knows get one.
    Addresses addresses;
    for (const Card& card : own_region) addresses.insert(card.join_address);
    for (const auto* all : {&known_, &named_}) {
        for (const auto& [id, known] : *all) {
            const Card& card = known.server.card;
            if (card.region != self_.region) addresses.insert(card.join_address);
        }
    }
    return addresses;
}

bool Federation::is_federated() const {
    const auto is_remote = [&](const auto& entry) {
        return entry.second.server.card.region != self_.region;
    };
    return std::ranges::any_of(known_, is_remote) || std::ranges::any_of(named_, is_remote) ||
           (status_ && !status_->cluster_id().empty());
}

std::optional<Instant> Federation::next_deadline() const {
    if (!is_federated()) return std::nullopt;
    Instant next = next_round_;
    for (const auto& [id, known] : known_) {
        if (known.server.is_reachable) next = std::min(next, known.heard_here + unreachable_after);
    }
    return next;
}

void Federation::set_status(Instant now, StatusPtr status) {
    if (!status_ || urgent_part_of(*status_) != urgent_part_of(*status)) next_round_ = now;
    status_ = std::move(status);
}

void Federation::force_leave(Instant now, const std::string& name, bool prunes) {
    for (auto& [id, known] : known_) {
        if (known.server.card.name == name) mark_left(known, now, prunes);
    }
    next_round_ = now;
}

std::vector<RemoteServer> Federation::servers() const {
    std::vector<RemoteServer> all;
    all.reserve(known_.size());
    for (const auto& [id, known] : known_) all.push_back(known.server);
    return all;
}

}  // namespace drover::membership
