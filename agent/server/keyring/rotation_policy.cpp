// See key_chores.hpp.
#include "agent/server/keyring/rotation_policy.hpp"

#include <algorithm>
#include <optional>

namespace drover::agent::secrets {
namespace {

constexpr Duration chore_pause_min = std::chrono::seconds{1};
// A new leader takes up a re-keying this soon.
constexpr Duration rekeying_pause = std::chrono::seconds{10};

const schema::RootKey* next_published(std::span<const schema::RootKey> keys) {
    const schema::RootKey* next = nullptr;
    for (const schema::RootKey& key : keys) {
        if (key.state() != "prepublished") continue;
        if (next == nullptr || key.publish_time() < next->publish_time()) next = &key;
    }
    return next;
}

// A prepublished key's time of service begins when it is activated.
WallTime serving_since(const schema::RootKey& key) {
    return WallTime{std::max(key.create_time(), key.publish_time())};
}

std::optional<KeyChore> due_rotation(std::span<const schema::RootKey> keys,
                                     const KeyringBlock& rules, WallTime now) {
    if (const schema::RootKey* const next = next_published(keys)) {
        if (next->publish_time() > now.value()) return std::nullopt;
        return KeyChore{KeyChore::Kind::activate, next->id()};
    }
    for (const schema::RootKey& key : keys) {
        if (key.state() != "active" || now - serving_since(key) < rules.rotation_threshold / 2)
            continue;
        // After a long stop the time is past. The key is then activated at once, and serves fully.
        return KeyChore{KeyChore::Kind::prepublish,
                        {},
                        std::max(now, serving_since(key) + rules.rotation_threshold)};
    }
    return std::nullopt;
}

}  // namespace

WallTime retirement_of(const schema::RootKey& key, std::span<const schema::RootKey> keys) {
    std::optional<WallTime> first;
    for (const schema::RootKey& other : keys) {
        const WallTime since = serving_since(other);
        if (other.state() != "prepublished" && since > serving_since(key))
            first = std::min(first.value_or(since), since);
    }
    return first.value_or(serving_since(key));
}

std::vector<KeyChore> due_key_chores(std::span<const schema::RootKey> keys,
                                     const KeyringBlock& rules, WallTime now) {
    if (const auto rotation = due_rotation(keys, rules, now)) return {*rotation};
    std::vector<KeyChore> chores;
    for (const schema::RootKey& key : keys) {
        if (key.state() == "rekeying") chores.push_back({KeyChore::Kind::rekey, key.id()});
        if (key.state() == "inactive" && now - retirement_of(key, keys) > rules.gc_threshold &&
            now - serving_since(key) - rules.rotation_threshold > rules.gc_threshold)
            chores.push_back({KeyChore::Kind::collect, key.id()});
    }
    return chores;
}

// Until the active key is replaced, a prepublished one is no worse, and there is no key to re-key
// with. A key that is being re-keyed becomes inactive by its own chore.
std::vector<KeyChore> due_protection_chores(std::span<const schema::RootKey> keys,
                                            const std::set<std::string>& unprotected) {
    std::vector<KeyChore> chores;
    for (const schema::RootKey& key : keys) {
        if (!unprotected.contains(key.id())) continue;
        if (key.state() == "active") return {KeyChore{KeyChore::Kind::replace, key.id()}};
        if (key.state() == "inactive") chores.push_back({KeyChore::Kind::wrap, key.id()});
        if (key.state() == "prepublished")
            chores.insert(chores.begin(), KeyChore{KeyChore::Kind::discard, key.id()});
    }
    return chores;
}

Duration pause_of_key_chores(std::span<const schema::RootKey> keys, const KeyringBlock& rules,
                             WallTime now) {
    Duration pause = rules.gc_interval;
    if (const schema::RootKey* const next = next_published(keys))
        pause = std::min(pause, WallTime{next->publish_time()} - now);
    if (std::ranges::any_of(keys, [](const auto& key) { return key.state() == "rekeying"; }))
        pause = std::min(pause, rekeying_pause);
    return std::max(pause, chore_pause_min);
}

}  // namespace drover::agent::secrets
