#include "sim/checks/decisions/committed_states.hpp"

#include "engine/schema/entry.pb.h"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/scenario/verb.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::uint64_t states_kept = 256;

// A server may apply an entry in the step that writes it.
std::optional<raft::Entry> applied_entry(const ServerProcess& server,
                                         const std::vector<server::Effect>& effects,
                                         raft::Index index) {
    std::optional<raft::Entry> entry = server.disk().entry(index);
    for (const server::Effect& effect : effects) {
        const auto* const log = std::get_if<server::WriteLog>(&effect);
        if (log == nullptr) continue;
        const auto found = std::ranges::find(log->write.entries, index, &raft::Entry::index);
        if (found != log->write.entries.end()) entry = *found;
    }
    return entry;
}

}  // namespace

CommittedStates::CommittedStates(const Scenario& scenario)
    : is_always_active_{!clients_of(scenario.clients, "tenant").empty() ||
                        (!scenario.large && has_step(scenario, Impact::restore))} {}

void CommittedStates::server_stepped(World& world, const ServerProcess& server,
                                     const std::vector<server::Effect>& effects) {
    if (!is_always_active_ && !is_modelled(world, server.view())) return;
    const std::uint64_t applied = server.view().applied_index();
    if (applied <= newest_index()) return;
    const std::uint64_t oldest = applied - std::min(applied, states_kept);
    for (std::uint64_t index = std::max(newest_index(), oldest) + 1; index <= applied; ++index)
        records_[index].entry = applied_entry(server, effects, raft::Index{index});
    records_[applied].view = server.view();
    records_.erase(records_.begin(), records_.lower_bound(oldest));
}

const state::StateView* CommittedStates::state_at(std::uint64_t index) {
    const auto found = records_.find(index);
    if (found == records_.end()) return nullptr;
    Record& record = found->second;
    if (record.view) return &*record.view;
    // The table of servers changes with the Raft configuration, which is not replayed.
    if (!record.entry || record.entry->kind != raft::EntryKind::normal) return nullptr;
    const state::StateView* const before = state_at(index - 1);
    if (before == nullptr) return nullptr;
    state::State replayed = state::State::fork(*before);
    if (record.entry->payload().empty()) {
        replayed.apply_empty(index);
    } else if (replayed.apply(index, entry_at(index)).outcome == state::Applied::unknown) {
        return nullptr;
    }
    return &record.view.emplace(replayed.view());
}

schema::Entry CommittedStates::entry_at(std::uint64_t index) const {
    schema::Entry command;
    const auto found = records_.find(index);
    if (found == records_.end()) return command;
    const std::optional<raft::Entry>& entry = found->second.entry;
    if (entry && entry->kind == raft::EntryKind::normal)
        command.ParseFromString(std::string{entry->payload()});
    return command;
}

}  // namespace drover::sim
