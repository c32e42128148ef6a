// The check "invariant" for servers and their tables. The checks are spaced by what they cost, so
// their share of a run does not grow with the size of the cluster.
#pragma once

#include <cstddef>
#include <map>

#include "sim/world/observer.hpp"

namespace drover::sim {

class ServerInvariants final : public Observer {
public:
    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;
    void finish(World& world) override;

private:
    // Steps earn credit, and a check spends one unit for each row that it reads.
    struct Credit {
        std::size_t engine{}, tables{};
        std::uint64_t applied_index{};
    };

    std::map<std::uint32_t, Credit> credits_;  // by server
};

}  // namespace drover::sim
