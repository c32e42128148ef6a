#include "sim/world/nodes/node_networks.hpp"

#include <algorithm>
#include <string>

#include "engine/schema/allocation.pb.h"

namespace drover::sim {

std::shared_ptr<const schema::AllocNetworkStatus> NodeNetworks::make(const Uuid& allocation) {
    const auto is_taken = [this](std::uint32_t host) {
        return std::ranges::any_of(hosts_, [&](const auto& one) { return one.second == host; });
    };
    if (!hosts_.contains(allocation)) {
        std::uint32_t free = 2;  // host number 1 belongs to the bridge
        while (is_taken(free)) ++free;
        hosts_.emplace(allocation, free);
    }
    const std::uint32_t host = hosts_.at(allocation);
    auto status = std::make_shared<schema::AllocNetworkStatus>();
    status->set_interface_name("eth0");
    status->set_address("172.26." + std::to_string(64 + host / 256) + "." +
                        std::to_string(host % 256));
    return status;
}

std::vector<Uuid> NodeNetworks::allocations() const {
    std::vector<Uuid> all;
    all.reserve(hosts_.size());
    for (const auto& [allocation, host] : hosts_) all.push_back(allocation);
    return all;
}

}  // namespace drover::sim
