#include "sim/checks/placement/single_instances.hpp"

#include <algorithm>

#include "engine/client/records/shared_job.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/request.pb.h"
#include "sim/model/placement/fleet.hpp"
#include "sim/model/placement/overlap.hpp"
#include "sim/world/releases/releases.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// A promotion may have cleared the flag before the canary starts.
bool was_placed_as_canary(const World& world, const schema::Allocation& allocation) {
    if (allocation.deployment_status().canary()) return true;
    if (allocation.deployment_id().empty() || world.most_advanced() == nullptr) return false;
    const auto deployment =
        world.most_advanced()->view().deployment(state::to_uuid(allocation.deployment_id()));
    return deployment && std::ranges::any_of(deployment->task_groups(), [&](const auto& group) {
               return std::ranges::count(group.placed_canaries(), allocation.id()) != 0;
           });
}

// Releases before 0.5.0 kept two copies apart only if the servers delayed the replacement of a lost
// allocation, and only with exact clocks.
bool was_promised_by_earlier_releases(const World& world, const Uuid& id) {
    const auto is_exact = [](const Hardware& one) { return one.clock.is_exact(); };
    const ServerProcess* const server = world.most_advanced();
    const state::AllocationPtr row = server != nullptr ? server->view().allocation(id) : nullptr;
    return row && row->client_status == state::ClientStatus::lost &&
           !row->body.followup_eval_id().empty() && server->view().node(row->node_id) &&
           std::ranges::all_of(world.hardware, is_exact);
}

}  // namespace

// A takeover may clear the field while the node prepares the surge.
void SingleInstances::agent_step_begins(World&, const NodeProcess&,
                                        std::span<const client::Input> inputs) {
    for (const client::Input& input : inputs) {
        const auto* const received = std::get_if<client::ResponseReceived>(&input);
        if (received == nullptr) continue;
        const schema::AllocationList& list = received->response->allocations();
        for (const schema::Allocation& row : list.allocations()) {
            const Uuid id = state::to_uuid(row.id());
            if (!instances_.contains(id)) unstarted_.insert(id);
            if (!row.surge_for().empty()) surges_.insert(id);
            const schema::TaskGroup* const group = model::listed_group(list.jobs(), row);
            if (group != nullptr && group->allow_overlap()) overlapping_.insert(id);
        }
        if (list.allow_overlap()) has_default_overlap_ = true;
    }
}

void SingleInstances::start_requested(World& world, const NodeProcess& node,
                                      const client::StartTask& start) {
    if (start.task->lifecycle().hook() == "poststop")
        poststops_.emplace(start.key.allocation, start.key.task);
    if (instances_.contains(start.key.allocation)) return;
    unstarted_.erase(start.key.allocation);
    const schema::Allocation& allocation = *start.allocation;
    const schema::TaskGroup group =
        start.job->group(allocation.task_group()).value_or(schema::TaskGroup{});
    instances_[start.key.allocation] = {
        .node = node.number(),
        .create_index = allocation.create_index(),
        .version = {allocation.job_create_index(), allocation.job_version()},
        .is_canary = was_placed_as_canary(world, allocation),
        .has_earlier_release = is_release_before(node.release(), state::release_0_5_level) ||
                               allocation.create_index() <= earlier_release_until_,
        .is_on_every_node = start.job->type().starts_with("sys"),
        .allows_overlap = overlapping_.contains(start.key.allocation) ||
                          model::allows_overlap(group, has_default_overlap_),
        .forbids_overlap = model::forbids_overlap(group),
        .self_stop = SelfStop::of(group)};
}

void SingleInstances::task_started(World& world, const NodeProcess& node,
                                   const schema::Allocation& allocation,
                                   const client::TaskKey& key) {
    if (poststops_.contains({key.allocation, key.task})) return;
    std::string name = allocation.namespace_() + "/" + allocation.name();
    if (instances_.at(key.allocation).is_on_every_node) name += " on " + node.name();
    world.judge("alone");
    std::set<Uuid>& started = started_[name];
    std::erase_if(started,
                  [&](const Uuid& id) { return id == key.allocation || !runs(world, id); });
    for (const Uuid& other : started) {
        judge(world, {other, key.allocation}, name);
        if (instances_.at(other).self_stop || before_rebuild_.contains(other))
            overlaps_[{other, key.allocation}] = name;
    }
    started.insert(key.allocation);
}

bool SingleInstances::runs(const World& world, const Uuid& id) const {
    const NodeProcess& node = world.nodes[instances_.at(id).node];
    if (!node.tasks.runs_any_of(id)) return false;
    return std::ranges::any_of(node.tasks.running(), [&](const auto& task) {
        return task.key.allocation == id && !poststops_.contains({id, task.key.task});
    });
}

bool SingleInstances::may_run_beside(const World& world, const Uuid& id, const Uuid& other,
                                     const Absences& absences) const {
    const Instance& own = instances_.at(id);
    const Instance& theirs = instances_.at(other);
    const bool is_extra = surges_.contains(id) || (own.is_canary && !own.is_on_every_node);
    if (is_extra && (own.version != theirs.version || !own.forbids_overlap)) return true;
    if (own.allows_overlap && !theirs.forbids_overlap && own.create_index >= theirs.create_index)
        return true;
    if (own.has_earlier_release && own.create_index >= theirs.create_index &&
        !was_promised_by_earlier_releases(world, other))
        return true;
    const auto absence = absences.find(id);
    if (absence == absences.end() ||
        theirs.create_index > absence->second.ended_at.value_or(UINT64_MAX))
        return false;
    return !own.self_stop || own.self_stop->is_prevented(world, world.nodes[own.node]);
}

