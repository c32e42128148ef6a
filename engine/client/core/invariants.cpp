// The invariants that span several parts of a node agent. See base/invariant.hpp.
#include <algorithm>

#include "engine/client/core/core.hpp"

namespace drover::client {

BrokenInvariant Client::broken_invariant() const { return core_->broken_invariant(); }

BrokenInvariant Client::Core::broken_invariant() const {
    if (!begun_) return std::nullopt;  // the first step completes the restore
    if (auto broken = runners_.broken_invariant()) return broken;
    if (auto broken = disconnects_.broken_invariant(runners_)) return broken;
    std::size_t starting_bytes = 0;
    for (const auto& [id, runner] : runners_.all()) {
        if (runner.may_run_tasks() && !gate_.held().holds(id))
            return "allocation " + id.text() + " may run, but holds no resources";
        for (const auto& task : runner.tasks()) starting_bytes += task.second.starting_bytes();
    }
    if (starting_bytes != starting_bytes_) return "the starting tasks' bytes are counted wrongly";
    const auto has_runner = [this](const Uuid& id) { return runners_.contains(id); };
    if (!std::ranges::all_of(gate_.held().ending(), has_runner))
        return "a removed allocation still holds resources";
    return first_broken(gate_.held(), handovers_, volumes_, csi_.mounts());
}

}  // namespace drover::client
