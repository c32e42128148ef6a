// What the appliers of the single entry types share. Internal to engine/state.
//
// An applier first checks, then writes: a refused entry has changed nothing. Rows that one entry
// touches many times (summaries, deployments) and job statuses are worked out once, at its end.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/uuid.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/state/borrowed_view.hpp"
#include "engine/state/state.hpp"
#include "engine/state/writer.hpp"

namespace drover::state {

class Context {
public:
    Context(TableWriter& write, const schema::Entry& entry, const StateConfig& config)
        : write{write},
          wall_ns{entry.wall_ns()},
          tracked_job_versions{entry.tracked_job_versions() != 0 ? entry.tracked_job_versions()
                                                                 : usual_tracked_job_versions},
          config{config} {}

    TableWriter& write;
    const std::int64_t wall_ns;
    const std::uint32_t tracked_job_versions;
    const StateConfig& config;

    [[nodiscard]] const Tables& tables() const { return write.tables(); }
    [[nodiscard]] std::uint64_t index() const { return write.index(); }
    [[nodiscard]] StateView view() const { return borrowed_view(tables()); }
    [[nodiscard]] JobPtr job(const JobKey& key) const { return find<Jobs>(key); }
    [[nodiscard]] NodePtr node(const Uuid& id) const { return find<Nodes>(id); }
    [[nodiscard]] AllocationPtr allocation(const Uuid& id) const {
        const AllocationPtr* const row = tables().of<Allocations>().find(id);
        return row != nullptr ? *row : nullptr;
    }
    template <Plain Kind>
    [[nodiscard]] typename Kind::Pointer find(const typename Kind::Key& key) const {
        const auto* const stored = tables().of<Kind>().find(key);
        return stored != nullptr ? stored->row : nullptr;
    }

    // Stores the row with this entry's index as its modify index.
    template <Plain Kind>
    void put(typename Kind::Row row) {
        row.set_modify_index(index());
        write.put<Kind>(std::make_shared<typename Kind::Row>(std::move(row)));
    }
    // Also sets the create index, which a row that replaces another one takes over.
    template <Plain Kind>
    void upsert(typename Kind::Row row) {
        const auto stored = find<Kind>(Kind::key(row));
        row.set_create_index(stored ? stored->create_index() : index());
        put<Kind>(std::move(row));
    }

    // The row as this entry has made it so far; null where there is none. A change is stored when
    // the entry ends.
    schema::Deployment* edit_deployment(const Uuid& id);
    [[nodiscard]] const schema::Deployment* deployment(const Uuid& id) const;
    void new_deployment(schema::Deployment row);
    schema::JobSummary* edit_summary(const JobKey& key);

    // The status of a job that is about to be stored for the first time.
    void begin_status(schema::Job& job);
    // The job's status is computed anew when the entry ends.
    void touch_job(const JobKey& key) { touched_.insert(key); }
    void reaped_evaluation_of(const JobKey& key) {
        touched_.insert(key);
        reaped_.insert(key);
    }

    // Turns of its rolling restarts are given out when the entry ends.
    void touch_turns(const JobKey& key) { turns_.insert(key); }

    // The volume's claims are settled when the entry ends.
    void touch_csi(const CsiAttachments::Key& key) { csi_[key.first].insert(key.second); }
    [[nodiscard]] bool has_touched_csi(const CsiAttachments::Key& key) const {
        const auto nodes = csi_.find(key.first);
        return nodes != csi_.end() && nodes->second.contains(key.second);
    }
    // The claim is stored when the entry ends, with all others of its attachment.
    void add_csi_claim(const CsiAttachments::Key& key, schema::CsiClaim claim) {
        new_claims_[key].push_back(std::move(claim));
    }

    // The summary of its parent counts it no longer.
    void leave_parent(const schema::Job& child);

    void finish();

private:
    void update_job_status(const JobKey& key);
    void move_in_parent(const schema::Job& job, const std::string& before);

