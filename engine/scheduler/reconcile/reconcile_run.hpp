// The inside of reconciliation: one run over a job, and one over each of its groups. Only
// reconcile*.cpp include this.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/scheduler/feasible/names.hpp"
#include "engine/scheduler/reconcile/holders.hpp"
#include "engine/scheduler/reconcile/reconcile.hpp"
#include "engine/schema/job.pb.h"

namespace drover::scheduler {

// What the groups of one run share.
struct JobRun {
    const ReconcileInputs& inputs;
    Prng& prng;
    Reconciliation& result;
    std::optional<schema::Deployment> old_deployment;
    bool paused = false;
    bool failed = false;
    bool awaits_turn = false;  // of a multiregion rollout: the new version changes nothing yet
    // All allocations of the inputs but the surges, in their order.
    std::map<std::string, std::vector<state::AllocationPtr>> rows_by_group{};
    state::DisruptionBudget budget = inputs.budget;
    ReplacementVersions versions = inputs.versions;

    void stop(const AllocationSet& set, const char* description, const char* client_status = "");
    // Stops what was classified, as it is right for a group that is gone.
    void stop_all(const std::string& group, const AllocationSet& set);
    // Evaluations at the times at which these have to be looked at again; few, because times that
    // lie close together share one. Gives the raw id for each allocation.
    std::map<Uuid, std::string> follow_up(std::vector<RescheduleLater> later,
                                          const char* first_trigger, const char* description);
};

// One group. After settle_names() each of its sets has one allocation for each name, and everything
// that follows is about those.
class GroupRun {
public:
    GroupRun(JobRun& job, const schema::TaskGroup& group, AllocationSet all);
    // True where nothing is left to do for the deployment.
    bool run();

private:
    void drop_old_batch();
    void stop_superseded_canaries();
    void settle_names();
    void settle(const Rival& rival);
    void take_in_returned();
    [[nodiscard]] RescheduleInputs reschedule_inputs() const;
    void reschedule_untainted();
    void take_in_disconnecting();
    void take_out_lost_canaries();
    void wait_for_stopping_clients();
    [[nodiscard]] bool awaits_clients() const;
    void note_unknown(const state::AllocationPtr& row);
    void expect_its_end();
    void note_later();
    void stop(const state::AllocationPtr& row, const char* why);
    // Of the count: those that are there, and those that are about to be placed anew.
    [[nodiscard]] AllocationSet holders() const;
    void stop_surplus();
    void decide_updates();
    void require_canaries();
    [[nodiscard]] std::size_t update_limit() const;
    [[nodiscard]] std::size_t free_steps() const;
    void choose_versions(bool is_halted);
    [[nodiscard]] std::vector<Placement> missing_placements();
    [[nodiscard]] std::map<std::uint64_t, state::AllocationPtr> forgotten() const;
    [[nodiscard]] Placement replacement_of(const state::AllocationPtr& allocation) const;
    void place_all(std::vector<Placement> place);
    void place_what_a_halted_deployment_allows(std::vector<Placement> place);
    void replace_updated();
    void replace_duplicates();
    void migrate();
    void surge_updates(std::vector<state::AllocationPtr>& turns);
    void surge_moves();
    void retry_surges();
    void start_surge(const state::AllocationPtr& old, state::JobPtr kept_version);
    void stop_surge(const Uuid& old);
    void create_deployment();
    [[nodiscard]] bool is_complete() const;
    [[nodiscard]] bool canarying() const;
    [[nodiscard]] bool of_this_version(const state::AllocationRow& row) const;

    JobRun& job_;
    const schema::TaskGroup& group_;
    const std::string name_;
    const std::size_t count_;
    schema::DesiredUpdates& desired_;
    NameIndex names_;

    AllocationSet all_;
    AllocationSet trials_;  // all canaries that are not promoted, also those out of reach
    AllocationSet canaries_;
    Classes classes_;
    AllocationSet untainted_;
    AllocationSet waiting_;     // out of reach, with a stand-in
    AllocationSet duplicates_;  // beside the holder of their name
    AllocationSet reschedule_now_;
    std::vector<RescheduleLater> reschedule_later_;
    std::vector<RescheduleLater> lost_later_;
    std::vector<RescheduleLater> unknown_later_;
    AllocationSet destructive_;
    AllocationSet in_place_;
    AllocationSet surges_;  // by the ID of the old allocation; null if this plan starts it
    const std::size_t first_stop_, first_destructive_;  // of this group, in the job's result
    std::vector<Placement> placements_;
    std::size_t limit_ = 0;
    std::size_t placed_ = 0;

    schema::DeploymentState state_;
    bool existing_ = false;  // the current deployment knows the group
    bool replaces_outdated_ = false;  // an allocation of an earlier version has ended or migrates
    bool requires_canaries_ = false;
};

// Ascending by index, then by id: the order in which allocations of a group take turns.
[[nodiscard]] std::vector<state::AllocationPtr> in_name_order(const AllocationSet& set);

}  // namespace drover::scheduler
