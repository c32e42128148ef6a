#include "sim/checks/placement/placement_checker.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <vector>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/entry.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/placement_batch.hpp"
#include "engine/schema/task.pb.h"
#include "sim/checks/placement/failure_log.hpp"
#include "sim/checks/placement/ports.hpp"
#include "sim/checks/placement/stored_job.hpp"
#include "sim/checks/placement/summaries.hpp"
#include "sim/model/placement/placer.hpp"
#include "sim/model/placement/resources.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

namespace {

using Groups = google::protobuf::RepeatedPtrField<schema::NodeAllocations>;

void note(std::vector<Uuid>& ids, const Groups& groups) {
    for (const auto& group : groups) {
        for (const auto& one : group.allocations()) ids.push_back(state::to_uuid(one.id()));
    }
}

// The allocations that an entry may bring to life or move. One that restores a snapshot names none,
// and neither does one that only forgets what has ended.
std::vector<Uuid> allocations_of(const schema::Entry& entry) {
    std::vector<Uuid> ids;
    if (entry.has_apply_plan()) {
        const schema::Plan& plan = entry.apply_plan().plan();
        note(ids, plan.placements());
        note(ids, plan.stops());
        note(ids, plan.preemptions());
        for (const auto& batch : plan.placement_batches()) {
            schema::for_each_placement(batch, [&](const schema::BatchedPlacement& one) {
                ids.push_back(state::to_uuid(one.id));
            });
        }
    }
    const schema::AllocationClientUpdate& reports = entry.update_allocations();
    for (const auto* list : {&reports.allocations(), &reports.with_known_tasks()}) {
        for (const auto& one : *list) ids.push_back(state::to_uuid(one.id()));
    }
    for (const auto& one : entry.transition_allocations().transitions()) {
        ids.push_back(state::to_uuid(one.allocation_id()));
    }
    return ids;
}

// Its node may have changed since it was placed.
bool was_imported(const World& world, const state::AllocationRow& row) {
    return row.body.create_index() <= world.imported_index();
}

}  // namespace

void PlacementChecker::log_written(const raft::WriteLog& write) {
    for (const raft::Entry& entry : write.entries) {
        if (entry.index.value() <= checked_index_ || entry.kind != raft::EntryKind::normal)
            continue;
        auto& terms = noted_[entry.index.value()];
        const auto [noted, first] = terms.try_emplace(entry.term.value());
        if (!first) continue;
        schema::Entry command;
        if (command.ParseFromString(std::string{entry.payload()})) {
            noted->second = allocations_of(command);
        }
    }
}

void PlacementChecker::server_stepped(World& world, const ServerProcess& server) {
    const state::StateView& view = server.view();
    const std::uint64_t index = view.table_index(state::Table::allocations);
    if (index <= checked_index_) return;
    const auto what = changed(view);
    checked_index_ = index;
    check(world, view, what);
}

void PlacementChecker::finish(World& world) {
    const ServerProcess* const server = world.most_advanced();
    if (server == nullptr) return;
    const state::StateView& view = server->view();
    check(world, view, everything(view));
}

std::vector<Uuid> PlacementChecker::changed(const state::StateView& view) {
    std::vector<Uuid> ids;
    const auto end = noted_.upper_bound(view.applied_index());
    bool known = false;
    for (auto next = noted_.begin(); next != end; next = noted_.erase(next)) {
        for (const auto& [term, named] : next->second) {
            // Where the last change names nothing, it was none of those that name what they touch.
            known |= next->first == view.table_index(state::Table::allocations) && !named.empty();
            ids.insert(ids.end(), named.begin(), named.end());
        }
    }
    return known ? ids : everything(view);
}

std::vector<Uuid> PlacementChecker::everything(const state::StateView& view) {
    ledger_.clear();
    std::vector<Uuid> ids;
    for (const auto& row : view.allocations()) ids.push_back(row->id);
    return ids;
}

