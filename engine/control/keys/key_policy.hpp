// Pure functions that decide the leader's next actions on root keys. KeyRotator (key_rotator.hpp)
// executes the actions.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/schema/variable.pb.h"

namespace drover::schema {
class AclAuthMethod;
class NodePool;
}  // namespace drover::schema

namespace drover::control {

struct KeyRules {
    Duration gc_interval{std::chrono::minutes{10}};
    Duration gc_threshold{std::chrono::hours{1}};
    Duration rotation_threshold{std::chrono::hours{720}};
    // Tells from a key's material that the key file does not wrap it. Null if the server has no key
    // file.
    bool (*is_unprotected)(const schema::RootKey&) = nullptr;
};

struct KeyAction {
    enum class Kind : std::uint8_t {
        activate,
        prepublish,  // create a key that becomes active later
        rekey,       // re-encrypt the key's variables, then retire the key
        collect,     // remove the key, unless a variable, a task or a node may still need it
        // These actions apply to keys that the key file does not wrap.
        discard,  // remove a prepublished key before it encrypts anything
        replace,  // rotate the active key
        wrap,     // re-encrypt an inactive key's secrets, then wrap the key with the file
    };
    Kind kind{};
    std::string key_id{};     // raw; empty for a new key
    WallTime publish_time{};  // only for a new key

    friend bool operator==(const KeyAction&, const KeyAction&) = default;
};

// Returns when an inactive key stopped signing. The result is later than the true time if the key's
// successor has been removed.
[[nodiscard]] WallTime retirement_time(const schema::RootKey& key,
                                       std::span<const schema::RootKey> keys);

[[nodiscard]] std::vector<KeyAction> due_key_actions(std::span<const schema::RootKey> keys,
                                                     const KeyRules& rules, WallTime now);
// `unprotected` holds the ids of the keys that the key file should wrap but does not.
[[nodiscard]] std::vector<KeyAction> due_key_file_actions(std::span<const schema::RootKey> keys,
                                                          const std::set<std::string>& unprotected);
// Returns the time until the next action can become due, provided that the keys do not change.
[[nodiscard]] Duration time_until_next_action(std::span<const schema::RootKey> keys,
                                              const KeyRules& rules, WallTime now);

// The value "redacted" does not count as a secret: it tells the leader to keep the stored one.
[[nodiscard]] bool is_plain_secret(const std::string& text);
[[nodiscard]] bool has_plain_secrets(const schema::AclAuthMethod& method);
[[nodiscard]] Duration node_identity_ttl_in(const schema::NodePool& pool);

}  // namespace drover::control
