// Holds back the report of an allocation's end until that end is on disk. The report lets a
// successor start, and after a crash the agent would start the old tasks again beside it. A failed
// disk holds nothing back, because the servers would then never replace the allocation.
#pragma once

#include <map>

#include "engine/client/allocation/allocation_runner.hpp"
#include "engine/client/node/report_batch.hpp"

namespace drover::client {

class UnstoredEnds {
public:
    // Passes the runner's changes on to `reports`. It returns false if the report is held back, and
    // must then be called again after the next write.
    [[nodiscard]] bool offer_report(AllocationRunner& runner, ReportBatch& reports,
                                    const Turn& turn);
    void forget(const Uuid& id) { writes_.erase(id); }
    [[nodiscard]] bool contains(const Uuid& id) const { return writes_.contains(id); }

private:
    std::map<Uuid, StateWriteId> writes_;  // that make the ends durable
};

}  // namespace drover::client
