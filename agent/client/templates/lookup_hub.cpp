// See lookup_hub.hpp.
#include "agent/client/templates/lookup_hub.hpp"

#include <algorithm>
#include <condition_variable>
#include <map>
#include <mutex>
#include <utility>
#include <vector>

#include "agent/log/rate_limited.hpp"

namespace drover::agent::lookups {
namespace {

using HubClock = std::chrono::steady_clock;

// This cap keeps additions to a time point from overflowing.
constexpr Duration longest_lookup_pause = std::chrono::hours{24 * 365 * 50};

Duration backoff_after(std::uint32_t failures, const TemplateRetry& retry) {
    const Duration most = retry.max_backoff > Duration{}
                              ? std::min(retry.max_backoff, longest_lookup_pause)
                              : longest_lookup_pause;
    Duration pause = std::min(retry.backoff, most);
    for (std::uint32_t i = 1; i < failures && pause > Duration{} && pause < most; ++i) pause *= 2;
    return std::min(pause, most);
}

}  // namespace

struct LookupHub::State : std::enable_shared_from_this<State> {
    struct ActiveFetch {
        std::uint64_t number{};
        Holder fetcher;
        std::stop_source cancel{};
    };
    struct Shared {
        std::string name;
        TemplateRetry retry;
        std::map<Holder, Fetch> holders;
        LookupState cached;
        std::optional<ActiveFetch> flight;
        std::optional<HubClock::time_point> due;
        HubClock::time_point begun;
        std::uint64_t after{};
        bool is_timed{};  // the source has no blocking queries
        std::uint32_t failures{};
    };

    OnChanged on_changed;
    HubLimits limits;
    RateLimitedLog warnings{"client.template"};

    std::mutex mutex;  // guards the members below
    std::condition_variable woken;
    std::map<std::string, Shared> by_key;
    std::map<Holder, std::set<std::string>> by_holder;
    std::set<std::pair<HubClock::time_point, std::string>> timers;
    std::vector<std::stop_source> cancelled;  // stopped later, without the lock
    std::set<Holder> changed;
    std::set<Holder> refused;
    HubClock::time_point refused_until;
    std::uint64_t flights{};
    bool is_stopping{};

    void plan(const std::string& key, Shared& shared, HubClock::time_point at) {
        shared.due = at;
        timers.emplace(at, key);
        woken.notify_one();
    }

    void release(const Holder& holder, const std::string& key) {
        const auto found = by_key.find(key);
        Shared& shared = found->second;
        shared.holders.erase(holder);
        // A fetch that uses this holder's credentials must end with the holder's task.
        if (shared.flight && shared.flight->fetcher == holder) {
            cancelled.push_back(std::move(shared.flight->cancel));
            shared.flight.reset();
            plan(key, shared, shared.begun + limits.pause);
        }
        if (!shared.holders.empty()) return;
        if (shared.due) timers.erase({*shared.due, key});
        by_key.erase(found);
    }

    // record_success() and record_failure() return true if the holders must be notified.
    bool record_success(const std::string& key, Shared& shared, Fetched fetched) {
        const LookupState before = shared.cached;
        const bool is_same = fetched.value ? before.value && *before.value == *fetched.value
                                           : before.value == nullptr;
        shared.cached = {is_same ? before.value : nullptr, true};
        if (fetched.value && !is_same)
            shared.cached.value = std::make_shared<schema::JsonValue>(std::move(*fetched.value));
        shared.failures = 0;
        shared.is_timed = fetched.again_after.has_value();
        const std::uint64_t previous_index = std::exchange(shared.after, fetched.index);
        if (!shared.is_timed) {
            // A query with index 0 would never block, so the index is at least 1. If the index went
            // backwards, as after a snapshot restore, the next fetch starts again from 0.
            shared.after = std::max<std::uint64_t>(shared.after, 1);
            const bool is_idle = is_same && shared.after == previous_index;
            if (shared.after < previous_index) shared.after = 0;
            plan(key, shared, shared.begun + (is_idle ? limits.idle_pause : limits.pause));
        } else if (*fetched.again_after < longest_lookup_pause) {
            plan(key, shared, HubClock::now() + std::max(*fetched.again_after, limits.pause));
        }
        return !is_same || !before.is_answered || before.failure;
    }

    bool record_failure(const std::string& key, Shared& shared, Error error) {
        LookupState& cached = shared.cached;
        if (shared.failures < UINT32_MAX) ++shared.failures;
        const bool retries_exhausted =
            shared.retry.attempts != 0 && shared.failures > shared.retry.attempts;
        const bool must_notify =
            cached.failure != error || cached.retries_exhausted != retries_exhausted;
        if (must_notify) warnings.warn(shared.name + ": " + error.message + "; retrying");
        // The cached value is dropped, so that a task that starts later cannot read data whose
        // permission was revoked.
        if (error.code == Errc::permission_denied) cached.value = nullptr;
        cached = {cached.value, true, std::move(error), retries_exhausted};
        // The retry is non-blocking, so that a recovery is noticed immediately.
        if (!shared.is_timed) shared.after = 0;
        const Duration pause = std::max(backoff_after(shared.failures, shared.retry), limits.pause);
        plan(key, shared, HubClock::now() + pause);
        return must_notify && !cached.value;
    }

