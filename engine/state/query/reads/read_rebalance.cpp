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
        Read{Query::kRebalance, list_moves, index_of_all<Table::moves>, any_of<Table::moves>,
             rows_of<schema::Move>},
        Read{Query::kRebalancePlan,
             [](const ReadContext& context) { context.response.mutable_rebalance(); },
             index_of_all<Table::allocations>, any_of<Table::allocations>}};
    return table;
}

}  // namespace drover::state
