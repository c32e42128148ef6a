// Tracks the networks and directories that the host is removing. Nothing is built for an
// allocation, or for its replacement, while one of them is in progress.
#pragma once

#include <cstddef>
#include <set>

#include "engine/client/boundary.hpp"

namespace drover::client {

struct Turn;

class Cleanups {
public:
    void end_network(const Uuid& allocation, Turn& turn);
    void destroy_directory(const Uuid& allocation, Turn& turn);
    void on(const NetworkEnded& input) { networks_.erase(input.allocation); }
    void on(const GroundDestroyed& input) { directories_.erase(input.allocation); }

    [[nodiscard]] bool in_progress(const Uuid& allocation) const {
        return networks_.contains(allocation) || directories_.contains(allocation);
    }
    [[nodiscard]] std::size_t directory_count() const { return directories_.size(); }

private:
    std::set<Uuid> networks_, directories_;
};

}  // namespace drover::client
