// Passes each plan of today's scheduler to the model, with the state from which it was made.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "engine/schema/entry.pb.h"
#include "sim/checks/decisions/committed_plans.hpp"
#include "sim/checks/decisions/unblocking.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class PlanChecker final : public Observer {
public:
    void server_stepped(World& world, const ServerProcess& server,
                        const std::vector<server::Effect>& effects) override;
    void step_begins(World& world, const ServerProcess& server,
                     std::span<const server::Input> inputs) override;

    // Returns how many allocations were planned together with this one of an `all_at_once` job, or
    // 0 if that is not known.
    [[nodiscard]] std::size_t planned_with(const std::string& allocation) const;
    [[nodiscard]] bool is_planning(const ServerProcess& server) const;
    // The broker then waits before it hands the job's evaluation out again.
    [[nodiscard]] bool has_failed_plan(const state::JobKey& job) const {
        return failed_jobs_.contains(job);
    }
    [[nodiscard]] CommittedPlans& committed() { return committed_; }

private:
    using Process = std::pair<std::uint32_t, std::uint64_t>;  // the server and its incarnation

    // Returns its work, in the sampler's units.
    std::size_t review(World& world, const server::ComputePlan& order,
                       const schema::SchedulerOutput& output, bool is_touched);
    [[nodiscard]] bool may_go_ahead(World& world, const ServerProcess& server,
                                    const server::ComputePlan& order);
    void check_turn(World& world, const ServerProcess& server, const server::ComputePlan& order);

    std::map<std::pair<std::uint32_t, server::WorkId>, server::ComputePlan> orders_;  // by server
    std::map<std::string, std::size_t> plan_sizes_;
    std::uint64_t applied_before_step_{};
    std::set<std::string> begun_;                  // the IDs of evaluations
    std::map<std::uint64_t, Instant> applied_at_;  // when a single server reached each index
    std::map<raft::Term, std::vector<Instant>> gone_ahead_;  // of jobs with higher priority
    std::map<Process, std::set<server::WorkId>> open_work_;
    std::set<state::JobKey> failed_jobs_;  // by their latest plan
    UnblockingChecker unblocking_;
    CommittedPlans committed_;
};

// Returns the plan's new and changed allocations, with its batches expanded.
[[nodiscard]] std::vector<schema::Allocation> placements_in(const schema::Plan& plan);

}  // namespace drover::sim
