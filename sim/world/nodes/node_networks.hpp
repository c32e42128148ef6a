// The allocation networks on one simulated machine. They are lost when the machine stops.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "engine/base/uuid.hpp"

namespace drover::schema {
class AllocNetworkStatus;
}

namespace drover::sim {

class NodeNetworks {
public:
    // Creates the allocation's network, or returns the existing one.
    std::shared_ptr<const schema::AllocNetworkStatus> make(const Uuid& allocation);
    // Returns false if the allocation had no network.
    bool end(const Uuid& allocation) { return hosts_.erase(allocation) != 0; }
    void clear() { hosts_.clear(); }
    [[nodiscard]] bool exists(const Uuid& allocation) const { return hosts_.contains(allocation); }
    [[nodiscard]] std::vector<Uuid> allocations() const;

private:
    std::map<Uuid, std::uint32_t> hosts_;  // each allocation's host number in the bridge subnet
};

}  // namespace drover::sim