    std::map<Uuid, schema::Deployment> deployments_;
    std::map<JobKey, schema::JobSummary> summaries_;
    std::set<JobKey> touched_;
    std::set<JobKey> turns_;
    std::map<JobKey, std::set<Uuid>> csi_;
    std::map<CsiAttachments::Key, std::vector<schema::CsiClaim>> new_claims_;
    std::set<JobKey> reaped_;  // an evaluation of these was removed
};

// ---- parts that several entry types use

// Stores the job as a new version of itself (or as the first).
void upsert_job(Context& context, schema::Job job);
// The same request again, apart from what servers note about a job.
[[nodiscard]] bool same_specification(const schema::Job& a, const schema::Job& b);
// With its versions, its deployments, its summary, its launch and what was said of its scaling;
// evaluations and allocations stay.
void purge_job(Context& context, const JobKey& key);
void set_job_stability(Context& context, const JobVersionKey& key, bool stable);
// The newest of its group, where the oldest goes if there are too many. The job as it was before
// the event tells from which count it came.
void add_scaling_event(Context& context, const schema::Job& job, const schema::ScalingNote& note);

// An id that is not 16 bytes could be stored, but never found or restored again.
[[nodiscard]] Result<void> check_id(const char* what, const std::string& raw);
template <class Rows>
[[nodiscard]] Result<void> check_ids(const char* what, const Rows& rows) {
    for (const auto& row : rows) {
        if (auto checked = check_id(what, row.id()); !checked) return checked;
    }
    return {};
}

void upsert_evaluation(Context& context, schema::Evaluation evaluation);
template <class Evaluations>
void upsert_evaluations(Context& context, const Evaluations& evaluations) {
    for (const schema::Evaluation& one : evaluations) upsert_evaluation(context, one);
}

// Stores the allocation and moves the counters of its job's summary and of its deployment.
void store_allocation(Context& context, const AllocationPtr& row, const AllocationPtr& before);
// New allocations of one batch, which differ in id, name and node alone.
void store_placed_together(Context& context, std::vector<AllocationPtr> rows);
// Garbage: its job's summary stops counting it as starting, running or unknown.
void reap_allocation(Context& context, const AllocationPtr& row);
// A stored allocation with this change.
void change_allocation(Context& context, const AllocationPtr& before,
                       const AllocationChange& change);
// What the news do not set is left as it is. The allocation must be there.
void merge_transition(Context& context, const Uuid& id, const schema::DesiredTransition& news);

// The catalogue holds these instances of the allocation from now on, unless it may offer none.
void register_services(Context& context, const AllocationRow& row,
                       const schema::ServiceReport& report);
// Removes its instances unless it may still offer them. Asked after every change of an allocation.
void review_services(Context& context, const AllocationRow& row);
void deregister_services(Context& context, const Uuid& allocation);
void deregister_services_of_node(Context& context, const Uuid& node);

void mark_volumes_unavailable(Context& context, const schema::Node& node, const char* reason);
// The node's volumes stay, unless it has gc_volumes_on_node_gc.
void erase_node(Context& context, const Uuid& id);
// Records the claims of a new allocation on its sticky volumes.
void record_claims(Context& context, const schema::Allocation& allocation);
void erase_claims(Context& context, const JobKey& job);

// Whether a change of this allocation can free a turn of a rolling restart, or ask for one.
[[nodiscard]] bool concerns_turns(const Tables& tables, const AllocationRow& row);
void grant_turns(Context& context, const JobKey& key);

[[nodiscard]] Result<void> check_deployment_status(const Context& context,
                                                   const schema::DeploymentStatusUpdate& update);
void apply_deployment_status(Context& context, const schema::DeploymentStatusUpdate& update);
void upsert_deployment(Context& context, schema::Deployment row);
// Moves the counters by what this allocation has become. True where its health has changed, which
// its deployment status is to note.
bool count_in_deployment(Context& context, const AllocationRow& now, const AllocationRow* before);
// So many new ones like this, none of them a canary.
void count_placed_in_deployment(Context& context, const AllocationRow& like, std::size_t count);

// A restore changes nothing on the nodes. This adds to the restored tables what the nodes may still
// hold, as far as the tables `before` the restore know it.
void keep_holders(Context& context, const Tables& before, const Tables& snapshot);
// The pieces of a snapshot that nobody brings to an end.
void forget_restoration(Context& context);

// The servers that registered without this level, for a sentence; empty where all support it.
[[nodiscard]] std::string servers_without(const Tables& tables, std::uint32_t level);

// ---- one per entry type; declared here only if another file uses it

[[nodiscard]] Result<void> apply_body(Context& context, const schema::AllocationTransition& body);
[[nodiscard]] Result<void> apply_body(Context& context, const schema::JobRestart& body);
[[nodiscard]] Result<void> apply_body(Context& context, const schema::PlanResult& body);
[[nodiscard]] Result<void> apply_body(Context& context, const schema::DeploymentChange& body);
[[nodiscard]] Result<void> apply_body(Context& context, const schema::NodeFence& body);
[[nodiscard]] Result<void> apply_body(Context& context,
                                      const schema::SchedulerConfigurationChange& body);
[[nodiscard]] Result<void> apply_body(Context& context, const schema::RestorationPiece& body);
[[nodiscard]] Result<void> apply_body(Context& context, const schema::RootKeyChange& body);

struct Applier {
    schema::Entry::BodyCase type;
    Result<void> (*apply)(Context& context, const schema::Entry& entry);
};

// Passes the entry's field `Body` to the overload of apply_body() for its message.
template <auto Body>
constexpr Applier applier(schema::Entry::BodyCase type) {
    return {type, [](Context& context, const schema::Entry& entry) -> Result<void> {
                return apply_body(context, (entry.*Body)());
            }};
}

#define DROVER_DECLARE(subject) [[nodiscard]] std::span<const Applier> subject##_appliers();
DROVER_SUBJECTS(DROVER_DECLARE)
#undef DROVER_DECLARE

#define DROVER_NAME(subject) subject##_appliers,
inline constexpr std::array appliers_by_subject{DROVER_SUBJECTS(DROVER_NAME)};
#undef DROVER_NAME

}  // namespace drover::state
