// What the leader does next about root keys. Pure: key_keeper.hpp carries it out.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "agent/config/security.hpp"
#include "engine/schema/variable.pb.h"

namespace drover::agent::secrets {

struct KeyChore {
    enum class Kind : std::uint8_t {
        activate,
        prepublish,  // a new key
        rekey,       // its variables, and then retire it
        collect,     // unless a variable, a task or a node may still need it
        // For keys that the key file does not wrap:
        discard,  // a prepublished one, before it seals anything
        replace,  // the active one
        wrap,     // an inactive one: re-key what it seals, and wrap it with the file
    };
    Kind kind{};
    std::string key_id{};     // raw; empty for a new key
    WallTime publish_time{};  // of a new key

    friend bool operator==(const KeyChore&, const KeyChore&) = default;
};

// When an inactive key stopped signing, or later where its successor is gone.
[[nodiscard]] WallTime retirement_of(const schema::RootKey& key,
                                     std::span<const schema::RootKey> keys);

[[nodiscard]] std::vector<KeyChore> due_key_chores(std::span<const schema::RootKey> keys,
                                                   const KeyringBlock& rules, WallTime now);
// `unprotected` holds the ids of the keys that the key file should wrap and does not.
[[nodiscard]] std::vector<KeyChore> due_protection_chores(std::span<const schema::RootKey> keys,
                                                          const std::set<std::string>& unprotected);
// How long nothing becomes due while the keys stay as they are.
[[nodiscard]] Duration pause_of_key_chores(std::span<const schema::RootKey> keys,
                                           const KeyringBlock& rules, WallTime now);

}  // namespace drover::agent::secrets
