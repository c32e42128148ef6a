// See heartbeats.hpp.
#include "engine/control/watchers/heartbeats.hpp"

#include <algorithm>

#include "engine/base/saturating.hpp"

namespace drover::control {

void Heartbeats::set(const Uuid& node, Instant at) {
    forget(node);
    timers_[node] = at;
    order_.insert({at, node});
}

void Heartbeats::forget(const Uuid& node) {
    const auto found = timers_.find(node);
    if (found == timers_.end()) return;
    order_.erase({found->second, node});
    timers_.erase(found);
}

void Heartbeats::take_over(const Uuid& node, Instant now, std::size_t fleet_size) {
    const Instant configured = saturating_add(now, config_.heartbeat_failover_ttl);
    const bool is_stretched = least_ttl(fleet_size) > config_.heartbeat_ttl_min;
    set(node, is_stretched ? std::max(configured, latest_expiry(now, fleet_size)) : configured);
}

Duration Heartbeats::least_ttl(std::size_t fleet_size) const {
    const auto nodes = static_cast<std::int64_t>(std::max(timers_.size(), fleet_size));
    const auto rate =
        static_cast<std::int64_t>(std::max<std::uint64_t>(config_.heartbeat_rate_max, 1));
    return std::max<Duration>(config_.heartbeat_ttl_min, std::chrono::seconds{1} * nodes / rate);
}

Instant Heartbeats::latest_expiry(Instant now, std::size_t fleet_size) const {
    const Duration ttl = saturating_add(least_ttl(fleet_size), least_ttl(fleet_size));
    return saturating_add(now, saturating_add(ttl, config_.heartbeat_grace));
}

Duration Heartbeats::heard_of(const Uuid& node, Instant now) {
    const Duration least = least_ttl();
    const Duration ttl = least + prng_.between(Duration{0}, least);
    set(node, saturating_add(now, saturating_add(ttl, config_.heartbeat_grace)));
    return ttl;
}

void Heartbeats::postpone(const Uuid& node, Instant now) {
    const auto timer = timers_.find(node);
    const Instant at = saturating_add(now, saturating_add(least_ttl(), config_.heartbeat_grace));
    if (timer != timers_.end() && timer->second < at) set(node, at);
}

std::vector<Uuid> Heartbeats::expired(Instant now) {
    std::vector<Uuid> nodes;
    while (!order_.empty() && order_.begin()->first <= now) {
        nodes.push_back(order_.begin()->second);
        forget(nodes.back());
    }
    return nodes;
}

void Heartbeats::retry(const Uuid& node, Instant now) { set(node, now + std::chrono::seconds{1}); }

std::optional<Instant> Heartbeats::next_deadline() const {
    if (order_.empty()) return std::nullopt;
    return order_.begin()->first;
}

}  // namespace drover::control
