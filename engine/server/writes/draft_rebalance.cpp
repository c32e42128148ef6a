// Starts and cancels a rebalance. Whether a move is allowed is decided when its turn comes.
#include <array>
#include <set>

#include "engine/scheduler/rebalance/movable.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/state/disruptions/moves.hpp"

namespace drover::server {
namespace {

Result<Draft> draft_start_rebalance(const DraftContext& context) {
    const auto& wanted = context.request.start_rebalance().moves();
    if (wanted.empty() || std::cmp_greater(wanted.size(), state::moves_max))
        return fail(Errc::invalid_argument, "Moves has " + std::to_string(wanted.size()) +
                                                " entries; a rebalance needs 1 to " +
                                                std::to_string(state::moves_max));
    auto entry = entry_for(context);
    schema::RebalanceChange& change = *entry->mutable_change_rebalance();
    change.set_kind(schema::RebalanceChange::START);
    std::set<Uuid> moved;
    for (const schema::Move& one : wanted) {
        const Uuid id = state::to_uuid(one.id());
        const state::AllocationPtr row = context.view.allocation(id);
        const state::NodePtr target = context.view.node(state::to_uuid(one.to_node_id()));
        if (!row || !target)
            return fail(Errc::conflict, "allocation " + id.text() +
                                            " or its target does not exist; make a new plan");
        if (!moved.insert(id).second || row->node_id.raw() == target->id())
            return fail(Errc::invalid_argument,
                        "allocation " + id.text() + " must move once, and to another node");
        schema::Move& move = *change.add_moves() =
            scheduler::new_move(context.view, *row, *target, one.gain());
        move.set_position(static_cast<std::uint32_t>(moved.size()));
        move.set_status("pending");
    }
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_cancel_rebalance(const RequestContext& context) {
    auto entry = entry_for(context);
    entry->mutable_change_rebalance()->set_kind(schema::RebalanceChange::CANCEL);
    return Draft{sealed(std::move(entry))};
}

}  // namespace

std::span<const Write> rebalance_writes() {
    static constexpr std::array table{
        Write{schema::Request::kStartRebalance, AppliedView{}, draft_start_rebalance},
        Write{schema::Request::kCancelRebalance, NoView{}, draft_cancel_rebalance}};
    return table;
}

}  // namespace drover::server
