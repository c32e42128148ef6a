// Reads of a rebalance. engine/views fills in a plan, because that needs the scheduler's rules.
#include <array>

#include "engine/state/disruptions/moves.hpp"
#include "engine/state/query/read.hpp"

namespace drover::state {
namespace {

void list_moves(const ReadContext& context) {
    schema::Rebalance& shown = *context.response.mutable_rebalance();
    for (const Moves::Pointer& move : moves_in_order(context.view.tables())) {
        if (context.passes(move)) *shown.add_moves() = *move;
    }
}

}  // namespace

std::span<const Read> rebalance_reads() {
    static constexpr std::array table{
        read_tables<Table::moves>(Query::kRebalance, list_moves, rows_of<schema::Move>),
        read_tables<Table::allocations>(Query::kRebalancePlan, [](const ReadContext& context) {
            context.response.mutable_rebalance();
        })};
    return table;
}

}  // namespace drover::state
