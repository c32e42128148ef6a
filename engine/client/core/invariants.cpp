// The invariants of a node agent as a whole. See base/invariant.hpp.
#include <algorithm>

#include "engine/client/core/core.hpp"

namespace drover::client {

BrokenInvariant Client::broken_invariant() const { return core_->broken_invariant(); }

BrokenInvariant Client::Core::broken_invariant() const {
    if (!begun_) return std::nullopt;  // the first step completes the restore
    if (!touched_.empty()) return "an allocation has changed, and was not settled";
    std::size_t starting_bytes = 0, timers = 0;
    for (const auto& [id, runner] : runners_) {
        const auto name = [&one = id] { return "allocation " + one.text(); };
        if (auto broken = runner.broken_invariant()) return name() + ": " + *broken;
        if (runner.may_run_tasks() && !gate_.held().holds(id))
            return name() + " may run, but holds no resources";
        if (runner.awaits_disk() && !awaiting_disk_.contains(id))
            return name() + " waits for a write that will not wake it";
        if (probes_.of(id) != runner.probe_deadline())
            return name() + " has a wrong timer for its checks";
        if (runner.is_orphaned() != orphaned_.contains(id) ||
            runner.is_quarantined() != quarantined_.contains(id))
            return name() + " is counted wrongly as orphaned or quarantined";
        if (deadlines_.of(id)) ++timers;
        for (const auto& task : runner.tasks()) starting_bytes += task.second.starting_bytes();
    }
    if (starting_bytes != starting_bytes_) return "the starting tasks' bytes are counted wrongly";
    if (timers != deadlines_.size()) return "a removed allocation still has a timer";
    const auto has_runner = [this](const Uuid& id) { return runners_.contains(id); };
    for (const auto* const ids :
         {&bounded_, &awaiting_disk_, &awaiting_registration_, &orphaned_, &quarantined_}) {
        if (!std::ranges::all_of(*ids, has_runner)) return "a removed allocation is still indexed";
    }
    if (!std::ranges::all_of(gate_.held().ending(), has_runner))
        return "a removed allocation still holds resources";
    return first_broken(gate_.held(), handovers_, volumes_, csi_.mounts());
}

}  // namespace drover::client
