// The part of NodeProcess that starts from an imported state. The machine gets the records and the
// running tasks that an agent finds after a restart.
#include "engine/client/records/records.hpp"
#include "engine/client/records/shared_job.hpp"
#include "engine/migration/adoption.hpp"
#include "engine/schema/node.pb.h"
#include "engine/state/rules/group_index.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/world/nodes/node_process.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration remaining_run_time = std::chrono::seconds{2};

std::optional<Duration> time_setting(const state::AllocationRow& row, const std::string& name,
                                     const char* variable) {
    const auto& tasks = state::indexed_group(row.job, row.body.task_group())->tasks();
    const auto task = std::ranges::find(tasks, name, &schema::Task::name);
    if (task == tasks.end() || variable_of(*task, variable).empty()) return std::nullopt;
    return Duration{std::stoll(std::string{variable_of(*task, variable)})};
}

void import_process(World& world, NodeProcess& node, const state::AllocationRow& row,
                    const schema::TaskState& state) {
    const client::TaskKey key{row.id, state.task(), 1};
    NodeTasks::Task task{
        .job = row.job->id(),
        .stop_time = time_setting(row, key.task, "SIM_STOP_NS").value_or(Duration{})};
    if (time_setting(row, key.task, "SIM_HANGS_AFTER_NS")) task.hangs_at = world.now();
    for (const schema::Task& one : state::indexed_group(row.job, row.body.task_group())->tasks()) {
        if (one.name() == key.task && !one.templates().empty()) task.definition = {row.job, &one};
    }
    const std::uint64_t process = node.tasks.add(world, key, task);
    const auto length = time_setting(row, key.task, "SIM_RUN_FOR_NS");
    if (!length) return;
    const Duration elapsed =
        world.wall() - std::clamp(WallTime{state.started_at()}, WallTime{}, world.wall());
    // Work that already takes longer than usual may take as long again.
    const Duration rest = *length <= remaining_run_time ? remaining_run_time
                          : elapsed < *length           ? *length - elapsed
                                                        : elapsed;
    world.after(time_setting(row, key.task, "SIM_REST_NS").value_or(rest),
                [number = node.number(), key, process](World& later) {
                    later.nodes[number].tasks.end(later, key, process, {});
                });
}

}  // namespace

void NodeProcess::import_allocations(World& world, ImportedJobs& jobs) {
    const state::StateView& view = world.scenario.cluster.state->view;
    lost_ = is_unreachable(*view.node(id_));
    if (lost_) return;
    migration::Adoption adoption{id_, world.wall(), jobs};
    for (const state::AllocationPtr& row : view.allocations_on(id_)) {
        if (row->client_terminal()) continue;
        schema::Allocation allocation = row->body.unpack();
        if (std::ranges::count(allocation.task_states(), "running", &schema::TaskState::state) == 0)
            continue;  // the agent receives it as a new allocation
        adoption.add(std::move(allocation), row->job, [&](const schema::TaskState& task) {
            if (task.state() != "running") return migration::Adoption::Process{};
            import_process(world, *this, *row, task);
            // A template restarts the tasks of a takeover in turn, but the others all at once.
            const bool has_templates = tasks.find({row->id, task.task(), 1})->definition != nullptr;
            return migration::Adoption::Process{{"imported", ""}, {}, !has_templates};
        });
        directories.preload(row->id);
        directories.note_run(world, row->id);
    }
    for (const auto& [key, value] : adoption.finish()) disk.preload(key, value);
}

}  // namespace drover::sim
