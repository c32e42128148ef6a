// A thread that keeps this server's keyring up to date. On the leader it also rotates, re-keys and
// collects root keys, as key_chores.hpp decides.
#pragma once

#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "agent/secrets/key_chores.hpp"
#include "agent/secrets/keyring.hpp"

namespace drover::agent::secrets {

class KeyKeeper {
public:
    // It ends once `inquiries` is stopped, and its destructor waits for that.
    KeyKeeper(Inquiries& inquiries, Keyring& keyring, KeyringBlock rules,
              std::function<bool()> leads);

private:
    void run();
    [[nodiscard]] Result<void> carry_out(const KeyChore& chore, const KeySet& keys);
    [[nodiscard]] Result<void> change(schema::RootKeyChange wanted, const std::string& news);
    [[nodiscard]] Result<void> rekey(const std::string& key_id);
    [[nodiscard]] Result<void> rekey_one(const schema::Variable& listed);
    [[nodiscard]] Result<void> collect(const schema::RootKey& key, WallTime retired);
    [[nodiscard]] Result<std::vector<schema::Variable>> sealed_by(const std::string& key_id);
    [[nodiscard]] Result<bool> has_live_allocation_from(std::uint64_t index);
    // Zero without nodes.
    [[nodiscard]] Result<Duration> longest_node_identity();

    Inquiries& inquiries_;
    Keyring& keyring_;
    const KeyringBlock rules_;
    const std::function<bool()> leads_;
    std::string last_trouble_;
    std::jthread thread_;
};

}  // namespace drover::agent::secrets
