#include "sim/checks/server_invariants.hpp"

#include <algorithm>

#include "engine/state/rules/invariants.hpp"
#include "sim/world/invariants.hpp"

namespace drover::sim {
namespace {

// A small cluster can afford a check after every step that does more than exchange heartbeats.
constexpr std::size_t credit_of_busy_step = 64;
constexpr std::size_t fixed_check_cost = 32;

bool try_spend(std::size_t& credit, std::size_t rows) {
    if (credit < fixed_check_cost + rows) return false;
    credit = 0;
    return true;
}

std::size_t rows_in(const state::Tables& tables) {
    std::size_t rows = 0;
    state::for_each_kind([&]<class Kind>(Kind) { rows += tables.of<Kind>().size(); });
    return rows;
}

bool only_sends(const std::vector<server::Effect>& effects) {
    return std::ranges::all_of(effects, [](const server::Effect& effect) {
        return std::holds_alternative<server::SendMessage>(effect);
    });
}

void judge_tables(World& world, const ServerProcess& server) {
    judge_invariants(world, server.number(), state::broken_invariant(server.view().tables()));
}

}  // namespace

void ServerInvariants::server_stepped(World& world, const ServerProcess& server,
                                      const std::vector<server::Effect>& effects) {
    if (server.engine() == nullptr || !world.scenario.checks.raft) return;
    const state::Tables& tables = server.view().tables();
    Credit& credit = credits_[server.number()];
    const bool has_applied =
        std::exchange(credit.applied_index, tables.applied_index) != tables.applied_index;
    const bool is_busy = has_applied || !only_sends(effects);
    credit.engine += is_busy && !world.scenario.large ? credit_of_busy_step : 1;
    if (try_spend(credit.engine, world.nodes.size() + tables.derived.waiting_by_job.size()))
        judge_invariants(world, server.number(), server.engine()->broken_invariant());
    if (!has_applied) return;
    credit.tables += server.leads() ? 8U : 1U;  // followers hold the same rows
    if (try_spend(credit.tables, rows_in(tables))) judge_tables(world, server);
}

void ServerInvariants::finish(World& world) {
    const ServerProcess* const server = world.most_advanced();
    if (server != nullptr && server->engine() != nullptr) judge_tables(world, *server);
}

}  // namespace drover::sim
