// The identity tokens of a simulated node and its tasks. The servers sign them, and they are kept
// on the node's disk.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "engine/client/boundary.hpp"
#include "sim/world/network/requests.hpp"

namespace drover::sim {

class World;

class NodeIdentities {
public:
    explicit NodeIdentities(std::uint32_t node) : node_{node} {}

    void fetch(World& world, const client::FetchIdentity& effect);
    void remove_files(const Uuid& allocation);

    // Whether the task may start with its stored token of this name.
    [[nodiscard]] bool is_valid(const World& world, const client::TaskKey& key,
                                const std::string& name) const;
    // Names an expired token that is still in use; empty if there is none.
    [[nodiscard]] std::string overdue_work(const World& world) const;

private:
    struct Token {
        WallTime received;
        std::optional<Duration> lifetime;
        WallTime signed_at;  // by the true time; `received` is by the node's clock
        [[nodiscard]] bool is_expired(WallTime wall) const {
            return lifetime && signed_at + *lifetime <= wall;
        }
    };
    using TokenKey = std::tuple<Uuid, std::string, std::string>;  // allocation, task, name

    void store(World& world, const client::FetchIdentity& effect, const Answer& answer);

    std::uint32_t node_;
    std::map<TokenKey, Token> tokens_;
};

}  // namespace drover::sim
