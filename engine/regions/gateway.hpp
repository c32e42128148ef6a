// The region gateway: a state machine beside each server that forwards requests between regions,
// replicates global objects and coordinates multiregion jobs. It reads the server's state, and
// changes it only through requests.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/regions/boundary.hpp"
#include "engine/state/view.hpp"

namespace drover::regions {

// False for a request that the host may pass straight to its server, as nearly all are. Every
// request from another region must go through the gateway.
[[nodiscard]] bool needs_gateway(const schema::Request& request, const std::string& region);

class Gateway {
public:
    Gateway(Config config, Instant now, std::uint64_t seed);
    Gateway(Gateway&&) noexcept;
    Gateway& operator=(Gateway&&) noexcept;
    ~Gateway();

    // The host calls this after each step of the server, for each input and at the deadline.
    void step(Instant now, WallTime wall, const state::StateView& view, bool leads,
              std::span<const Input> inputs, std::vector<Effect>& effects);
    // A cluster that has met no other region has no deadline.
    [[nodiscard]] std::optional<Instant> next_deadline() const;

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    class Parts;
    std::unique_ptr<Parts> parts_;
};

}  // namespace drover::regions
