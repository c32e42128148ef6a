// Clients who compete for the lock of one variable. A holder renews it, releases it, or falls
// silent. Nobody may get the lock within the TTL of another holder's last acknowledged request.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/schema/variable.pb.h"
#include "sim/cluster/observer.hpp"
#include "sim/cluster/requests.hpp"
#include "sim/scenario/scenario.hpp"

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
        std::string lock{};  // its id; empty while it holds none
    };
    // What the newest holder may rely on.
    struct Lease {
        std::string lock;
        std::uint64_t index{};  // at which it was acquired
        Instant until;
        bool is_given_up{};
    };

    void act_later(World& world, std::size_t holder);
    void act(World& world, std::size_t holder);
    void add_key(World& world, std::size_t holder);
    void ask(World& world, std::size_t holder, Operation operation);
    void granted(World& world, std::size_t holder, const schema::Variable& variable, Instant sent);
    void send(World& world, std::size_t holder, schema::Request request, OnAnswer on_answer);

    std::vector<Holder> holders_;
    std::string key_id_;  // empty until a root key is acknowledged
    std::optional<Lease> lease_;
};

}  // namespace drover::sim
