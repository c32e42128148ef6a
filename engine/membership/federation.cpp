// See federation.hpp.
#include "engine/membership/federation.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace drover::membership {
namespace {

std::string title_of(const Card& card) {
    return card.name + " (" + card.join_address + ") of region \"" + card.region + "\"";
}

}  // namespace

Federation::Federation(Card self, const std::vector<Card>& remembered, Instant now)
    : self_{std::move(self)}, next_round_{now} {
    for (const Card& card : remembered) {
        if (card.region != self_.region && greeted_by_.size() < servers_max)
            greeted_by_[card.id] = {{card, false}, now};
    }
}

void Federation::step(Instant now, const Input& input, const std::vector<Card>& own_region,
                      std::vector<Effect>& effects) {
    std::set<std::string> addresses;
    if (const auto* changed = std::get_if<SelfChanged>(&input)) self_ = changed->self;
    if (const auto* received = std::get_if<MessageReceived>(&input)) {
        if (const auto* hello = std::get_if<Hello>(&received->message)) {
            for (std::string& one : hear(now, *hello, effects)) addresses.insert(std::move(one));
        }
    }
    if (now >= next_round_) {
        for (std::string& one : begin_round(now, effects)) addresses.insert(std::move(one));
    }
    if (addresses.empty()) return;
    Hello hello{self_, own_region, true};
    for (const auto& [id, known] : greeted_by_) {
        if (known.server.is_alive) hello.known.push_back(known.server.card);
    }
    for (const std::string& address : addresses) effects.push_back(SendMessage{address, hello});
}

std::vector<std::string> Federation::hear(Instant now, const Hello& hello,
                                          std::vector<Effect>& effects) {
    const Card& from = hello.from;
    if (from.region == self_.region) return {};
    if (greeted_by_.size() >= servers_max && !greeted_by_.contains(from.id)) return {};
    std::vector<std::string> addresses;
    named_.erase(from.id);
    Known& known = greeted_by_[from.id];
    if (!known.server.is_alive) {
        effects.push_back(Report{Severity::info, title_of(from) + " is alive"});
        addresses.push_back(from.join_address);
    }
    known = {{from, true}, now};
    for (const Card& card : hello.known) {
        if (card.region == self_.region || named_.size() >= servers_max) continue;
        // A known server is tried at a new address only while it is not alive.
        const auto found = greeted_by_.find(card.id);
        if (found != greeted_by_.end() &&
            (found->second.server.is_alive ||
             found->second.server.card.join_address == card.join_address))
            continue;
        if (named_.try_emplace(card.id, Known{{card, false}, now}).second)
            addresses.push_back(card.join_address);
    }
    return addresses;
}

std::vector<std::string> Federation::begin_round(Instant now, std::vector<Effect>& effects) {
    next_round_ = now + greeting_interval;
    std::set<std::string> alive_names;
    for (auto& [id, known] : greeted_by_) {
        RemoteServer& server = known.server;
        if (server.is_alive && now - known.heard >= failed_after) {
            server.is_alive = false;
            effects.push_back(Report{Severity::warning, title_of(server.card) + " has failed"});
        }
        if (server.is_alive) alive_names.insert(server.card.name);
    }
    // Drop a failed server whose name is alive again: after its data_dir was wiped, it has a new
    // ID.
    std::erase_if(greeted_by_, [&](const auto& entry) {
        const auto& [server, heard] = entry.second;
        return !server.is_alive &&
               (now - heard >= forgotten_after || alive_names.contains(server.card.name));
    });
    std::erase_if(named_,
                  [&](const auto& entry) { return now - entry.second.heard >= failed_after; });
    std::vector<std::string> addresses;
    for (const auto* all : {&greeted_by_, &named_}) {
        for (const auto& [id, known] : *all) addresses.push_back(known.server.card.join_address);
    }
    return addresses;
}

std::optional<Instant> Federation::next_deadline() const {
    if (greeted_by_.empty() && named_.empty()) return std::nullopt;
    return next_round_;
}

void Federation::forget(const std::string& name, std::vector<Effect>& effects) {
    const auto is_meant = [&](const auto& entry) { return entry.second.server.card.name == name; };
    if (std::erase_if(greeted_by_, is_meant) != 0)
        effects.push_back(Report{Severity::info, name + " is no longer listed"});
}

std::vector<RemoteServer> Federation::servers() const {
    std::vector<RemoteServer> all;
    all.reserve(greeted_by_.size());
    for (const auto& [id, known] : greeted_by_) all.push_back(known.server);
    return all;
}

}  // namespace drover::membership
