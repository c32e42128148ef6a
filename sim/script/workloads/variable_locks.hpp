// Clients that compete for the lock on one variable. A holder renews the lock, releases it, or
// stops responding. No client may acquire the lock within the TTL of another holder's last
// acknowledged request.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/schema/variable.pb.h"
#include "sim/scenario/scenario.hpp"
#include "sim/world/network/requests.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class World;

class LockHolders final : public Part {
public:
    LockHolders(const Scenario& scenario, const Prng& root);

    void start(World& world) override;

private:
    using Operation = schema::VariableChange::Operation;
    struct Holder {
        Duration interval{};
        Prng prng;
        std::string lock{};  // the lock's id, or empty if this client does not hold the lock
    };
    // The lease that the most recent holder may rely on.
    struct Lease {
        std::string lock;
        std::uint64_t index{};  // the index at which the lock was acquired
        Instant until;
        bool is_released{};
    };

    void act_later(World& world, std::size_t holder);
    void act(World& world, std::size_t holder);
    void add_key(World& world, std::size_t holder);
    void ask(World& world, std::size_t holder, Operation operation);
    void granted(World& world, std::size_t holder, const schema::Variable& variable, Instant sent);
    void send(World& world, std::size_t holder, schema::Request request, OnAnswer on_answer);

    std::vector<Holder> holders_;
    std::string key_id_;  // empty until a server has acknowledged a root key
    std::optional<Lease> lease_;
};

}  // namespace drover::sim
