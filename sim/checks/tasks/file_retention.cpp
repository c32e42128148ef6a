#include "sim/checks/tasks/file_retention.hpp"

#include "engine/base/match.hpp"
#include "engine/state/view.hpp"
#include "sim/model/tasks/migration.hpp"
#include "sim/script/workloads/backups.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

constexpr int held_max = 100;
// An allocation stays while a late change of its report is on its way.
constexpr int missed_removals_max = 3;

bool tells_end(const schema::Allocation& row) {
    return row.client_status() != "pending" && row.client_status() != "running" &&
           std::ranges::all_of(row.task_states(),
                               [](const auto& task) { return task.state() == "dead"; });
}

// Its replacement has no directory yet, or is still to be placed.
bool are_data_awaited(const World& world, const Uuid& id) {
    if (world.leader() == nullptr) return false;
    // The node may have its list from a follower that has applied more than the leader.
    const state::StateView& view = world.most_advanced()->view();
    const auto row = view.allocation(id);
    // Finished work needs no replacement, although a later version may give it one.
    if (!row || (row->client_status == state::ClientStatus::complete && !row->server_terminal() &&
                 row->job->type() != "service"))
        return false;
    const auto next = view.allocation(state::to_uuid(row->body.next_allocation()));
    if (!next) {
        return row->body.next_allocation().empty() && !row->server_terminal() &&
               row->client_status == state::ClientStatus::failed;
    }
    return !next->server_terminal() && next->client_status == state::ClientStatus::pending &&
           std::ranges::none_of(world.nodes, [&](const NodeProcess& node) {
               return node.directories.exists(next->id);
           });
}

}  // namespace

void FileRetention::judge(World& world, const NodeProcess& node, const AgentStep& step, Instant now,
                          Instant connected_since) {
    started_at_ = std::min(started_at_, now);
    if (step.list != nullptr) {
        take_list(node, *step.list, now);
        world.omits("dense-nodes", is_too_dense_);
    }
    if (is_too_dense_) return;
    bool is_disk_full = false;
    const Match take_input{
        [&](const client::ResponseReceived& input) {
            for (auto& [id, held] : held_) {
                if (held.report == input.ticket)
                    held.is_end_acknowledged = !input.response->has_failure();
            }
        },
        [&](const client::GarbageAsked& input) { take(input, now); },
        [&](const client::DisksMeasured&) { is_disk_full = true; },
        [&](const client::GroundDestroyed& input) { removals_.erase(input.allocation); },
        [](const auto&) {}};
    for (const client::Input& input : step.inputs) std::visit(take_input, input);

    const std::size_t limit = world.scenario.cluster.knobs.gc_max_allocs.value_or(SIZE_MAX);
    const auto ended =
        std::ranges::count_if(held_, [](const auto& one) { return one.second.has_ended; });
    const bool needs_space = is_disk_full || std::cmp_greater(ended, limit);
    for (auto& [id, held] : held_) held.is_space_needed |= needs_space && held.has_ended;

    const Match take_effect{
        [&](const client::SendRequest& effect) { take(effect); },
        [&](const client::Answer& effect) { judge_answer(world, node, effect, now); },
        [&](const client::DestroyGround& effect) {
            judge_removal(world, node, effect.allocation, now);
        },
        [](const auto&) {}};
    for (const client::Effect& effect : step.effects) std::visit(take_effect, effect);
    for (const auto& [ask, request] : requests_) {
        if (now > request.deadline)
            world.fail("collection", node.name() + " does not answer alloc gc within 5 seconds");
    }

    if (!needs_space || (!is_disk_full && step.list == nullptr) || connected_since > now - 2s)
        return;
    world.judge("collection");
    const bool is_missed = removable_count(node) > (is_disk_full ? 0 : limit);
    missed_removals_ = is_missed ? missed_removals_ + 1 : 0;
    if (missed_removals_ > missed_removals_max)
        world.fail("collection", node.name() + " keeps finished allocations despite its limits");
}

