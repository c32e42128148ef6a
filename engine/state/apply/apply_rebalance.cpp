// Starts, advances and cancels a rebalance.
#include <array>

#include "engine/schema/objects/statuses.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/disruptions/moves.hpp"

namespace drover::state {
namespace {

void put_move(Context& context, schema::Move move) {
    if (move.create_index() == 0) move.set_create_index(context.index());
    context.put<Moves>(std::move(move));
}

// A surge can still be called off. An allocation that was told to migrate goes on to its target.
void cancel_move(Context& context, schema::Move move) {
    const AllocationPtr row = context.allocation(to_uuid(move.id()));
    if (status_of(move) == schema::MoveStatus::moving && row &&
        !row->body.desired_transition().migrate()) {
        schema::DesiredTransition withdrawn;
        withdrawn.set_move_to("");
        merge_transition(context, row->id, withdrawn);
    }
    move.set_status_description(
        status_of(move) == schema::MoveStatus::moving ? "it had already begun" : "");
    move.set_status("cancelled");
    put_move(context, std::move(move));
}

}  // namespace

Result<void> apply_body(Context& context, const schema::RebalanceChange& body) {
    if (auto checked = check_ids("a move", body.moves()); !checked) return checked;
    if (body.kind() == schema::RebalanceChange::PROGRESS) {
        if (auto marked = apply_body(context, body.allocations()); !marked) return marked;
    } else {
        const std::vector<Moves::Pointer> stored = moves_in_order(context.tables());
        const bool runs =
            std::ranges::any_of(stored, [](const auto& move) { return is_open(*move); });
        const bool starts = body.kind() == schema::RebalanceChange::START;
        if (starts && runs)
            return fail(Errc::conflict,
                        "another rebalance is running; wait for it, or end it with `drover "
                        "operator rebalance -cancel`");
        if (!starts && !runs) return fail(Errc::conflict, "no rebalance is running");
        for (const Moves::Pointer& move : stored) {
            if (starts) context.write.erase<Moves>(Moves::key(*move));
            if (is_open(*move)) cancel_move(context, *move);
        }
    }
    for (const schema::Move& move : body.moves()) put_move(context, move);
    return {};
}

std::span<const Applier> rebalance_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::change_rebalance>(schema::Entry::kChangeRebalance)};
    return table;
}

}  // namespace drover::state
