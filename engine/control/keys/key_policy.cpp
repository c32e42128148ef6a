// Decides which root keys to rotate, re-key or remove. See key_policy.hpp.
#include "engine/control/keys/key_policy.hpp"

#include <algorithm>
#include <optional>

#include "engine/base/duration.hpp"
#include "engine/schema/node_pool.pb.h"
#include "engine/state/query/shown_acl.hpp"

namespace drover::control {
namespace {

constexpr Duration default_node_identity_ttl = std::chrono::hours{24};
constexpr Duration key_action_delay_min = std::chrono::seconds{1};
// A new leader resumes an unfinished re-keying within this time.
constexpr Duration rekeying_pause = std::chrono::seconds{10};

const schema::RootKey* next_published(std::span<const schema::RootKey> keys) {
    const schema::RootKey* next = nullptr;
    for (const schema::RootKey& key : keys) {
        if (key.state() != "prepublished") continue;
        if (next == nullptr || key.publish_time() < next->publish_time()) next = &key;
    }
    return next;
}

// Returns when the key became active. For a prepublished key that is its publish time.
WallTime serving_since(const schema::RootKey& key) {
    return WallTime{std::max(key.create_time(), key.publish_time())};
}

std::optional<KeyAction> due_rotation(std::span<const schema::RootKey> keys, const KeyRules& rules,
                                      WallTime now) {
    if (const schema::RootKey* const next = next_published(keys)) {
        if (next->publish_time() > now.value()) return std::nullopt;
        return KeyAction{KeyAction::Kind::activate, next->id()};
    }
    for (const schema::RootKey& key : keys) {
        if (key.state() != "active" || now - serving_since(key) < rules.rotation_threshold / 2)
            continue;
        // After a long outage the publish time is in the past. The new key is then activated
        // immediately, and gets a full rotation period.
        return KeyAction{KeyAction::Kind::prepublish,
                         {},
                         std::max(now, serving_since(key) + rules.rotation_threshold)};
    }
    return std::nullopt;
}

}  // namespace

WallTime retirement_time(const schema::RootKey& key, std::span<const schema::RootKey> keys) {
    std::optional<WallTime> first;
    for (const schema::RootKey& other : keys) {
        const WallTime since = serving_since(other);
        if (other.state() != "prepublished" && since > serving_since(key))
            first = std::min(first.value_or(since), since);
    }
    return first.value_or(serving_since(key));
}

std::vector<KeyAction> due_key_actions(std::span<const schema::RootKey> keys, const KeyRules& rules,
                                       WallTime now) {
    std::vector<KeyAction> actions;
    if (const auto rotation = due_rotation(keys, rules, now)) actions.push_back(*rotation);
    for (const schema::RootKey& key : keys) {
        if (key.state() == "rekeying") actions.push_back({KeyAction::Kind::rekey, key.id()});
        if (key.state() == "inactive" && now - retirement_time(key, keys) > rules.gc_threshold &&
            now - serving_since(key) - rules.rotation_threshold > rules.gc_threshold)
            actions.push_back({KeyAction::Kind::collect, key.id()});
    }
    return actions;
}

// Replacing an unprotected active key comes first: until then there is no protected key to re-key
// with, and a prepublished key adds no risk. A key in the state "rekeying" is skipped, because its
// own action makes it inactive.
std::vector<KeyAction> due_key_file_actions(std::span<const schema::RootKey> keys,
                                            const std::set<std::string>& unprotected) {
    std::vector<KeyAction> actions;
    for (const schema::RootKey& key : keys) {
        if (!unprotected.contains(key.id())) continue;
        if (key.state() == "active") return {KeyAction{KeyAction::Kind::replace, key.id()}};
        if (key.state() == "inactive") actions.push_back({KeyAction::Kind::wrap, key.id()});
        if (key.state() == "prepublished")
            actions.insert(actions.begin(), KeyAction{KeyAction::Kind::discard, key.id()});
    }
    return actions;
}

Duration time_until_next_action(std::span<const schema::RootKey> keys, const KeyRules& rules,
                                WallTime now) {
    Duration pause = rules.gc_interval;
    if (const schema::RootKey* const next = next_published(keys))
        pause = std::min(pause, WallTime{next->publish_time()} - now);
    if (std::ranges::any_of(keys, [](const auto& key) { return key.state() == "rekeying"; }))
        pause = std::min(pause, rekeying_pause);
    return std::max(pause, key_action_delay_min);
}

bool is_plain_secret(const std::string& text) {
    return !text.empty() && text != state::redacted_text;
}

bool has_plain_secrets(const schema::AclAuthMethod& method) {
    return is_plain_secret(method.config().oidc_client_secret()) ||
           is_plain_secret(method.config().oidc_client_assertion().private_key().pem_key());
}

Duration node_identity_ttl_in(const schema::NodePool& pool) {
    const Duration configured = parse_duration(pool.node_identity_ttl()).value_or(Duration{});
    return configured > Duration{} ? configured : default_node_identity_ttl;
}

}  // namespace drover::control