void FileRetention::take_list(const NodeProcess& node, const schema::AllocationList& list,
                              Instant now) {
    is_too_dense_ = is_too_dense_ || std::max<std::size_t>(list.total(), held_.size()) > held_max;
    if (is_too_dense_) return;
    std::set<Uuid> listed;
    for (const schema::Allocation& row : list.allocations()) {
        const Uuid id = *listed.insert(state::to_uuid(row.id())).first;
        if (!held_.contains(id)) {
            const auto progress = node.progress(id);
            if (!progress || progress->is_removed) continue;
            const auto job = progress->is_quarantined ? nullptr : listed_job(list, row);
            const auto migrates = [&](const schema::TaskGroup& group) {
                return group.name() == row.task_group() && group.ephemeral_disk().migrate();
            };
            const bool has_ended =
                std::ranges::all_of(progress->tasks, &client::AllocationProgress::Task::is_dead);
            held_[id] = {state::to_uuid(row.previous_allocation()), has_ended ? started_at_ : now,
                         job && std::ranges::any_of(job->task_groups(), migrates)};
            held_[id].has_ended = has_ended && row.client_status() == "lost";
        }
        held_[id].has_ended |= tells_end(row);
    }
    for (auto& [id, held] : held_) held.is_released |= !list.changes_only() && !listed.contains(id);
}

void FileRetention::take(const client::GarbageAsked& request, Instant now) {
    for (auto& [id, held] : held_) held.is_released |= !request.allocation && held.has_ended;
    if (request.allocation) requests_[request.ask] = {*request.allocation, now + 5s};
}

void FileRetention::take(const client::SendRequest& effect) {
    for (const schema::Allocation& report : effect.request->update_allocations().allocations()) {
        const auto found = held_.find(state::to_uuid(report.id()));
        if (found == held_.end() || !tells_end(report)) continue;
        found->second.has_ended = true;
        found->second.report = effect.ticket;
    }
}

void FileRetention::judge_answer(World& world, const NodeProcess& node,
                                 const client::Answer& answer, Instant now) {
    const auto request = requests_.extract(answer.ask);
    if (!request) return;
    const Uuid& id = request.mapped().allocation;
    const auto held = held_.find(id);
    if (held != held_.end()) held->second.is_released |= !answer.refusal;
    if (now >= request.mapped().deadline) return;
    world.judge("collection");
    const bool is_wrong = answer.refusal ? held != held_.end() &&
                                               held->second.is_end_acknowledged && node.progress(id)
                                         : node.directories.exists(id);
    const auto restored_at = world.part<Backups>().restored_at();
    if (is_wrong && !(restored_at && world.excuses("report-undone", *restored_at)))
        world.fail("collection",
                   "alloc gc leaves the finished allocation " + id.text() + " on " + node.name());
}

void FileRetention::judge_removal(World& world, const NodeProcess& node, const Uuid& id,
                                  Instant now) {
    removals_.insert(id);
    const auto held = held_.extract(id);
    const auto names_it = [&](const auto& one) { return one.second.allocation == id; };
    if (!held || held.mapped().is_released || std::ranges::any_of(requests_, names_it)) return;
    const std::string removal = node.name() + " removes the files of allocation " + id.text();
    world.judge("collection");
    if (!held.mapped().is_space_needed) world.fail("collection", removal + " without a cause");
    if (!held.mapped().migrates || !node.directories.has_run(id) ||
        now - held.mapped().live_at >= task_model::migration_timeout)
        return;
    world.judge("data");
    const auto restored_at = world.part<Backups>().restored_at();
    if (are_data_awaited(world, id) &&
        !(restored_at && world.excuses("replacement-undone", *restored_at)))
        world.fail("data", removal + ", which its replacement needs");
}

// Returns 0 while a removal is in progress.
std::size_t FileRetention::removable_count(const NodeProcess& node) const {
    std::set<Uuid> removable;
    for (const auto& [id, held] : held_) {
        const auto progress = node.progress(id);
        if (progress && progress->is_removed) return 0;
        if (progress && held.is_end_acknowledged && !held.migrates && !held.is_released)
            removable.insert(id);
    }
    for (const auto& [id, held] : held_) {
        if (!held.is_end_acknowledged) removable.erase(held.previous);
    }
    return removals_.empty() ? removable.size() : 0;
}

}  // namespace drover::sim
