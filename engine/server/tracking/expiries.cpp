#include "engine/server/tracking/expiries.hpp"

#include <algorithm>

namespace drover::server {
namespace {

constexpr Duration release_retry = std::chrono::seconds{5};
constexpr Duration sweep_interval = std::chrono::minutes{5};
constexpr int swept_at_once_max = 4096;

}  // namespace

Expiries::Expiries(const acl::Config& config, const state::StateView& view, Instant now)
    : expired_token_age_{config.expired_token_age} {
    if (config.enabled) next_sweep_ = now + sweep_interval;
    for (const auto& row : view.tables().of<state::Variables>().all()) {
        if (row->has_lock()) start(state::Variables::key(*row), row->lock(), now);
    }
}

// A lock lapses after twice its TTL, so that one late renewal does not lose it.
void Expiries::start(const state::JobKey& variable, const schema::VariableLock& lock, Instant now) {
    const Instant lapses = now + 2 * Duration{lock.ttl()};
    Timer timer{lock, lapses, lapses + Duration{lock.lock_delay()}};
    stop(variable);
    releases_.emplace(timer.released, variable);
    timers_.emplace(variable, std::move(timer));
}

void Expiries::stop(const state::JobKey& variable) {
    const auto found = timers_.find(variable);
    if (found == timers_.end()) return;
    releases_.erase({found->second.released, variable});
    timers_.erase(found);
}

// Every acquisition restarts the timer, since a holder may reacquire a lapsed lock with the same
// ID.
void Expiries::applied(const schema::Entry& entry, const state::Changes& changes,
                       const state::StateView& view, Instant now) {
    const bool acquires = entry.change_variable().operation() == schema::VariableChange::ACQUIRE;
    for (const auto& one : changes.of<state::Variables>()) {
        const state::JobKey key = state::Variables::key(*one);
        const auto row = view.find<state::Variables>(key);
        if (!row || !row->has_lock()) {
            stop(key);
        } else if (acquires) {
            start(key, row->lock(), now);
        }
    }
}

bool Expiries::renew(const state::JobKey& variable, const std::string& lock, Instant now) {
    const auto found = timers_.find(variable);
    if (found == timers_.end() || found->second.lock.id() != lock || now >= found->second.lapses)
        return false;
    start(variable, found->second.lock, now);
    return true;
}

std::size_t Expiries::lapsed_locks(Instant now) const {
    return static_cast<std::size_t>(std::ranges::count_if(
        timers_, [now](const auto& one) { return one.second.lapses <= now; }));
}

std::vector<control::EntryPtr> Expiries::due(const state::StateView& view, Instant now,
                                             const control::Mint& mint) {
    std::vector<control::EntryPtr> entries;
    while (!releases_.empty() && releases_.begin()->first <= now) {
        const state::JobKey key = releases_.extract(releases_.begin()).value().second;
        Timer& timer = timers_.at(key);
        timer.released = now + release_retry;
        releases_.emplace(timer.released, key);
        const auto entry = control::new_entry(mint);
        entry->mutable_change_variable()->set_operation(schema::VariableChange::RELEASE);
        // The check index makes the release fail if an acquisition in flight is applied first.
        entry->mutable_change_variable()->set_check_index(
            view.find<state::Variables>(key)->modify_index());
        schema::Variable& variable = *entry->mutable_change_variable()->mutable_variable();
        variable.set_namespace_(key.namespace_);
        variable.set_path(key.id);
        *variable.mutable_lock() = timer.lock;
        control::seal(*entry);
        entries.push_back(entry);
    }
    if (next_sweep_ && *next_sweep_ <= now) {
        if (auto entry = sweep(view, now, mint)) entries.push_back(std::move(entry));
    }
    return entries;
}

control::EntryPtr Expiries::sweep(const state::StateView& view, Instant now,
                                  const control::Mint& mint) {
    schema::AclChange::Expired expired;
    const std::int64_t long_ago = mint.wall.value() - expired_token_age_.count();
    for (const auto& token : view.tables().of<state::AclTokens>().all()) {
        if (expired.accessor_ids_size() == swept_at_once_max) break;
        if (token->has_expiration_time() && token->expiration_time() <= long_ago)
            expired.add_accessor_ids(token->accessor_id());
    }
    for (const auto& token : view.tables().of<state::OneTimeTokens>().all()) {
        if (token->expires_at() <= mint.wall.value())
            expired.add_one_time_secret_ids(token->one_time_secret_id());
    }
    next_sweep_ =
        now + (expired.accessor_ids_size() == swept_at_once_max ? release_retry : sweep_interval);
    if (expired.ByteSizeLong() == 0) return nullptr;
    const auto entry = control::new_entry(mint);
    *entry->mutable_change_acl()->mutable_remove_expired() = std::move(expired);
    control::seal(*entry);
    return entry;
}

std::optional<Instant> Expiries::next_deadline() const {
    if (releases_.empty()) return next_sweep_;
    return std::min(releases_.begin()->first, next_sweep_.value_or(Instant::max()));
}

}  // namespace drover::server
