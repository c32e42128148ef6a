// The check "variables": every server can open every variable at all times, with a key that is not
// retired, and re-encryption never changes a variable's content.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "engine/state/view.hpp"

namespace drover::sim {

class ServerProcess;
class World;

class VariableKeyChecker {
public:
    void server_stepped(World& world, const ServerProcess& server);

private:
    struct Key {
        std::string state, material;
        std::uint64_t retired_at{};  // the index from which on it may seal nothing; 0: never
    };
    void follow_keys(World& world, const state::StateView& view);
    [[nodiscard]] std::string fault_of(const ServerProcess& server,
                                       const schema::Variable& variable);

    std::uint64_t keys_index_{};       // of the newest state that was seen
    std::map<std::string, Key> keys_;  // as of that index
    std::map<std::pair<std::string, std::uint64_t>, std::string> contents_;  // by path and index
};

// Names a key that the leader of a healed cluster must still re-key or protect; empty if none.
[[nodiscard]] std::string unfinished_key_work(const World& world, const state::StateView& view);

}  // namespace drover::sim
