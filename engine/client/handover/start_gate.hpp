// Holds a new allocation back while an earlier holder of its name or its resources may still run.
// The servers name the holders on other nodes with each list of allocations, and HeldResources
// knows those on this node. Nothing of this is stored, so a restarted agent waits for a list.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "engine/client/handover/held_resources.hpp"
#include "engine/schema/request.pb.h"

namespace drover::client {

class StartGate {
public:
    using Runners = std::map<Uuid, AllocationRunner>;

    // `runners` must have the list's new allocations already.
    void take_list(const schema::AllocationList& list, const Runners& runners);
    // The servers answer the query as soon as one of these waits ends.
    void add_waits(schema::NodeWork& query) const;
    [[nodiscard]] bool awaits_other_node(const Uuid& id) const {
        return !has_list_ || remote_waits_.contains(id);
    }

    // Returns whether the allocation may start. Each new reason to wait becomes a task event.
    // `other_writer` is an allocation on this node that still uses one of its exclusive volumes.
    [[nodiscard]] bool admits(AllocationRunner& runner, std::optional<Uuid> other_writer,
                              Turn& turn);
    // Adds the waiting allocations if something has changed for them.
    void wake(std::set<Uuid>& allocations);

    [[nodiscard]] HeldResources& held() { return held_; }
    [[nodiscard]] const HeldResources& held() const { return held_; }

private:
    [[nodiscard]] std::optional<StartObstacle> obstacle(const Assignment& assignment,
                                                        std::optional<Uuid> other_writer,
                                                        const Turn& turn) const;

    HeldResources held_;
    std::map<Uuid, schema::StartWait> remote_waits_;
    std::map<Uuid, std::optional<StartObstacle>> waiting_;  // as the last event says
    bool has_list_{}, has_new_list_{};
    bool allow_overlap_{};  // the cluster's default
};

}  // namespace drover::client
