#include "engine/client/core/unstored_ends.hpp"

#include "engine/schema/status_values.hpp"

namespace drover::client {

bool UnstoredEnds::offer_report(AllocationRunner& runner, ReportBatch& reports, const Turn& turn) {
    const Uuid& id = runner.assignment().id();
    if (!runner.take_news() && !contains(id)) return true;
    const schema::StoredEnum<schema::ClientStatus> status{runner.client_status()};
    if (is_terminal(status) && !turn.journal.failure()) {
        const StateWriteId write =
            writes_.try_emplace(id, turn.journal.latest_write()).first->second;
        if (!turn.journal.is_durable(write)) {
            // Its services leave the catalog without waiting for the disk.
            if (runner.services() != nullptr) reports.offer_services(id, runner.report(), turn.now);
            return false;
        }
    }
    forget(id);
    reports.offer(id, runner.report(), turn.now);
    return true;
}

}  // namespace drover::client
