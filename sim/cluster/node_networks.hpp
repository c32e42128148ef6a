// The networks that one simulated machine holds for its allocations. They end with the machine.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "engine/base/uuid.hpp"

namespace drover::schema {
class AllocNetworkStatus;
}

namespace drover::sim {

class NodeNetworks {
public:
    // What stands already is kept.
    std::shared_ptr<const schema::AllocNetworkStatus> make(const Uuid& allocation);
    // False where there was none.
    bool end(const Uuid& allocation) { return hosts_.erase(allocation) != 0; }
    void clear() { hosts_.clear(); }
    [[nodiscard]] bool stands(const Uuid& allocation) const { return hosts_.contains(allocation); }

private:
    std::map<Uuid, std::uint32_t> hosts_;  // the number of its address in the bridge's network
};

}  // namespace drover::sim
