// Reconciliation: what is wanted against what is there, as named buckets. It knows allocations and
// deployments, and nothing of nodes beyond their state: where things go is decided afterwards.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/scheduler/reconcile/classify.hpp"
#include "engine/scheduler/reconcile/deployment.hpp"
#include "engine/scheduler/reconcile/replacement_versions.hpp"
#include "engine/schema/evaluation.pb.h"
#include "engine/state/disruptions/disruption_budget.hpp"
#include "engine/state/disruptions/replacements.hpp"

namespace drover::scheduler {

enum class Update : std::uint8_t {
    none,         // already of this version, or ended
    in_place,     // it can be told
    destructive,  // a new one has to take its place
};

struct ReconcileInputs {
    state::JobPtr job;  // null: purged, which counts as stopped
    state::JobKey key;
    bool batch = false;
    std::vector<state::AllocationPtr> allocations;  // of every version and incarnation, by ID
    TaintedNodes tainted;
    state::DeploymentPtr deployment;  // the latest one; null for batch
    std::map<Uuid, Update> updates;   // of allocations of other versions; absent: none
    // Groups of which something lost may still run: an evaluation comes once its client has stopped
    // it for certain.
    std::set<std::string, std::less<>> awaited;
    Looks looks;  // evaluations of the job that are to come at their time
    Uuid evaluation_id;
    std::int32_t priority{};
    WallTime now;
    state::DisruptionBudget budget;  // for updates
    ReplacementVersions versions;
    std::set<Uuid> moving;  // those that leave by a surge, and the surges on draining nodes
    // Reorders the allocations of a group that is scaled down. May be empty.
    std::function<void(const std::string& group, std::span<state::AllocationPtr>)> survivors_first;
};

inline constexpr const char* not_needed = "alloc not needed due to job update";
inline constexpr const char* stopped_for_migration = "alloc is being migrated";
using state::stopped_for_update;

struct Stop {
    state::AllocationPtr allocation;
    std::string description;
    std::string client_status;  // empty: as its client reported
    std::string follow_up;      // raw id of an evaluation; empty: none
};

struct Placement {
    std::string group;
    std::string name;
    state::AllocationPtr previous;  // null: nothing is replaced
    bool canary = false;
    bool reschedule = false;   // the previous one failed: its tracker goes on
    bool destructive = false;  // the previous one is stopped where this one finds a place
    state::JobPtr kept_version;  // null: it gets the current version
    state::JobPtr earlier_version;  // it gets this one if the quota refuses the current one
    state::AllocationPtr surge_for;  // it runs on beside this one
    bool is_move = false;  // that surge serves a drain or a rebalance, and not an update
};

// An allocation that stays, of which the servers note something.
struct Note {
    state::AllocationPtr allocation;
    std::string client_status;  // appended to its record of states; empty: nothing
    std::string description;    // of the client status
    std::string follow_up;
};

struct Reconciliation {
    std::vector<Stop> stops;
    std::vector<Placement> destructive;
    std::vector<Placement> place;
    std::vector<state::AllocationPtr> in_place;
    std::vector<Uuid> takeovers;
    std::map<Uuid, Note> notes;
    std::optional<schema::Deployment> current;  // what placements belong to; new if `create` is set
    bool create = false;
    bool follows_lack_of_room = false;  // the latest deployment has failed for lack of room
    bool resumes = false;    // it has, and the version is not stable yet
    bool withholds = false;  // a halted deployment leaves an instance unplaced
    std::vector<schema::DeploymentStatusUpdate> deployment_updates;
    std::map<std::string, schema::DesiredUpdates> desired;
    std::vector<schema::Evaluation> follow_ups;
};

[[nodiscard]] Reconciliation reconcile(const ReconcileInputs& inputs, Prng& prng);
// Ends the surges that are healthy, lost or no longer needed. If there are any, the plan does only
// that and asks for another evaluation. So reconcile() never sees a name change hands.
[[nodiscard]] std::optional<Reconciliation> end_surges(const ReconcileInputs& inputs, Prng& prng);

}  // namespace drover::scheduler