// What one allocation can break is told by who holds its name, and by what its node holds.
void PlacementChecker::check(World& world, const state::StateView& view,
                             std::vector<Uuid> changed) {
    const Checks& checks = world.scenario.checks;
    auto clashes = ledger_.move(view, changed);
    final_ends_.check(world, view, changed);
    if (const auto& imported = world.scenario.cluster.state) {
        // Nodes may have changed since these allocations were placed.
        const auto is_old = [&](const Uuid& id) { return !!imported->view.allocation(id); };
        for (const Uuid& id : changed) {
            if (const auto row = is_old(id) ? view.allocation(id) : nullptr)
                note_failure(world, row);
        }
        std::erase_if(changed, is_old);
        std::erase_if(clashes, [&](auto& one) { return is_old(one.holder) && is_old(one.other); });
    }
    if (checks.double_placement) {
        for (const auto& clash : clashes) check_names(world, view, clash);
    }
    if (checks.double_placement) finished_work_.check(world, view, changed);
    completions_.check(world, view, changed);
    if (checks.double_placement) world.judge("no-double-place", changed.size());
    std::set<Uuid> nodes;
    for (const Uuid& id : changed) {
        const auto row = view.allocation(id);
        if (!row) continue;
        note_failure(world, row);
        if (row->desired_status == state::DesiredStatus::evict) check_preemption(world, view, *row);
        if (row->terminal()) continue;
        if (checks.double_placement) check_return(world, view, *row);
        if (checks.constraints) check_constraints(world, view, *row);
        check_tracker(world, view, *row);
        nodes.insert(row->node_id);
    }
    if (!checks.capacity) return;
    for (const Uuid& node : nodes) {
        check_capacity(world, view, node);
        if (needed(world).devices) check_devices(world, view, node);
        if (world.scenario.has_job_files) check_ports(world, view, node);
        if (needed(world).cores) check_cores(world, view, node);
    }
}

void PlacementChecker::note_failure(World& world, const state::AllocationPtr& row) {
    const bool has_failed = row->client_status == state::ClientStatus::failed;
    const bool is_new_failure = has_failed && world.part<FailureLog>().note(row);
    if (!runs_on_every_node(*row->job)) return;
    // A restore may revive a failed allocation, which then fails again.
    const std::pair place{row->job->id(), row->node_id};
    if (is_new_failure || !row->terminal()) system_failures_.erase(place);
    // An imported failure may be older than the start of the real agent.
    if (has_failed && row->body.modify_index() > world.imported_index())
        system_failures_.try_emplace(place, world.now());
}

const PlacementChecker::Needed& PlacementChecker::needed(const World& world) {
    if (needed_) return *needed_;
    Needed any;
    for (const JobLoad& load : world.scenario.jobs) {
        any.devices = any.devices || load.devices > 0;
        any.cores = any.cores || load.cores > 0;
    }
    return needed_.emplace(any);
}

namespace {

// The sum of all tasks, in the allocation's own version of the job. A NUMA affinity is kept only if
// a single task has cores or devices.
schema::Resources resources_asked_by(const state::AllocationRow& row) {
    schema::Resources sum;
    int tasks = 0;
    for (const schema::Task& task : group_named(*row.job, row.body.task_group())->tasks()) {
        const schema::Resources& own = task.resources();
        if (own.cores() == 0 && own.devices().empty()) continue;
        sum.set_cores(sum.cores() + own.cores());
        sum.mutable_devices()->MergeFrom(own.devices());
        *sum.mutable_numa() = ++tasks == 1 ? own.numa() : schema::NUMAResource{};
    }
    return sum;
}

bool is_canary(const state::StateView& view, const state::AllocationRow& row) {
    if (row.body.deployment_id().empty()) return false;
    const auto deployment = view.deployment(state::to_uuid(row.body.deployment_id()));
    if (!deployment) {  // a purge removes it before the allocations are stopped
        const auto job = view.job(state::job_of(row));
        return !job || job->create_index() != row.body.job_create_index();
    }
    for (const auto& group : deployment->task_groups()) {
        const auto& canaries = group.placed_canaries();
        if (std::find(canaries.begin(), canaries.end(), row.id.raw()) != canaries.end())
            return true;
    }
    return false;
}

// Its last record says so, and nobody has taken it back since.
bool is_out_of_reach(const state::AllocationRow& row) {
    const auto states = row.body.alloc_states();
    return !states.empty() && states.back().value() == "unknown";
}

// A canary has the name of the allocation that it is to replace, which is of another version.
// A surge holds no name, and the check "surge" counts those.
bool one_tries_to_replace_the_other(const state::StateView& view, const Uuid& a, const Uuid& b) {
    const auto first = view.allocation(a), second = view.allocation(b);
    if (!first->body.surge_for().empty() || !second->body.surge_for().empty()) return true;
    return first->body.job_version() != second->body.job_version() &&
           (is_canary(view, *first) || is_canary(view, *second));
}

}  // namespace

