// Takes a running cluster through the move from Nomad: its held state is imported, each agent finds
// the records that a takeover writes, and an operator releases the cluster.
#pragma once

#include <set>

#include "sim/world/observer.hpp"

namespace drover::sim {

class ClusterImport final : public Part {
public:
    // Returns false if an import is under way, or the cluster is below this build's feature level.
    bool begin(World& world, Duration held_for);

    [[nodiscard]] bool settled() const { return !is_under_way_; }
    [[nodiscard]] bool is_adopted(const client::TaskKey& key) const {
        return adopted_.contains(key);
    }
    // Whether the task had ended well when it was adopted. The key's attempt does not matter.
    [[nodiscard]] bool had_finished(const client::TaskKey& key) const {
        return finished_.contains({key.allocation, key.task, 0});
    }

private:
    void take_over_nodes(World& world, Duration held_for);
    void rewrite_records(World& world, NodeProcess& node);

    bool is_under_way_{};
    std::set<client::TaskKey> adopted_, finished_;
};

}  // namespace drover::sim