void SingleInstances::judge(World& world, const Pair& pair, const std::string& name) const {
    const auto& [first, second] = pair;
    if (may_run_beside(world, first, second, absences_) ||
        may_run_beside(world, second, first, absences_))
        return;
    for (const auto& [own, other] : {pair, Pair{second, first}}) {
        if (may_run_beside(world, own, other, before_rebuild_) &&
            world.excuses("rebuilt-servers", last_unaware(instances_.at(own).node)))
            return;
    }
    const auto place = [&](const Uuid& id) {
        return id.text() + " on " + world.nodes[instances_.at(id).node].name();
    };
    world.fail("alone", name + " runs twice: as " + place(first) + ", and as " + place(second));
}

// A node may be down for less than the time between two polls.
void SingleInstances::server_stepped(World& world, const ServerProcess& server,
                                     const std::vector<server::Effect>&) {
    const state::StateView& view = server.view();
    const auto is_earlier = [](const ServerProcess& one) {
        return is_release_before(one.release(), state::release_0_5_level);
    };
    if (view.applied_index() > earlier_release_until_ &&
        std::ranges::any_of(world.servers, is_earlier))
        earlier_release_until_ = view.applied_index();
    if (view.table_index(state::Table::nodes) <= nodes_index_) return;
    nodes_index_ = view.table_index(state::Table::nodes);
    // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): the copy freezes the tables.
    const state::StateView frozen = view;
    state::FactsByNode::visit_changes(
        nodes_, frozen.node_facts(),
        [&](const Uuid& id, const state::NodeFacts*, const state::NodeFacts* now) {
            const std::string_view status =
                now != nullptr ? std::string_view{now->node->status()} : "down";
            if (model::is_unreachable(status)) note_absence(world, view, id);
        });
    nodes_ = frozen.node_facts();
}

// After a restore, the machine may have allocations that the state lacks.
void SingleInstances::note_absence(const World& world, const state::StateView& view,
                                   const Uuid& node) {
    for (const auto& row : view.allocations_on(node)) absences_[row->id] = {world.now()};
    for (const auto& task : world.node_with_id(node).tasks.running())
        absences_[task.key.allocation] = {world.now()};
}

// Rebuilt servers know nothing of what runs, as if they had given up every node.
void SingleInstances::servers_replaced(World& world) {
    nodes_ = {};
    nodes_index_ = earlier_release_until_ = 0;
    for (const auto& [id, instance] : instances_) before_rebuild_[id] = {world.now()};
    for (const Uuid& id : unstarted_) before_rebuild_[id] = {world.now()};
    // The new log has other indexes, so an absence that has ended says nothing any more.
    absences_.clear();
    unaware_at_.assign(world.nodes.size(), world.now());
}

// A node learns what the new servers lack only while it runs and they know it as ready.
void SingleInstances::follow_rebuild(const World& world) {
    const ServerProcess* const leader = world.leader();
    for (std::size_t number = 0; number < unaware_at_.size(); ++number) {
        const NodeProcess& node = world.nodes[number];
        const state::NodePtr row = leader != nullptr ? leader->view().node(node.id()) : nullptr;
        if (!row || row->status() != "ready" || !node.agent_runs())
            unaware_at_[number] = world.now();
    }
}

Instant SingleInstances::last_unaware(std::uint32_t node) const {
    return node < unaware_at_.size() ? unaware_at_[node] : Instant{};
}

// A plan that was made while the node was away may still replace the allocation a little later.
void SingleInstances::end_absences(const World& world) {
    constexpr Duration settling_time = std::chrono::minutes{1};
    const ServerProcess* const leader = world.leader();
    if (leader == nullptr || world.now() < next_review_) return;
    const bool is_current = leader->view().applied_index() >= nodes_index_;
    next_review_ = world.now() + settling_time / 6;
    const state::StateView& view = leader->view();
    const auto review = [&](const Uuid& id, Absence& absence) {
        const state::AllocationPtr row = absence.ended_at ? nullptr : view.allocation(id);
        if (!row || row->terminal()) return;
        const state::NodePtr node = view.node(row->node_id);
        const auto states = row->body.alloc_states();
        const bool is_back = is_current && node && node->status() == "ready" &&
                             (states.empty() || states.back().value() != "unknown");
        if (!is_back) absence.last_seen = world.now();
        if (world.now() > absence.last_seen + settling_time)
            absence.ended_at = view.applied_index();
    };
    for (Absences* const absences : {&absences_, &before_rebuild_}) {
        for (auto& [id, absence] : *absences) review(id, absence);
    }
}

// The time that an agent has to stop its copy runs out while both copies run.
void SingleInstances::poll(World& world) {
    std::erase_if(overlaps_, [&](const auto& one) {
        return !runs(world, one.first.first) || !runs(world, one.first.second);
    });
    follow_rebuild(world);
    for (const auto& [pair, name] : overlaps_) {
        world.judge("alone");
        judge(world, pair, name);
    }
    end_absences(world);
}

}  // namespace drover::sim
