// Client garbage collection: removes the files of ended allocations when the node needs the space
// or an operator requests it, even if the servers still list those allocations.
//
// A listed allocation is removed only after the servers have acknowledged its end, because they
// would otherwise have the node run it again. Every request gets exactly one answer.
#pragma once

#include <optional>
#include <vector>

#include "engine/client/core/runner_table.hpp"
#include "engine/client/core/unstored_ends.hpp"
#include "engine/client/handover/data_handovers.hpp"

namespace drover::client {

// The parts that may still need an ended allocation. It is built for one call and never stored.
struct Retention {
    const ReportBatch& reports;
    const UnstoredEnds& unstored_ends;
    const DataHandovers& handovers;
    // The servers were restored, and only their complete list shows which allocations are orphans.
    bool awaits_list{};
};

// Call this in the first step. A killed agent may have erased an allocation's record before its
// directory or network was gone.
void remove_leftovers(const RunnerTable& runners, Turn& turn);
// Removes the oldest ended allocations while there are more than Config::ended_max.
void limit_ended(RunnerTable& runners, const Retention& retention, Turn& turn);
// Notes each allocation's disk use, and removes the oldest ended ones if the disk is too full.
void check_disk_use(const DisksMeasured& input, RunnerTable& runners, const Retention& retention,
                    Turn& turn);

// The operators' requests that wait for the removal of their allocations.
class GarbageRequests {
public:
    void on(const GarbageAsked& input, const RunnerTable& runners, const Retention& retention,
            Turn& turn);
    // After a restore an allocation may run again while a request waits for its earlier files.
    void spare(const Uuid& id);

    // Call the first before the runners are settled, and the second after that.
    void collect(RunnerTable& runners, const Retention& retention, Turn& turn) const;
    void answer(const RunnerTable& runners, Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline() const;

private:
    struct Request {
        AskId ask;
        std::vector<Uuid> allocations;
        Instant deadline;
    };

    std::vector<Request> requests_;  // the oldest first, so the first has the earliest deadline
};

}  // namespace drover::client
