#include "sim/tools/what_if/instances.hpp"

#include "engine/schema/allocation.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/serving.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/tools/what_if/task_behaviour.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

const schema::TaskGroup& group_spec_of(const state::AllocationRow& row) {
    return *state::indexed_group(row.job, row.body.task_group());
}

// Returns when the allocation begins to serve with these tasks, or nothing if they do not suffice.
std::optional<Instant> ready_time(const state::AllocationRow& row,
                                  const std::map<std::string, Instant>& running) {
    const bool is_finite = row.job->type().ends_with("batch");
    bool has_main = false;
    Instant ready{};
    for (const schema::Task& task : group_spec_of(row).tasks()) {
        if (task.has_lifecycle() && !task.lifecycle().sidecar()) continue;
        const auto found = running.find(task.name());
        if (found == running.end()) {
            if (is_finite || task.has_schedule()) continue;  // it is not meant to run all the time
            return std::nullopt;
        }
        has_main |= !task.has_lifecycle();
        ready = std::max(ready, found->second);
    }
    return has_main ? std::optional{ready} : std::nullopt;
}

}  // namespace

std::optional<WallTime> leaving_since(const schema::TaskState& task) {
    std::optional<WallTime> since;
    if (task.state() != "running") return since;
    const auto& events = task.events();
    for (auto one = events.rbegin(); one != events.rend() && one->type() != "Started"; ++one) {
        if (one->type() == "Waiting for shutdown delay" || one->type() == "Killing")
            since = WallTime{one->time()};
    }
    return since;
}

std::map<Instant, std::int64_t> Instances::History::counts() const {
    std::map<Instant, std::int64_t> totals;
    for (const auto& [group, changes] : serving) {
        for (const auto& [time, change] : changes) totals[time] += change;
    }
    std::erase_if(totals, [](const auto& one) { return one.second == 0; });
    for (std::int64_t count = 0; auto& [time, total] : totals) total = count += total;
    totals.erase(Instant{});  // the instances from before the change
    return totals;
}

std::int64_t Instances::History::latest() const {
    std::int64_t count = 0;
    for (const auto& [group, changes] : serving) count += latest_of(group);
    return count;
}

std::int64_t Instances::History::latest_of(const std::string& group) const {
    const auto found = serving.find(group);
    if (found == serving.end()) return 0;
    std::int64_t count = 0;
    for (const auto& [time, change] : found->second) count += change;
    return count;
}

Duration Instances::History::outage_of(const std::string& group, Instant end) const {
    const auto found = serving.find(group);
    if (found == serving.end()) return {};
    Duration outage{};
    std::optional<Instant> since;
    for (int count = 0; const auto& [time, change] : found->second) {
        if (change == 0) continue;
        if (since) outage += time - *since;
        count += change;
        since = count == 0 ? std::optional{time} : std::nullopt;
    }
    return outage + std::max(end - since.value_or(end), Duration{});
}

bool Instances::History::has_ceased(const std::string& group) const {
    return serving.contains(group) && latest_of(group) == 0;
}

void Instances::reset(const World& world, const state::StateView& view, std::set<Uuid> stuck) {
    *this = {};
    began_ = world.now();
    stuck_ = std::move(stuck);
    for (const NodeProcess& node : world.nodes) {
        for (const auto& task : node.tasks.running())
            add(view.allocation(task.key.allocation), task.key.task, {});
    }
    for (auto& [job, history] : histories_) history.before = history.latest();
}

void Instances::forget_tasks_on(World& world, const NodeProcess& node) {
    for (const auto& task : node.tasks.running()) task_ended(world, node, task.key, {});
}

void Instances::note_stop_orders(World& world) {
    for (auto& [id, one] : running_) {
        if (const auto time = stop_order_of(world, id)) end_instance(one, *time);
    }
}

const Instances::History& Instances::of(const state::JobKey& job) const {
    static const History none;
    const auto found = histories_.find(job);
    return found == histories_.end() ? none : found->second;
}

