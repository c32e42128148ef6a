#include "sim/checks/decisions/committed_states.hpp"

#include "engine/schema/entry.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::uint64_t states_kept = 256, states_kept_max = 8192;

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

void CommittedStates::server_stepped(World& world, const ServerProcess& server,
                                     const std::vector<server::Effect>& effects) {
    if (!world.scenario.checks.model) return;
    const std::uint64_t applied = server.view().applied_index();
    if (applied <= newest_index()) return;
    const std::uint64_t oldest =
        std::clamp(needed_from_, applied - std::min(applied, states_kept_max),
                   applied - std::min(applied, states_kept));
    for (std::uint64_t index = std::max(newest_index(), oldest) + 1; index <= applied; ++index)
        records_[index].entry = applied_entry(server, effects, raft::Index{index});
    records_[applied].view = server.view();
    records_.erase(records_.begin(), records_.lower_bound(oldest));
}

const state::StateView* CommittedStates::state_at(std::uint64_t index) {
    const auto wanted = records_.find(index);
    if (wanted == records_.end()) return nullptr;
    auto at = wanted;
    for (; !at->second.view; --at) {
        // The table of servers changes with the Raft configuration, which is not replayed.
        const std::optional<raft::Entry>& entry = at->second.entry;
        if (!entry || entry->kind != raft::EntryKind::normal || !records_.contains(at->first - 1))
            return nullptr;
    }
    while (at != wanted) {
        state::State replayed = state::State::fork(*at->second.view);
        auto& [next, record] = *++at;
        replayed_bytes_ += record.entry->payload().size();
        if (record.entry->payload().empty()) {
            replayed.apply_empty(next);
        } else if (replayed.apply(next, entry_at(next)).outcome == state::Applied::unknown) {
            return nullptr;
        }
        record.view.emplace(replayed.view());
    }
    return &*wanted->second.view;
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