void PlacementChecker::check_names(World& world, const state::StateView& view,
                                   const PlacementLedger::Clash& clash) const {
    if (one_tries_to_replace_the_other(view, clash.holder, clash.other)) return;
    if (is_out_of_reach(*view.allocation(clash.holder)) ||
        is_out_of_reach(*view.allocation(clash.other))) {
        return;
    }
    world.fail("no-double-place", "allocations " + clash.holder.text() + " and " +
                                      clash.other.text() + " both hold \"" +
                                      std::string{view.allocation(clash.other)->body.name()} +
                                      "\" at index " + std::to_string(checked_index_));
}

// Whoever has been taken back is the only one of its name; for a system job, on its node.
void PlacementChecker::check_return(World& world, const state::StateView& view,
                                    const state::AllocationRow& row) {
    if (row.body.alloc_states().size() < 2 || is_out_of_reach(row)) return;
    world.marks.add("allocation.returned");
    for (const auto& other : view.allocations_of(state::job_of(row))) {
        if (other->id == row.id || other->terminal() || is_out_of_reach(*other)) continue;
        if (other->body.name() != row.body.name()) continue;
        if (runs_on_every_node(*row.job) && other->node_id != row.node_id) continue;
        if (one_tries_to_replace_the_other(view, row.id, other->id)) continue;
        world.fail("no-double-place", "allocation " + row.id.text() +
                                          " came back and was kept, beside " + other->id.text() +
                                          ", which is \"" + std::string{row.body.name()} +
                                          "\" as well");
    }
}

// Against sums of the judge's own, not the index that the scheduler reads.
void PlacementChecker::check_capacity(World& world, const state::StateView& view,
                                      const Uuid& id) const {
    const auto node = view.node(id);
    if (!node) return;
    world.judge("capacity");
    const state::Usage usage = ledger_.used(id);
    const std::int64_t cpu = node->node_resources().cpu().cpu_shares();
    const std::int64_t memory = node->node_resources().memory().memory_mb();
    if (usage.cpu_mhz <= cpu && usage.memory_mb <= memory) return;
    world.fail("capacity", "node " + id.text() + " has " + std::to_string(cpu) + " MHz and " +
                               std::to_string(memory) + " MiB; its allocations take " +
                               std::to_string(usage.cpu_mhz) + " MHz and " +
                               std::to_string(usage.memory_mb) + " MiB");
}

// Each asked for as many as its job says, got them, and got them alone.
void PlacementChecker::check_devices(World& world, const state::StateView& view, const Uuid& id) {
    const auto node = view.node(id);
    if (!node) return;
    std::set<std::string> free;
    for (const auto& group : node->node_resources().devices()) {
        for (const auto& one : group.instances()) {
            if (one.healthy()) free.insert(group.name() + "/" + one.id());
        }
    }
    for (const auto& row : view.allocations_on(id)) {
        if (row->terminal()) continue;
        std::uint32_t given = 0;
        const auto resources = row->body.allocated_resources();
        for (const auto& task : resources.tasks()) {
            for (const auto& device : task.devices()) {
                for (const auto& instance : device.device_ids()) {
                    ++given;
                    if (free.erase(device.name() + "/" + instance) == 1) continue;
                    if (was_imported(world, *row)) continue;
                    world.fail("devices", "allocation " + std::string{row->body.name()} + " has " +
                                              instance + " of node " + id.text() +
                                              ", which is not healthy or held by another");
                }
            }
        }
        std::uint64_t asked = 0;
        const schema::Resources sum = resources_asked_by(*row);
        for (const auto& device : sum.devices()) asked += device.count();
        if (asked > 0) world.judge("devices");
        if (given == asked || was_imported(world, *row)) continue;
        world.fail("devices", "allocation " + std::string{row->body.name()} + " has " +
                                  std::to_string(given) + " devices instead of " +
                                  std::to_string(asked));
    }
}

