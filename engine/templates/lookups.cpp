#include "engine/templates/lookups.hpp"

#include <algorithm>
#include <iterator>

#include "engine/base/backoff.hpp"
#include "engine/client/instants.hpp"

namespace drover::templates {
namespace {

// This cap keeps additions to a time point from overflowing.
constexpr Duration longest_lookup_pause = std::chrono::hours{24 * 365 * 50};

Duration backoff_after(std::uint32_t failures, const Retry& retry) {
    const Duration most = retry.max_backoff > Duration{}
                              ? std::min(retry.max_backoff, longest_lookup_pause)
                              : longest_lookup_pause;
    return backoff_delay(retry.backoff, most, failures);
}

std::size_t memory_of(const schema::JsonValue& value) {
    std::size_t bytes = sizeof value;
    if (const auto* text = value.text()) bytes += text->size();
    if (const auto* array = value.array()) {
        for (const auto& element : *array) bytes += memory_of(element);
    }
    if (const auto* object = value.object()) {
        for (const auto& [name, member] : *object)
            bytes += sizeof name + name.size() + memory_of(member);
    }
    return bytes;
}

}  // namespace

void Lookups::plan(Entry& entry, Instant at) {
    entry.second.due = at;
    timers_.emplace(at, entry.first);
}

LookupState Lookups::subscribe(Instant now, const Holder& holder, Lookup lookup, Effects& effects) {
    if (by_key_.size() >= limits_.lookups_max && !by_key_.contains(lookup.key)) {
        const std::string why = "the templates of this node follow " +
                                std::to_string(by_key_.size()) +
                                " things already; spread their tasks over more nodes";
        if (refused_.empty()) refused_until_ = now + limits_.refusal_pause;
        if (refused_.insert(holder).second) effects.emplace_back(Report{Severity::warning, why});
        return {nullptr, true, Error{Errc::overloaded, why}, true};
    }
    const auto [entry, is_new] = by_key_.try_emplace(lookup.key);
    Shared& shared = entry->second;
    shared.sources.insert_or_assign(holder, std::move(lookup.source));
    by_holder_[holder].insert(lookup.key);
    if (is_new) {
        shared.name = std::move(lookup.name);
        shared.retry = lookup.retry;
        plan(*entry, now);
    }
    return shared.cached;
}

void Lookups::keep_only(const Holder& holder, const std::set<std::string>& keys, Effects& effects) {
    if (keys.empty()) refused_.erase(holder);
    const auto held = by_holder_.find(holder);
    if (held == by_holder_.end()) return;
    std::erase_if(held->second, [&](const std::string& key) {
        if (keys.contains(key)) return false;
        release(holder, key, effects);
        return true;
    });
    if (held->second.empty()) by_holder_.erase(held);
}

void Lookups::release(const Holder& holder, const std::string& key, Effects& effects) {
    const auto entry = by_key_.find(key);
    Shared& shared = entry->second;
    shared.sources.erase(holder);
    // A fetch that uses this holder's credentials must end with the holder's task.
    if (shared.flight && shared.flight->fetcher == holder) {
        effects.emplace_back(CancelFetch{shared.flight->id});
        in_flight_.erase(shared.flight->id);
        shared.flight.reset();
        plan(*entry, shared.begun + limits_.pause);
    }
    if (!shared.sources.empty()) return;
    if (shared.due) timers_.erase({*shared.due, key});
    cached_bytes_ -= shared.cached_bytes;
    by_key_.erase(entry);
}

Result<Fetched> Lookups::admit(Shared& shared, Fetched fetched) {
    const std::size_t bytes = fetched.value ? memory_of(*fetched.value) : 0;
    const std::size_t total = cached_bytes_ - shared.cached_bytes + bytes;
    if (total > limits_.cached_bytes_max) {
        return fail(Errc::overloaded, "the data that the templates of this node read exceeds " +
                                          std::to_string(limits_.cached_bytes_max >> 20) +
                                          " MiB; spread their tasks over more nodes");
    }
    cached_bytes_ = total;
    shared.cached_bytes = bytes;
    return fetched;
}

bool Lookups::record_success(Instant now, Entry& entry, Fetched fetched) {
    Shared& shared = entry.second;
    const LookupState before = shared.cached;
    const bool is_same =
        fetched.value ? before.value && *before.value == *fetched.value : before.value == nullptr;
    shared.cached = {is_same ? before.value : nullptr, true};
    if (fetched.value && !is_same)
        shared.cached.value = std::make_shared<schema::JsonValue>(std::move(*fetched.value));
    shared.failures = 0;
    shared.is_timed = fetched.again_after.has_value();
    const std::uint64_t previous_index = std::exchange(shared.after, fetched.index);
    if (!fetched.again_after) {
        // A query with index 0 would never block, so the index is at least 1. If the index went
        // backwards, as after a snapshot restore, the next fetch starts again from 0.
        shared.after = std::max<std::uint64_t>(shared.after, 1);
        const bool is_idle = is_same && shared.after == previous_index;
        if (shared.after < previous_index) shared.after = 0;
        plan(entry, shared.begun + (is_idle ? limits_.idle_pause : limits_.pause));
    } else if (*fetched.again_after < longest_lookup_pause) {
        plan(entry, now + std::max(*fetched.again_after, limits_.pause));
    }
    return !is_same || !before.is_answered || before.failure;
}

bool Lookups::record_failure(Instant now, Entry& entry, Error error, Effects& effects) {
    Shared& shared = entry.second;
    LookupState& cached = shared.cached;
    if (shared.failures < UINT32_MAX) ++shared.failures;
    const bool retries_exhausted =
        shared.retry.attempts != 0 && shared.failures > shared.retry.attempts;
    const bool is_new = cached.failure != error || cached.retries_exhausted != retries_exhausted;
    if (is_new) {
        effects.emplace_back(
            Report{Severity::warning, shared.name + ": " + error.message + "; retrying"});
    }
    // The cached value is dropped, so that a task that starts later cannot read data whose
    // permission was revoked.
    if (error.code == Errc::permission_denied) {
        cached.value = nullptr;
        cached_bytes_ -= std::exchange(shared.cached_bytes, 0);
    }
    cached = {cached.value, true, std::move(error), retries_exhausted};
    // The retry is non-blocking, so that a recovery is noticed immediately.
    if (!shared.is_timed) shared.after = 0;
    plan(entry, now + std::max(backoff_after(shared.failures, shared.retry), limits_.pause));
    return is_new && !cached.value;
}

void Lookups::fetched(Instant now, FetchId id, Result<Fetched> outcome, Effects& effects) {
    const auto key = in_flight_.extract(id);
    if (key.empty()) return;
    Entry& entry = *by_key_.find(key.mapped());
    entry.second.flight.reset();
    if (outcome) outcome = admit(entry.second, std::move(*outcome));
    const bool must_notify = outcome ? record_success(now, entry, std::move(*outcome))
                                     : record_failure(now, entry, outcome.error(), effects);
    if (!must_notify) return;
    for (const auto& [holder, source] : entry.second.sources) changed_.insert(holder);
}

// Uses the source of the newest task, which is likely to run longest. After each failure, the next
// holder's credentials are tried.
void Lookups::begin_fetch(Instant now, Entry& entry, Effects& effects) {
    Shared& shared = entry.second;
    const auto turns = static_cast<std::ptrdiff_t>(shared.failures % shared.sources.size());
    const auto& [holder, source] = *std::next(shared.sources.rbegin(), turns);
    shared.due.reset();
    shared.begun = now;
    shared.flight = Flight{++last_fetch_, holder};
    in_flight_.emplace(last_fetch_, entry.first);
    effects.emplace_back(Fetch{last_fetch_, entry.first, shared.after, source});
}

std::set<Holder> Lookups::step(Instant now, Effects& effects) {
    while (!timers_.empty() && timers_.begin()->first <= now)
        begin_fetch(now, *by_key_.find(timers_.extract(timers_.begin()).value().second), effects);
    if (!refused_.empty() && refused_until_ <= now) {
        refused_until_ = now + limits_.refusal_pause;
        if (by_key_.size() < limits_.lookups_max) changed_.merge(std::exchange(refused_, {}));
    }
    return std::exchange(changed_, {});
}

std::optional<Instant> Lookups::next_deadline() const {
    return client::earlier(timers_.empty() ? std::nullopt : std::optional{timers_.begin()->first},
                           refused_.empty() ? std::nullopt : std::optional{refused_until_});
}

}  // namespace drover::templates
