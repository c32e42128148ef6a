// See pending.hpp.
#include "engine/server/tracking/pending.hpp"

#include <utility>

#include "engine/base/ensure.hpp"

namespace drover::server {
namespace {

constexpr std::size_t taken_up_max = 16384;

}  // namespace

void TakenUp::add(const PeerTicket& ticket) {
    if (!known_.emplace(ticket, last_ + 1).second) return;
    order_.emplace(++last_, ticket);
    if (order_.size() <= taken_up_max) return;
    known_.erase(order_.begin()->second);
    order_.erase(order_.begin());
}

void TakenUp::forget(const PeerTicket& ticket) {
    const auto found = known_.find(ticket);
    if (found == known_.end()) return;
    order_.erase(found->second);
    known_.erase(found);
}

bool Requests::is_repeated(const Origin& origin) const {
    const auto* const peer = std::get_if<PeerTicket>(&origin);
    return peer != nullptr && (of(origin) || taken_up_.contains(*peer));
}

RequestKey Requests::add(Pending pending) {
    const RequestKey key = ++last_;
    bytes_ += pending.bytes;
    if (!std::holds_alternative<OwnWork>(pending.origin)) by_origin_[pending.origin] = key;
    const Instant deadline = pending.deadline;
    pending_.emplace(key, std::move(pending));
    phases_.emplace(key, Phase::held);
    by_phase_.emplace(Phase::held, key);
    wake_at(key, deadline);
    return key;
}

void Requests::erase(RequestKey key) {
    const auto found = pending_.find(key);
    if (found == pending_.end()) return;
    bytes_ -= found->second.bytes;
    if (const auto origin = by_origin_.find(found->second.origin);
        origin != by_origin_.end() && origin->second == key) {
        by_origin_.erase(origin);
    }
    if (const auto id = id_of_forwarded_.find(key); id != id_of_forwarded_.end()) {
        forwarded_ids_.erase(id->second);
        id_of_forwarded_.erase(id);
    }
    if (const auto timer = timers_.find(key); timer != timers_.end()) {
        order_.erase({timer->second, key});
        timers_.erase(timer);
    }
    if (const auto& subject = found->second.series) {
        const auto last = last_proposed_.find(*subject);
        if (last != last_proposed_.end() && last->second == key) last_proposed_.erase(last);
    }
    by_phase_.erase({phase_of(key), key});
    phases_.erase(key);
    pending_.erase(found);
}

void Requests::move(RequestKey key, Phase phase) {
    Phase& now = phases_.at(key);
    by_phase_.erase({now, key});
    by_phase_.emplace(phase, key);
    now = phase;
    if (phase != Phase::proposed) return;
    // A retry has used up its timer.
    if (!timers_.contains(key)) wake_at(key, at(key).deadline);
    if (const auto& subject = at(key).series) last_proposed_[*subject] = key;
}

bool Requests::has_unapplied_predecessor(RequestKey key) const {
    const auto& subject = pending_.at(key).series;
    const auto last = subject ? last_proposed_.find(*subject) : last_proposed_.end();
    return last != last_proposed_.end() && is(last->second, Phase::proposed);
}

bool Requests::is(RequestKey key, Phase phase) const { return by_phase_.contains({phase, key}); }

Phase Requests::phase_of(RequestKey key) const { return phases_.at(key); }

Pending* Requests::find(RequestKey key) {
    const auto found = pending_.find(key);
    return found == pending_.end() ? nullptr : &found->second;
}

Pending& Requests::at(RequestKey key) {
    const auto found = pending_.find(key);
    ENSURE(found != pending_.end());
    return found->second;
}

std::optional<RequestKey> Requests::of(const Origin& origin) const {
    const auto found = by_origin_.find(origin);
    if (found == by_origin_.end()) return std::nullopt;
    return found->second;
}

std::vector<RequestKey> Requests::in_phase(Phase phase) const {
    std::vector<RequestKey> keys;
    for (auto at = by_phase_.lower_bound({phase, 0}); at != by_phase_.end(); ++at) {
        if (at->first != phase) break;
        keys.push_back(at->second);
    }
    return keys;
}

std::vector<RequestKey> Requests::disproved_by(raft::Term applied) {
    if (applied <= std::exchange(applied_term_, applied)) return {};
    std::vector<RequestKey> never = in_phase(Phase::forwarded);
    std::erase_if(never, [&](RequestKey key) {
        const Pending& pending = at(key);
        return pending.forwarded_in >= applied || pending.fate_hidden;
    });
    return never;
}

void Requests::take_up(RequestKey key) {
    if (const auto* peer = std::get_if<PeerTicket>(&at(key).origin)) taken_up_.add(*peer);
}

void Requests::give_back(RequestKey key) {
    if (const auto* peer = std::get_if<PeerTicket>(&at(key).origin)) taken_up_.forget(*peer);
}

std::optional<RequestKey> Requests::forwarded_with_id(const std::string& request_id) const {
    const auto found = forwarded_ids_.find(request_id);
    if (found == forwarded_ids_.end()) return std::nullopt;
    return found->second;
}

void Requests::note_forwarded(RequestKey key, const std::string& request_id) {
    if (request_id.empty()) return;
    forwarded_ids_[request_id] = key;
    id_of_forwarded_[key] = request_id;
}

void Requests::wake_at(RequestKey key, Instant at) {
    if (const auto timer = timers_.find(key); timer != timers_.end()) {
        order_.erase({timer->second, key});
    }
    timers_[key] = at;
    order_.insert({at, key});
}

std::vector<RequestKey> Requests::due(Instant now) {
    std::vector<RequestKey> keys;
    while (!order_.empty() && order_.begin()->first <= now) {
        keys.push_back(order_.begin()->second);
        timers_.erase(keys.back());
        order_.erase(order_.begin());
    }
    return keys;
}

std::optional<Instant> Requests::next_deadline() const {
    if (order_.empty()) return std::nullopt;
    return order_.begin()->first;
}

}  // namespace drover::server
