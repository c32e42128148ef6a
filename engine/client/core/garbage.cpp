// Client garbage collection: removes the files of ended allocations when the node needs the space,
// even if the servers still list those allocations.
#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/client/core/core.hpp"
#include "engine/client/instants.hpp"

namespace drover::client {
namespace {

// A request is answered after this time even if its removals are still in progress.
constexpr Duration garbage_request_timeout = std::chrono::seconds{5};

}  // namespace

std::vector<Uuid> Client::Core::ended() const {
    std::map<Uuid, std::int64_t> candidates;
    for (const auto& [id, runner] : runners_) {
        if (!runner.tasks().all_dead() || runner.is_removed() || runner.is_orphaned()) continue;
        if (is_reported(id) && !handovers_.holds(id))
            candidates.emplace_hint(candidates.end(), id, runner.tasks().finished_at());
    }
    for (const auto& [id, runner] : runners_) {
        if (candidates.empty()) break;
        if (runner.tasks().all_dead()) continue;
        if (const auto previous = runner.heir_of()) candidates.erase(*previous);
    }
    std::vector<std::pair<std::int64_t, Uuid>> found;
    for (const auto& [id, finished] : candidates) found.emplace_back(finished, id);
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
    auto oldest = ended();
    oldest.resize(oldest.size() - std::min(oldest.size(), config_->ended_max));
    for (const Uuid& id : oldest) touch(id)->remove(turn);
}

void Client::Core::on(const DisksMeasured& event, Turn& turn) {
    for (const auto& [id, bytes] : event.bytes) {
        const auto found = runners_.find(id);
        if (found != runners_.end() && found->second.note_disk_use(bytes, turn))
            touched_.insert(id);
    }
    const bool full = event.used_percent > config_->disk_percent_max ||
                      event.inodes_percent > config_->inodes_percent_max;
    const std::size_t in_progress = std::min(cleanups_.directory_count(), config_->removed_at_once);
    if (full) remove_ended(config_->removed_at_once - in_progress, turn);
    bound_ended(turn);
}

// A killed agent may have erased an allocation's record before its directory or network was gone.
void Client::Core::remove_leftovers(Turn& turn) {
    for (const Uuid& id : config_->found_networks) {
        if (!runners_.contains(id)) cleanups_.end_network(id, turn);
    }
    for (const Uuid& id : config_->found_directories) {
        if (runners_.contains(id)) continue;
        turn.report(Severity::info, "removing " + config_->alloc_dir + "/" + id.text() +
                                        ", whose allocation was collected");
        cleanups_.destroy_directory(id, turn);
    }
}

void Client::Core::on(const GarbageAsked& event, Turn& turn) {
    GarbageRequest request{event.ask, {}, after(turn.now, garbage_request_timeout)};
    if (!event.allocation) {
        request.allocations = ended();
        request.allocations.insert(request.allocations.end(), orphaned_.begin(), orphaned_.end());
        return garbage_requests_.push_back(std::move(request));
    }
    const std::string name = "allocation " + event.allocation->text();
    const auto found = runners_.find(*event.allocation);
    if (found == runners_.end())
        return turn.ask(Answer{event.ask, Error{Errc::not_found, name + " is not on this node"}});
    if (!found->second.tasks().all_dead()) {
        SOMETIMES("client.collection_of_live_allocation");
        return turn.ask(
            Answer{event.ask, Error{Errc::conflict, name + " still runs; stop it first"}});
    }
    request.allocations = {*event.allocation};
    garbage_requests_.push_back(std::move(request));
}

// Servers that do not know of an allocation's end would have this node run it again.
bool Client::Core::may_collect(const AllocationRunner& runner) const {
    // Only the first list shows whether a damaged record was an orphan's.
    if (runner.is_quarantined() && !reports_.is_allowed()) return false;
    return runner.is_orphaned() || is_reported(runner.assignment().id());
}

void Client::Core::collect_requested(Turn& turn) {
    for (const GarbageRequest& request : garbage_requests_) {
        for (const Uuid& id : request.allocations) {
            const auto found = runners_.find(id);
            if (found == runners_.end() || found->second.is_removed()) continue;
            if (may_collect(found->second)) touch(id)->remove(turn);
        }
    }
}

void Client::Core::answer_garbage_requests(Turn& turn) {
    const auto is_gone = [this](const Uuid& id) {
        return !runners_.contains(id) && !cleanups_.in_progress(id);
    };
    for (GarbageRequest& request : std::exchange(garbage_requests_, {})) {
        std::erase_if(request.allocations, is_gone);
        if (!request.allocations.empty() && turn.now < request.deadline) {
            SOMETIMES("client.collection_waits");
            garbage_requests_.push_back(std::move(request));
            continue;
        }
        Answer answer{request.ask, std::nullopt};
        for (const Uuid& id : request.allocations) {
            const auto found = runners_.find(id);
            if (found == runners_.end() || found->second.is_removed()) continue;
            answer.refusal = {Errc::conflict,
                              "the servers do not know yet that allocation " + id.text() +
                                  " has ended; try again when the node reaches them"};
        }
        turn.ask(std::move(answer));
    }
}

}  // namespace drover::client
