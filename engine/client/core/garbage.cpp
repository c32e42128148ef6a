#include "engine/client/core/garbage.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/client/instants.hpp"

namespace drover::client {
namespace {

// A request is answered after this time even if its removals are still in progress.
constexpr Duration garbage_request_timeout = std::chrono::seconds{5};

bool is_end_reported(const Uuid& id, const Retention& retention) {
    return retention.reports.is_end_told(id) && !retention.unstored_ends.contains(id);
}

// Returns the allocations whose end the servers know and whose data no replacement needs, the
// oldest first.
std::vector<Uuid> collectable(const RunnerTable& runners, const Retention& retention) {
    std::map<Uuid, std::int64_t> candidates;
    for (const auto& [id, runner] : runners.all()) {
        if (!runner.tasks().all_dead() || runner.is_removed() || runner.is_orphaned()) continue;
        if (is_end_reported(id, retention) && !retention.handovers.holds(id))
            candidates.emplace_hint(candidates.end(), id, runner.tasks().finished_at());
    }
    for (const auto& [id, runner] : runners.all()) {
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

// Only an operator may remove the files of an orphan.
std::vector<Uuid> collectable_unasked(const RunnerTable& runners, const Retention& retention) {
    std::vector<Uuid> ids = collectable(runners, retention);
    if (!retention.awaits_list || ids.empty()) return ids;
    SOMETIMES("client.collection_awaits_list_after_restore");
    return {};
}

bool may_collect_on_request(const AllocationRunner& runner, const Retention& retention) {
    // Only the first list shows whether a damaged record was an orphan's.
    if (runner.is_quarantined() && !retention.reports.is_allowed()) return false;
    return runner.is_orphaned() || is_end_reported(runner.assignment().id(), retention);
}

}  // namespace

void remove_leftovers(const RunnerTable& runners, Turn& turn) {
    for (const Uuid& id : turn.config.found_networks) {
        if (!runners.contains(id)) turn.cleanups.end_network(id, turn);
    }
    for (const Uuid& id : turn.config.found_directories) {
        if (runners.contains(id)) continue;
        turn.report(Severity::info, "removing " + turn.config.alloc_dir + "/" + id.text() +
                                        ", whose allocation was collected");
        turn.cleanups.destroy_directory(id, turn);
    }
}

void limit_ended(RunnerTable& runners, const Retention& retention, Turn& turn) {
    if (runners.all().size() <= turn.config.ended_max) return;
    auto oldest = collectable_unasked(runners, retention);
    oldest.resize(oldest.size() - std::min(oldest.size(), turn.config.ended_max));
    for (const Uuid& id : oldest) runners.edit(id)->remove(turn);
}

void check_disk_use(const DisksMeasured& input, RunnerTable& runners, const Retention& retention,
                    Turn& turn) {
    for (const auto& [id, bytes] : input.bytes) {
        AllocationRunner* const runner = runners.find(id);
        if (runner != nullptr && runner->note_disk_use(bytes, turn)) runners.touch(id);
    }
    const Config& config = turn.config;
    const bool is_full = input.used_percent > config.disk_percent_max ||
                         input.inodes_percent > config.inodes_percent_max;
    const std::size_t in_progress = turn.cleanups.directory_count();
    if (is_full && in_progress < config.removed_at_once) {
        auto oldest = collectable_unasked(runners, retention);
        oldest.resize(std::min(oldest.size(), config.removed_at_once - in_progress));
        for (const Uuid& id : oldest) runners.edit(id)->remove(turn);
    }
    limit_ended(runners, retention, turn);
}

void GarbageRequests::on(const GarbageAsked& input, const RunnerTable& runners,
                         const Retention& retention, Turn& turn) {
    Request request{input.ask, {}, after(turn.now, garbage_request_timeout)};
    if (!input.allocation) {
        request.allocations = collectable(runners, retention);
        for (const Uuid& id : runners.orphaned()) request.allocations.push_back(id);
        return requests_.push_back(std::move(request));
    }
    const std::string name = "allocation " + input.allocation->text();
    const AllocationRunner* const runner = runners.find(*input.allocation);
    if (runner == nullptr)
        return turn.ask(Answer{input.ask, Error{Errc::not_found, name + " is not on this node"}});
    if (!runner->tasks().all_dead()) {
        SOMETIMES("client.collection_of_live_allocation");
        return turn.ask(
            Answer{input.ask, Error{Errc::conflict, name + " still runs; stop it first"}});
    }
    request.allocations = {*input.allocation};
    requests_.push_back(std::move(request));
}

void GarbageRequests::spare(const Uuid& id) {
    for (Request& request : requests_) std::erase(request.allocations, id);
}

void GarbageRequests::collect(RunnerTable& runners, const Retention& retention, Turn& turn) const {
    for (const Request& request : requests_) {
        for (const Uuid& id : request.allocations) {
            const AllocationRunner* const runner = runners.find(id);
            if (runner == nullptr || runner->is_removed()) continue;
            if (may_collect_on_request(*runner, retention)) runners.edit(id)->remove(turn);
        }
    }
}

void GarbageRequests::answer(const RunnerTable& runners, Turn& turn) {
    const auto is_gone = [&](const Uuid& id) {
        return !runners.contains(id) && !turn.cleanups.in_progress(id);
    };
    for (Request& request : std::exchange(requests_, {})) {
        std::erase_if(request.allocations, is_gone);
        if (!request.allocations.empty() && turn.now < request.deadline) {
            SOMETIMES("client.collection_waits");
            requests_.push_back(std::move(request));
            continue;
        }
        Answer answer{request.ask, std::nullopt};
        for (const Uuid& id : request.allocations) {
            const AllocationRunner* const runner = runners.find(id);
            if (runner == nullptr || runner->is_removed()) continue;
            answer.refusal = {Errc::conflict,
                              "the servers do not know yet that allocation " + id.text() +
                                  " has ended; try again when the node reaches them"};
        }
        turn.ask(std::move(answer));
    }
}

std::optional<Instant> GarbageRequests::deadline() const {
    return requests_.empty() ? std::nullopt : std::optional{requests_.front().deadline};
}

}  // namespace drover::client
