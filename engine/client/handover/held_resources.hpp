// What the allocations on this node hold, from the building of their directories until their last
// task and their network have ended. The servers may assign the resources of a stopping allocation
// to a new one, and may have forgotten it altogether. So the node itself makes the new one wait.
//
// An allocation never waits for one that is meant to keep running, so every wait ends.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/client/allocation/allocation_runner.hpp"
#include "engine/schema/objects/overlap.hpp"
#include "engine/schema/objects/resource_amounts.hpp"

namespace drover::client {

// Why an allocation must not start yet.
struct StartObstacle {
    Uuid holder;  // the allocation whose end it waits for, or the first of several
    std::string reason;
    friend bool operator==(const StartObstacle&, const StartObstacle&) = default;
};

class HeldResources {
public:
    // Call this after each change of the runner or of its cleanups.
    void observe(const AllocationRunner& runner, const Cleanups& cleanups);
    // Returns true once after an allocation has released its resources.
    [[nodiscard]] bool take_release() { return std::exchange(has_released_, false); }

    // Returns nothing if the allocation may start. `allow_overlap` is the cluster's default.
    [[nodiscard]] std::optional<StartObstacle> obstacle(const Assignment& assignment,
                                                        const schema::Node& node,
                                                        bool allow_overlap) const;

    [[nodiscard]] bool is_ending(const Uuid& id) const { return ending_.contains(id); }
    [[nodiscard]] std::vector<Uuid> ending() const;

    [[nodiscard]] bool holds(const Uuid& id) const { return held_.contains(id); }
    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    struct Ending {
        std::vector<std::string> units;  // what only one may have: "port 80", "core 3"
        schema::NameUse name_use;
    };

    void release(const Uuid& id);
    [[nodiscard]] std::optional<StartObstacle> holder_of_unit(const Assignment& assignment,
                                                              const schema::NameUse& own) const;
    [[nodiscard]] std::optional<StartObstacle> replaced_holder(const Assignment& assignment,
                                                               const schema::NameUse& own) const;

    std::map<Uuid, schema::ResourceAmounts> held_;
    schema::ResourceAmounts total_;  // of held_
    std::map<Uuid, Ending> ending_;  // of held_
    std::set<std::pair<std::string, Uuid>> ending_by_unit_;
    std::set<Uuid> quarantined_;  // of ending_; their stand-ins do not say what they hold
    bool has_released_{};
};

}  // namespace drover::client
