#include "sim/checks/placement/final_ends.hpp"

#include <string>
#include <utility>

#include "engine/state/rules/report_order.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

void FinalStatusChecker::check(World& world, const state::StateView& view,
                               const std::vector<Uuid>& changed) {
    using state::ClientStatus;
    if (view.feature_level() < state::report_order_level) return;
    const std::uint64_t restored = view.table_index(state::Table::restoration_pieces);
    if (std::exchange(restore_index_, restored) != restored) {
        ended_.clear();
        sequences_.clear();
    }
    for (const Uuid& id : changed) {
        const auto row = view.allocation(id);
        if (!row) continue;
        const ClientStatus status = row->client_status;
        if (ended_.contains(id)) world.judge("final-end");
        if (const auto end = ended_.find(id); end != ended_.end() && end->second != status) {
            world.fail("final-end",
                       "allocation " + id.text() + " (" + std::string{row->body.name()} + ") was " +
                           (end->second == ClientStatus::failed ? "failed" : "complete") +
                           " and is " + std::string{row->body.client_status()} + " at index " +
                           std::to_string(view.applied_index()));
        }
        const std::uint64_t sequence = row->body.report_sequence();
        if (sequence != 0) world.judge("report-order");
        if (sequence != 0 && std::exchange(sequences_[id], sequence) > sequence) {
            world.fail("report-order",
                       "an older report has overwritten a newer one of allocation " + id.text() +
                           " (" + std::string{row->body.name()} + ")");
        }
        if (status == ClientStatus::complete || status == ClientStatus::failed) {
            ended_.emplace(id, status);
        }
    }
}

}  // namespace drover::sim
