// Client garbage collection: removes the files of ended allocations when the node needs the space,
// even if the servers still list those allocations.
#include <algorithm>
#include <utility>

#include "engine/client/core.hpp"
#include "engine/client/task_events.hpp"

namespace drover::client {

std::int64_t AllocationRunner::finished_at() const {
    std::int64_t latest = 0;
    for (const auto& [name, task] : tasks_) latest = std::max(latest, task.state().finished_at());
    return latest;
}

bool AllocationRunner::note_disk_use(std::uint64_t bytes, Turn& turn) {
    constexpr std::uint64_t mib = 1024 * 1024;
    const std::int64_t requested = assignment_.group().ephemeral_disk().size_mb();
    if (disk_use_noted_ || requested <= 0 || bytes / mib <= static_cast<std::uint64_t>(requested)) {
        return false;
    }
    disk_use_noted_ = true;
    for (auto& [name, task] : tasks_)
        task.note(events::disk_exceeded(bytes / mib, requested), turn);
    return true;
}

std::vector<Uuid> Client::Core::ended() const {
    std::set<Uuid> needed;
    for (const auto& [id, runner] : runners_) {
        if (runner.all_tasks_dead()) continue;
        if (const auto previous = runner.heir_of()) needed.insert(*previous);
    }
    std::vector<std::pair<std::int64_t, Uuid>> found;
    for (const auto& [id, runner] : runners_) {
        if (!runner.all_tasks_dead() || runner.is_removed() || !reports_.is_told(id)) continue;
        if (needed.contains(id) || runner.is_orphaned()) continue;
        found.emplace_back(runner.finished_at(), id);
    }
    std::ranges::sort(found);
    std::vector<Uuid> ids;
    for (const auto& [finished, id] : found) ids.push_back(id);
    return ids;
}

void Client::Core::remove_ended(std::size_t count, Turn& turn) {
    if (count == 0) return;
    auto oldest = ended();
    oldest.resize(std::min(count, oldest.size()));
    for (const Uuid& id : oldest) touch(id)->remove(turn);
}

void Client::Core::bound_ended(Turn& turn) {
    if (runners_.size() <= config_->ended_max) return;
    const std::size_t count = ended().size();
    remove_ended(count - std::min(count, config_->ended_max), turn);
}

void Client::Core::on(const DisksMeasured& event, Turn& turn) {
    for (const auto& [id, bytes] : event.bytes) {
        const auto found = runners_.find(id);
        if (found != runners_.end() && found->second.note_disk_use(bytes, turn))
            touched_.insert(id);
    }
    const bool full = event.used_percent > config_->disk_percent_max ||
                      event.inodes_percent > config_->inodes_percent_max;
    if (full) remove_ended(config_->removed_at_once, turn);
    bound_ended(turn);
}

void Client::Core::on(const GarbageAsked& event, Turn& turn) {
    std::optional<Error> rejection;
    if (!event.allocation) {
        remove_ended(runners_.size(), turn);
        for (const Uuid& id : orphaned_) touch(id)->remove(turn);
    } else if (auto* runner = touch(*event.allocation); runner == nullptr) {
        rejection = Error{Errc::not_found,
                          "allocation " + event.allocation->text() + " is not on this node"};
    } else if (!runner->all_tasks_dead()) {
        rejection = Error{Errc::conflict,
                          "allocation " + event.allocation->text() + " still runs; stop it first"};
    } else {
        runner->remove(turn);
    }
    turn.ask(Answer{event.ask, std::move(rejection)});
}

}  // namespace drover::client
