// The part of NodeProcess that starts from an imported state. The machine gets the records and the
// running tasks that an agent finds after a restart.
#include "engine/client/records/records.hpp"
#include "engine/client/records/shared_job.hpp"
#include "engine/schema/node.pb.h"
#include "engine/state/rules/group_index.hpp"
#include "sim/cluster/nodes/node_process.hpp"
#include "sim/cluster/world.hpp"
#include "sim/import/imported_state.hpp"
#include "sim/scenario/task_environment.hpp"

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
    const std::uint64_t process = node.tasks.add(world, key, task);
    const auto length = time_setting(row, key.task, "SIM_RUN_FOR_NS");
    if (!length) return;
    const Duration elapsed =
        world.wall() - std::clamp(WallTime{state.started_at()}, WallTime{}, world.wall());
    // Work that already takes longer than usual may take as long again.
    const Duration rest = *length <= remaining_run_time ? remaining_run_time
                          : elapsed < *length           ? *length - elapsed
                                                        : elapsed;
    world.after(rest, [number = node.number(), key, process](World& later) {
        later.nodes[number].tasks.end(later, key, process, {});
    });
}

void import_task(World& world, NodeProcess& node, const state::AllocationRow& row,
                 const schema::TaskState& task) {
    schema::ClientTaskRecord record;
    if (task.state() == "dead") record.set_stage(schema::ClientTaskRecord::ENDED);
    if (task.state() == "running") {
        record.set_stage(schema::ClientTaskRecord::STARTED);
        record.set_attempt(1);
        record.set_handle_attempt(1);
        record.set_driver("imported");
        import_process(world, node, row, task);
    }
    node.disk.preload(client::records::task_key(row.id, task.task()),
                      client::records::with_state(task, record).bytes);
}

}  // namespace

void NodeProcess::import_allocations(World& world, ImportedJobs& jobs) {
    namespace records = client::records;
    const state::StateView& view = world.scenario.cluster.state->view;
    lost_ = is_unreachable(*view.node(id_));
    if (lost_) return;
    schema::ClientAgentRecord agent;
    agent.set_format(records::format);
    agent.set_node_id(id_.raw());
    agent.set_last_contact_ns(world.wall().value());
    disk.preload(records::agent_key(),
                 std::make_shared<const std::string>(agent.SerializeAsString()));
    for (const state::AllocationPtr& row : view.allocations_on(id_)) {
        if (row->client_terminal()) continue;
        schema::Allocation allocation = row->body.unpack();
        if (std::ranges::count(allocation.task_states(), "running", &schema::TaskState::state) == 0)
            continue;  // the agent receives it as a new allocation
        client::SharedJobPtr& job = jobs[row->job.get()];
        if (!job) job = std::make_shared<const client::SharedJob>(*row->job);
        disk.preload(records::job_key(job->name()), job->bytes());
        disk.preload(records::job_name_key(row->id),
                     std::make_shared<const std::string>(job->name()));
        for (const schema::TaskState& task : allocation.task_states())
            import_task(world, *this, *row, task);
        allocation.clear_task_states();
        schema::ClientAllocationRecord record;
        record.set_directory_built(true);
        disk.preload(records::allocation_key(row->id),
                     records::with_allocation(allocation, record).bytes);
        directories.preload(row->id);
        directories.note_run(world, row->id);
    }
}

}  // namespace drover::sim
