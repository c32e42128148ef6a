// Clients that write, read and remove variables, and an operator who rotates the root key. Each
// write is sealed with the key that the chosen server believes to be active.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "engine/base/prng.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class World;

class VariableWriters final : public Part {
public:
    VariableWriters(const Scenario& scenario, const Prng& root);

    void start(World& world) override;
    // Does nothing if the server knows no key yet.
    void rotate_key(World& world, std::uint32_t server, bool full);

private:
    void act_later(World& world, std::size_t writer);
    void act(World& world, std::size_t writer);

    std::vector<ClientLoad> writers_;
    Prng prng_;
    std::uint64_t last_value_{};
};

}  // namespace drover::sim
