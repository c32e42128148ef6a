// The disruption budget of a job's groups. Deployments, drains and rolling restarts all ask it
// before they stop an allocation, so together they take no more instances out of service than one
// of them may. An instance is an allocation name, and for a system job a name on one node.
//
// The budget is computed from the rows, so a new leader has nothing to take over. A caller must
// compute it from the state to which its decision will be applied. Restart slots are granted in
// `apply`, so a change of these rules needs a feature level.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <vector>

#include "engine/state/types.hpp"

namespace drover::schema {
class TaskGroup;
}

namespace drover::state {

class StateView;

enum class Disruption : std::uint8_t { update, drain, restart };

// The most instances of the group that may be out of service after a disruption of this kind.
[[nodiscard]] std::int64_t disruption_limit(const schema::TaskGroup& group, Disruption kind);

[[nodiscard]] bool holds_restart_slot(const AllocationRow& row);

class DisruptionBudget {
public:
    // Allows everything.
    DisruptionBudget() = default;
    // Reads all allocations of the job, which must be its current version. The allocations in
    // `stopped` count as ended, because the caller's plan stops them for other reasons.
    DisruptionBudget(const StateView& view, JobPtr job, Disruption kind,
                     const std::set<Uuid>& stopped = {});

    // An instance that is already out of service may always be stopped, which lets a repair pass.
    [[nodiscard]] bool allows(const AllocationRow& row) const;
    // Counts the allocation's instance as out of service, or returns false if that is not allowed.
    [[nodiscard]] bool take(const AllocationPtr& row);
    // The same for a stop that happens whatever the budget allows.
    void force(const AllocationPtr& row);
    // Stopping an allocation with a lower cost takes less from the service, so it should go first.
    [[nodiscard]] int cost(const AllocationRow& row) const;
    // Sorts by cost, and otherwise keeps the order.
    void sort(std::vector<AllocationPtr>& rows) const;
    // Returns one allocation that uses the budget of the group. It is null if none does, or if only
    // instances that were never placed do.
    [[nodiscard]] AllocationPtr user(std::string_view group) const;

private:
    // An unproven instance runs and may be serving, but its node has not reported it healthy.
    enum class Availability : std::uint8_t { down, unproven, serving };
    using InstanceId = std::tuple<std::string_view, Uuid, bool>;  // name, node, is a canary
    struct Instance {
        AllocationPtr row;  // owns the text in the keys
        Availability availability = Availability::serving;
    };
    struct Group {
        std::map<InstanceId, Instance> instances;
        std::int64_t down{}, unproven{}, canaries{};
        AllocationPtr user;
    };

    [[nodiscard]] Availability availability_of(const StateView& view,
                                               const AllocationRow& row) const;
    [[nodiscard]] bool is_extra(const AllocationRow& row) const;
    [[nodiscard]] bool leaves_gap(const AllocationRow& row, bool is_stopped) const;
    [[nodiscard]] InstanceId id_of(const AllocationRow& row) const;
    [[nodiscard]] const Instance* find(const AllocationRow& row) const;
    void add_gap(const AllocationPtr& row);
    void add_missing(const std::map<InstanceId, AllocationPtr>& ended);
    void lower(const AllocationPtr& row, Availability to);

    JobPtr job_;
    Disruption kind_{};
    bool is_system_{};
    bool trusts_past_health_{};  // as release 0.5.0 does when it grants restart slots
    std::map<std::string_view, Group> groups_;
};

}  // namespace drover::state