    void end_fetch(const std::string& key, std::uint64_t number, Result<Fetched> outcome) {
        const std::lock_guard lock{mutex};
        const auto found = by_key.find(key);
        if (found == by_key.end()) return;
        Shared& shared = found->second;
        if (!shared.flight || shared.flight->number != number) return;
        shared.flight.reset();
        const bool must_notify = outcome ? record_success(key, shared, std::move(*outcome))
                                         : record_failure(key, shared, std::move(outcome.error()));
        if (!must_notify) return;
        for (const auto& [holder, fetch] : shared.holders) changed.insert(holder);
        woken.notify_one();
    }

    // Uses the fetch of the newest task, which is likely to run longest. After each failure, the
    // next holder's credentials are tried.
    std::function<void()> begin_fetch(const std::string& key) {
        Shared& shared = by_key.at(key);
        const auto turns = static_cast<std::ptrdiff_t>(shared.failures % shared.holders.size());
        const auto& chosen = *std::next(shared.holders.rbegin(), turns);
        shared.due.reset();
        shared.begun = HubClock::now();
        shared.flight = ActiveFetch{++flights, chosen.first};
        OnFetched done = [weak = weak_from_this(), key, number = flights](Result<Fetched> outcome) {
            if (const auto state = weak.lock()) state->end_fetch(key, number, std::move(outcome));
        };
        return
            [fetch = chosen.second, after = shared.after, token = shared.flight->cancel.get_token(),
             done = std::move(done)] { fetch(after, token, done); };
    }

    void refuse(const Holder& holder) {
        if (refused.empty()) refused_until = HubClock::now() + limits.refusal_pause;
        if (refused.insert(holder).second) woken.notify_one();
    }

    void recall_refused() {
        if (refused.empty() || refused_until > HubClock::now()) return;
        refused_until = HubClock::now() + limits.refusal_pause;
        if (by_key.size() >= limits.lookups_max) return;
        changed.insert(refused.begin(), refused.end());
        refused.clear();
    }

    void run() {
        std::unique_lock lock{mutex};
        while (!is_stopping || !cancelled.empty()) {
            std::vector<std::function<void()>> fetches;
            while (!timers.empty() && timers.begin()->first <= HubClock::now())
                fetches.push_back(begin_fetch(timers.extract(timers.begin()).value().second));
            recall_refused();
            if (fetches.empty() && cancelled.empty() && changed.empty()) {
                auto next = refused.empty() ? HubClock::time_point::max() : refused_until;
                if (!timers.empty()) next = std::min(next, timers.begin()->first);
                if (next == HubClock::time_point::max()) {
                    woken.wait(lock);
                } else {
                    woken.wait_until(lock, next);
                }
                continue;
            }
            auto ended = std::exchange(cancelled, {});
            const auto to_notify = std::exchange(changed, {});
            lock.unlock();
            for (std::stop_source& one : ended) one.request_stop();
            if (!to_notify.empty()) on_changed(to_notify);
            for (const auto& fetch : fetches) fetch();
            fetches.clear();
            lock.lock();
        }
    }
};

LookupHub::LookupHub(OnChanged on_changed, HubLimits limits) : state_{std::make_shared<State>()} {
    state_->on_changed = std::move(on_changed);
    state_->limits = limits;
}

LookupState LookupHub::ask(const Holder& holder, Lookup lookup) {
    State& state = *state_;
    const std::lock_guard lock{state.mutex};
    if (state.is_stopping) return {};
    if (state.by_key.size() >= state.limits.lookups_max && !state.by_key.contains(lookup.key)) {
        const std::string why = "the templates of this node follow " +
                                std::to_string(state.by_key.size()) +
                                " things already; spread their tasks over more nodes";
        state.warnings.warn(why);
        state.refuse(holder);
        return {nullptr, true, Error{Errc::overloaded, why}, true};
    }
    const auto [at, is_new] = state.by_key.try_emplace(lookup.key);
    State::Shared& shared = at->second;
    shared.holders.insert_or_assign(holder, std::move(lookup.fetch));
    state.by_holder[holder].insert(lookup.key);
    if (is_new) {
        shared.name = std::move(lookup.name);
        shared.retry = lookup.retry;
        state.plan(lookup.key, shared, HubClock::now());
        if (!thread_.joinable()) thread_ = std::thread{[this] { state_->run(); }};
    }
    return shared.cached;
}

void LookupHub::keep_only(const Holder& holder, const std::set<std::string>& keys) {
    const std::lock_guard lock{state_->mutex};
    if (keys.empty()) state_->refused.erase(holder);
    const auto held = state_->by_holder.find(holder);
    if (held == state_->by_holder.end()) return;
    std::erase_if(held->second, [&](const std::string& key) {
        if (keys.contains(key)) return false;
        state_->release(holder, key);
        return true;
    });
    if (held->second.empty()) state_->by_holder.erase(held);
}

void LookupHub::stop() {
    std::map<std::string, State::Shared> all;  // destroyed after the lock is released
    {
        const std::lock_guard lock{state_->mutex};
        state_->is_stopping = true;
        all.swap(state_->by_key);
        for (auto& [key, shared] : all) {
            if (shared.flight) state_->cancelled.push_back(shared.flight->cancel);
        }
        state_->by_holder.clear();
        state_->timers.clear();
        state_->changed.clear();
        state_->refused.clear();
    }
    state_->woken.notify_one();
    if (thread_.joinable()) thread_.join();
}

std::size_t LookupHub::size() const {
    const std::lock_guard lock{state_->mutex};
    return state_->by_key.size();
}

}  // namespace drover::agent::lookups
