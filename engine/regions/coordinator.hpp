// Runs on the leader. It polls the other regions about the active multiregion deployments, and
// changes only this region's. No region holds state that the others depend on.
#pragma once

#include <map>
#include <set>

#include "engine/regions/forwarder.hpp"
#include "engine/regions/rollout_rules.hpp"

namespace drover::regions {

class Coordinator {
public:
    Coordinator(const Context& context, Forwarder& forwarder)
        : context_{context}, forwarder_{forwarder} {}

    void step();

private:
    struct Watch {
        Uuid deployment;
        ProgressByRegion progress{};
    };

    void poll(const std::string& region, const schema::RegionRollouts& rollouts);
    void advance(const Watch& watch);

    const Context& context_;
    Forwarder& forwarder_;
    Instant next_round_{};
    std::map<std::string, Watch> watches_;  // by rollout ID
    std::set<std::string> polling_;         // regions with a query in flight
    std::set<Uuid> writing_;                // deployments with a write in flight
};

}  // namespace drover::regions