void Instances::add(const state::AllocationPtr& row, const std::string& task, Instant ready_at) {
    if (!row || always_crashes(group_spec_of(*row))) return;
    Running& one = running_.try_emplace(row->id, Running{row}).first->second;
    one.tasks[task] = ready_at;
    if (one.serves_from || row->server_terminal() || stuck_.contains(row->id) ||
        always_fails_checks(group_spec_of(*row)))
        return;
    one.serves_from = ready_time(*row, one.tasks);
    if (one.serves_from)
        ++histories_[state::job_of(*row)].serving[group_spec_of(*row).name()][*one.serves_from];
}

void Instances::end_instance(Running& one, Instant time) {
    const std::optional<Instant> from = std::exchange(one.serves_from, std::nullopt);
    if (!from) return;
    History& history = histories_[state::job_of(*one.row)];
    history.has_changed = true;
    --history.serving[group_spec_of(*one.row).name()][std::max(time, *from)];
}

std::optional<Instant> Instances::stop_order_of(World& world, const Uuid& id) const {
    const ServerProcess* const server = world.most_advanced();
    const auto row = server != nullptr ? server->view().allocation(id) : nullptr;
    if (!row) return std::nullopt;
    std::optional<WallTime> since;
    if (row->server_terminal()) since = state::stop_ordered_at(*row);
    for (const schema::TaskState& task : row->body.task_states()) {
        const auto& tasks = group_spec_of(*row).tasks();
        const auto spec = std::ranges::find(tasks, task.task(), &schema::Task::name);
        if (const auto own = leaving_since(task); own && spec != tasks.end() && !is_hook(*spec))
            since = std::min(since.value_or(*own), *own);
    }
    if (!since) return std::nullopt;
    const Duration age = world.wall() - *since;
    return world.now() - std::clamp(age, Duration{}, world.now() - began_);
}

// A group's shutdown delay has no event, and the node's next report overwrites the order's time.
void Instances::agent_step_begins(World& world, const NodeProcess& /*node*/,
                                  std::span<const client::Input> inputs) {
    for (const client::Input& input : inputs) {
        const auto* const received = std::get_if<client::ResponseReceived>(&input);
        if (received == nullptr) continue;
        for (const schema::Allocation& row : received->response->allocations().allocations()) {
            if (row.desired_status() == "run") continue;
            const auto found = running_.find(state::to_uuid(row.id()));
            if (found == running_.end()) continue;
            if (const auto time = stop_order_of(world, found->first))
                end_instance(found->second, *time);
        }
    }
}

void Instances::task_started(World& world, const NodeProcess& node,
                             const schema::Allocation& /*allocation*/, const client::TaskKey& key) {
    const ServerProcess* const server = world.most_advanced();
    const auto row = (server != nullptr ? server->view() : world.scenario.cluster.state->view)
                         .allocation(key.allocation);
    const bool is_new = !running_.contains(key.allocation);
    add(row, key.task, std::max(world.now(), node.tasks.find(key)->ready_at));
    if (!row || !running_.contains(key.allocation)) return;
    History& history = histories_[state::job_of(*row)];
    history.has_changed = true;
    const schema::TaskGroup& group = group_spec_of(*row);
    const auto task = std::ranges::find(group.tasks(), key.task, &schema::Task::name);
    if (task == group.tasks().end()) return;
    if (is_hook(*task)) history.hooks.emplace(group.name(), key.task);
    history.has_restarted |= key.attempt > 1 && !task->templates().empty() &&
                             !task->has_schedule() && !always_fails_checks(group);
    if (!is_new || key.attempt > 1 || row->server_terminal()) return;
    history.has_new = true;
    history.new_places.emplace(group.name(), node.id());
}

void Instances::task_ended(World& world, const NodeProcess& /*node*/, const client::TaskKey& key,
                           const client::ExitStatus& status) {
    const auto found = running_.find(key.allocation);
    if (found == running_.end()) return;
    Running& one = found->second;
    one.tasks.erase(key.task);
    if (status.signal != 0) histories_[state::job_of(*one.row)].has_stopped = true;
    if (!ready_time(*one.row, one.tasks))
        end_instance(one, stop_order_of(world, key.allocation).value_or(world.now()));
    if (!one.tasks.empty()) return;
    histories_[state::job_of(*one.row)].has_changed = true;
    running_.erase(found);
}

}  // namespace drover::sim
