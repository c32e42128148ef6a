// The node's allocation runners, their jobs, and the indexes that say which runners have work.
//
// A node holds hundreds of allocations, so a step must not visit them all. Whatever changes a
// runner therefore touches it, and the step settles each touched runner and calls reindex().
// Between steps no runner is touched, and every index agrees with the runners.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>

#include "engine/base/invariant.hpp"
#include "engine/client/allocation/allocation_runner.hpp"
#include "engine/client/deadlines.hpp"
#include "engine/client/node/report_batch.hpp"
#include "engine/client/records/job_store.hpp"

namespace drover::client {

class RunnerTable {
public:
    using Runners = std::map<Uuid, AllocationRunner>;

    // ---- runners; each holds one reference to its job for as long as it is in the table

    // Adds a runner from the disk. Nothing is written, and recover() must follow in the first step.
    AllocationRunner& restore(const records::StoredAllocation& stored, Instant now);
    void recover(AllocationRunner& runner, Turn& turn);
    AllocationRunner& add(Assignment assignment, Turn& turn);
    // The stand-in of a quarantined allocation is built like a restored one, so it needs recover().
    AllocationRunner& add_stand_in(const records::StoredAllocation& stand_in, Turn& turn);
    // An invalid update is logged, and the runner keeps the version that it has.
    void update(AllocationRunner& runner, const schema::Allocation& allocation, SharedJobPtr job,
                Turn& turn);
    // The runner must be gone, and reindex() must have seen that.
    void erase(const Uuid& id, Turn& turn);

    [[nodiscard]] const Runners& all() const { return runners_; }
    [[nodiscard]] const JobStore& jobs() const { return jobs_; }
    [[nodiscard]] bool contains(const Uuid& id) const { return runners_.contains(id); }
    // A caller that changes a runner through these must touch it.
    [[nodiscard]] Runners::iterator begin() { return runners_.begin(); }
    [[nodiscard]] Runners::iterator end() { return runners_.end(); }
    [[nodiscard]] AllocationRunner* find(const Uuid& id);
    [[nodiscard]] const AllocationRunner* find(const Uuid& id) const;
    // Finds and touches the runner.
    [[nodiscard]] AllocationRunner* edit(const Uuid& id);

    // ---- what this step must settle

    void touch(const Uuid& id) { touched_.insert(id); }
    void touch_all();
    void touch_with_services();
    void touch_due(Instant now);
    // Runners that wait for a cleanup are among these.
    void touch_awaiting_disk() { touched_.insert(awaiting_disk_.begin(), awaiting_disk_.end()); }
    // Other parts add the allocations that they wake. An ID need not have a runner.
    [[nodiscard]] std::set<Uuid>& touched() { return touched_; }

    // Call this after the runner has been settled.
    void reindex(const AllocationRunner& runner);
    // The next completed write touches the runner. This lasts until the next reindex().
    void await_disk(const Uuid& id) { awaiting_disk_.insert(id); }

    // ---- services; a probe touches its runner only if it changes a status

    void probe_due(Turn& turn);
    void on(const ProbeEnded& input, Turn& turn);
    // Lets the tasks start whose groups' services the servers have acknowledged.
    void end_registration_waits(const ReportBatch& reports);

    [[nodiscard]] std::optional<Instant> deadline() const;
    [[nodiscard]] const std::set<Uuid>& orphaned() const { return orphaned_; }
    [[nodiscard]] std::size_t quarantined_count() const { return quarantined_.size(); }

    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    AllocationRunner& insert(const records::StoredAllocation& stored, Instant now);

    Runners runners_;
    JobStore jobs_;
    std::set<Uuid> touched_;

    Deadlines deadlines_;  // of the runners themselves
    Deadlines probes_;     // of their checks
    std::set<Uuid> awaiting_disk_, awaiting_registration_, orphaned_, quarantined_;
};

}  // namespace drover::client