namespace {

// Of a node: those that no allocation has had yet.
using FreeCores = std::map<std::uint32_t, const schema::Core*>;

// What is wrong with the cores of an allocation; takes them from the free ones.
std::string fault_of_cores(const schema::AllocatedResources& resources,
                           const schema::Resources& asked, std::uint32_t memory_nodes,
                           FreeCores& free) {
    std::int32_t given = 0;
    std::set<std::uint32_t> used;  // memory nodes, by cores and devices
    for (const auto& task : resources.tasks()) {
        std::int64_t mhz = 0;
        for (const std::uint32_t core : task.cpu().reserved_cores()) {
            const auto found = free.find(core);
            if (found == free.end()) {
                return "core " + std::to_string(core) + ", which is the system's or another's";
            }
            ++given;
            mhz += model::speed_of(*found->second);
            used.insert(found->second->node_id());
            free.erase(found);
        }
        if (mhz > 0 && task.cpu().cpu_shares() != mhz) {
            return std::to_string(task.cpu().cpu_shares()) + " MHz with cores of " +
                   std::to_string(mhz);
        }
        for (const auto& device : task.devices()) {
            for (const std::string& id : device.device_ids()) {
                // "slot-3": slots are dealt out over the memory nodes in turn.
                if (!id.starts_with("slot-")) continue;  // a device of an imported node
                const auto slot = static_cast<std::uint32_t>(std::stoul(id.substr(5)));
                if (memory_nodes > 0 && !asked.numa().devices().empty())
                    used.insert(slot % memory_nodes);
            }
        }
    }
    if (given != asked.cores()) {
        return std::to_string(given) + " cores instead of " + std::to_string(asked.cores());
    }
    const bool scattered = asked.numa().affinity() == "require" && used.size() > 1;
    return scattered ? "cores and devices of several memory nodes" : "";
}

}  // namespace

// Each has as many as its job says and has them alone, with their share of the CPU; and where
// it asked for that, all from one memory node.
void PlacementChecker::check_cores(World& world, const state::StateView& view, const Uuid& id) {
    const auto node = view.node(id);
    if (!node) return;
    const auto& topology = node->node_resources().processors().topology();
    FreeCores free;
    for (const auto& core : topology.cores()) {
        if (model::is_reservable(*node, core)) free[core.id()] = &core;
    }
    for (const auto& row : view.allocations_on(id)) {
        if (row->terminal()) continue;
        const std::string fault =
            fault_of_cores(row->body.allocated_resources(), resources_asked_by(*row),
                           static_cast<std::uint32_t>(topology.nodes_size()), free);
        world.judge("cores");
        if (fault.empty() || was_imported(world, *row)) continue;
        world.fail("cores", "allocation " + std::string{row->body.name()} + " on node " +
                                id.text() + " has " + fault);
    }
}

// Against the allocation's own version of the job, without the scheduler's code.
void PlacementChecker::check_constraints(World& world, const state::StateView& view,
                                         const state::AllocationRow& row) {
    const auto node = view.node(row.node_id);
    if (!node) return;
    world.judge("constraints");
    const bool shared =
        needs_distinct_hosts(*row.job) && ledger_.count(row.job->id(), row.node_id) > 1;
    const schema::TaskGroup& group = *group_named(*row.job, row.body.task_group());
    if (!shared && model::suits(*node, *row.job, group).answer != model::Fit::no) return;
    world.fail("constraints", "allocation " + std::string{row.body.name()} + " stands on node " +
                                  row.node_id.text() +
                                  (shared ? " beside another one of its job"
                                          : ", of class \"" + node->node_class() +
                                                "\" and pool \"" + node->node_pool() + "\""));
}

// Whoever was evicted gave way to a job that is clearly more important.
void PlacementChecker::check_preemption(World& world, const state::StateView& view,
                                        const state::AllocationRow& evicted) {
    const auto by =
        view.allocation(state::to_uuid(evicted.body.unpack().preempted_by_allocation()));
    if (!by) return;
    world.marks.add("allocation.evicted");
    world.judge("preemption");
    if (by->job->priority() - evicted.job->priority() >= 10) return;
    world.fail("preemption", "allocation " + std::string{evicted.body.name()} + " of priority " +
                                 std::to_string(evicted.job->priority()) + " gave way to " +
                                 std::string{by->body.name()} + " of priority " +
                                 std::to_string(by->job->priority()));
}

void PlacementChecker::task_started(World& world, const NodeProcess& node,
                                    const schema::Allocation& allocation,
                                    const client::TaskKey& key) {
    world.judge("one-process");
    const auto other = node.tasks.other_attempt_at(key);
    if (!other) return;
    world.fail("one-process", "task \"" + key.task + "\" of " + allocation.name() +
                                  " was started as attempt " + std::to_string(key.attempt) +
                                  " while attempt " + std::to_string(other->attempt) +
                                  " still runs");
}

}  // namespace drover::sim
