// The task driver of a simulated machine. It pulls images and starts, stops and recovers tasks. A
// task is only an entry in a table.
#include <algorithm>
#include <charconv>
#include <set>
#include <utility>

#include "engine/client/records/shared_job.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/task.pb.h"
#include "sim/cluster/nodes/node_process.hpp"
#include "sim/cluster/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration reaper_interval = std::chrono::seconds{30};

std::optional<std::int64_t> environment_number(const client::StartTask& effect,
                                               std::string_view name) {
    for (const auto& [variable, value] : effect.environment) {
        if (variable != name) continue;
        std::int64_t number = 0;
        const auto [end, error] =
            std::from_chars(value.data(), value.data() + value.size(), number);
        if (error == std::errc{} && end == value.data() + value.size()) return number;
    }
    return std::nullopt;
}

std::optional<std::pair<Duration, int>> asked_end(const client::StartTask& effect) {
    const auto run_for = environment_number(effect, "SIM_RUN_FOR_NS");
    if (!run_for) return std::nullopt;
    return std::pair{Duration{*run_for},
                     static_cast<int>(environment_number(effect, "SIM_EXIT_CODE").value_or(0))};
}

std::string handle_text(const client::TaskKey& key) {
    return key.allocation.text() + "/" + key.task + "/" + std::to_string(key.attempt);
}

client::ScriptPtr reload_script() {
    auto script = std::make_shared<schema::ChangeScript>();
    script->set_command("local/reload");
    return script;
}

}  // namespace

// A start that an earlier agent has begun is reported when it ends.
bool NodeProcess::attach_task(World& world, const client::StartTask& effect) {
    const client::TaskKey& key = effect.key;
    const auto task = tasks_.find(key);
    if (task == tasks_.end()) return launching_.contains(key);
    const auto exit = task->second.running ? std::nullopt : std::optional{task->second.status};
    tell(world, client::TaskStarted{key, {effect.task->driver(), handle_text(key)}});
    if (exit) tell(world, client::TaskExited{key, *exit});
    return true;
}

void NodeProcess::start_task(World& world, const client::StartTask& effect) {
    check_may_start(world, effect.key);
    if (environment_number(effect, "SIM_BRIDGE") && !networks_.exists(effect.key.allocation)) {
        world.fail("network", "task \"" + effect.key.task + "\" of " + effect.allocation->name() +
                                  " is started without its network");
    }
    // A task that an earlier agent process has started needs no image pull.
    const bool is_there = tasks_.contains(effect.key);
    const Duration pull = is_there ? Duration{} : time_to_pull(world, effect);
    if (pull != Duration{}) {
        // The pull runs inside the agent's process, so it is lost if the agent dies.
        world.after(pull, [number = number_, agent = agent_incarnation_, effect](World& later) {
            NodeProcess& node = later.nodes[number];
            if (node.agent_incarnation_ == agent) node.start_pulled_task(later, effect);
        });
        return;
    }
    start_pulled_task(world, effect);
}

Duration NodeProcess::time_to_pull(World& world, const client::StartTask& effect) {
    const Distribution& pull = world.scenario.world.tasks.pull;
    if (pull == Distribution{}) return Duration{};
    const auto [image, fresh] = images_.try_emplace(effect.job->name(), Instant{});
    if (fresh) {
        image->second = world.now() + pull.draw(prng_);
        world.marks.add("task.pulled");
    }
    if (image->second <= world.now()) return Duration{};
    tell_later(world, Duration{}, client::TaskProgress{effect.key, "Downloading image"});
    return image->second - world.now();
}

void NodeProcess::start_pulled_task(World& world, const client::StartTask& effect) {
    const bool broken = world.scenario.world.tasks.pull_failure.ppm != 0 &&
                        !tasks_.contains(effect.key) &&
                        world.scenario.world.tasks.pull_failure.happens(prng_);
    if (broken) {
        images_.erase(effect.job->name());
        failed_starts_.insert(effect.key);
        world.marks.add("task.pull_failed");
        return tell_later(world, Duration{},
                          client::TaskStartFailed{effect.key, "the image cannot be pulled", true});
    }
    if (world.now() < engine_away_until_) {
        return tell_later(
            world, Duration{},
            client::TaskStartFailed{effect.key, "the container engine does not answer", true});
    }
    const Duration delay = world.scenario.world.tasks.start.draw(prng_);
    if (world.scenario.world.tasks.start_failure.happens(prng_)) {
        failed_starts_.insert(effect.key);
        world.marks.add("task.start_failed");
        tell_later(world, delay,
                   client::TaskStartFailed{effect.key, "the simulated driver failed", true});
        return;
    }
    Order order{effect.key,
                effect.allocation,
                effect.task->driver(),
                asked_end(effect),
                environment_number(effect, "SIM_KEEPS_DATA").has_value(),
                world.now(),
                Duration{environment_number(effect, "SIM_READY_AFTER_NS").value_or(0)}};
    if (const auto hangs = environment_number(effect, "SIM_HANGS_AFTER_NS")) {
        order.hangs_after = Duration{*hangs};
    }
    if (broken_templates_.contains(effect.allocation->job_id())) order.hangs_after = Duration{};
    if (!effect.task->templates().empty() || integrations_.is_running()) order.task = effect.task;
    launching_.insert(effect.key);
    world.after(delay, [number = number_, machine = machine_incarnation_,
                        order = std::move(order)](World& later) {
        NodeProcess& node = later.nodes[number];
        if (node.machine_incarnation_ == machine) node.task_starts(later, order);
    });
}

void NodeProcess::task_starts(World& world, const Order& order) {
    const client::TaskKey& key = order.key;
    launching_.erase(key);
    in_progress_.setups.erase(key);
    // Skip the start if the agent that requested it has died and the restarted agent has destroyed
    // the task.
    const auto destroyed = destroyed_at_.find(key);
    if (destroyed != destroyed_at_.end() && destroyed->second >= order.asked_at) return;
    end_earlier_attempt(world, key);
    // Starting the same attempt twice attaches to the existing task, as the driver contract
    // requires.
    const auto [task, fresh] =
        tasks_.try_emplace(key, Task{order.allocation->job_id(), true, {}, next_task_});
    if (fresh) {
        ++next_task_;
        ++running_;
        has_run_.insert(key.allocation);
        first_starts_.try_emplace(key.allocation, world.now(world.endpoint_of_node(number_)));
        task->second.definition = order.task;
        world.census.add_tasks(task->second.job, 1);
        task->second.ready_at = world.now() + order.ready_after;
        if (order.hangs_after) task->second.hangs_at = world.now() + *order.hangs_after;
        world.note_probe_change(task->second.ready_at);
        if (order.hangs_after) world.note_probe_change(task->second.hangs_at);
        world.marks.add("task.started");
        world.trace.event(world.now(), "task.started", number_ + 1, fingerprint(handle_text(key)),
                          key.attempt);
        world.notify(&Observer::task_started, *this, *order.allocation, key);
        if (order.keeps_data) keep_data(world, *order.allocation, key.allocation);
        if (const auto end = own_end(world, order)) {
            world.after(end->first,
                        [number = number_, machine = machine_incarnation_, key,
                         process = task->second.number, code = end->second](World& later) {
                            NodeProcess& node = later.nodes[number];
                            if (node.machine_incarnation_ != machine) return;
                            node.task_ends(later, key, process, {code, 0, false, {}});
                        });
        }
    }
    tell(world, client::TaskStarted{key, {order.driver, handle_text(key)}});
    if (!task->second.running) tell(world, client::TaskExited{key, task->second.status});
}

bool NodeProcess::has_run_for(const World& world, const Uuid& allocation, Duration time) const {
    const auto start = first_starts_.find(allocation);
    const Instant now = world.now(world.endpoint_of_node(number_));
    return had_wall_run_limits_ || (start != first_starts_.end() && now - start->second >= time);
}

std::optional<std::pair<Duration, int>> NodeProcess::own_end(World& world, const Order& order) {
    if (order.end) return order.end;
    const TaskOptions& options = world.scenario.world.tasks;
    const std::uint64_t ppm =
        std::max(options.exit_chance.ppm, world.part<Perturbations>().task_exit_chance().ppm);
    if (ppm == 0) return std::nullopt;
    // With an exit probability of p per second, the time to exit is exponential with mean 1/p.
    const std::uint64_t mean_micros = 1'000'000'000'000ULL / ppm;
    const std::uint64_t scaled = (exponential_q32(prng_) >> 16) * mean_micros >> 16;
    const int code = options.exit_codes[prng_.below(options.exit_codes.size())];
    return std::pair{std::chrono::duration_cast<Duration>(std::chrono::microseconds{scaled}), code};
}

void NodeProcess::task_ends(World& world, const client::TaskKey& key, std::uint64_t number,
                            client::ExitStatus status) {
    const auto task = tasks_.find(key);
    if (task == tasks_.end() || !task->second.running || task->second.number != number) return;
    task->second.running = false;
    task->second.status = status;
    --running_;
    world.census.add_tasks(task->second.job, -1);
    world.marks.add(status.signal != 0      ? MarkName{"task.stopped"}
                    : status.exit_code == 0 ? MarkName{"task.completed"}
                                            : MarkName{"task.failed"});
    if (status.signal == 0 && status.exit_code == 0) exited_with_zero_.insert(key.allocation);
    world.trace.event(world.now(), "task.ended", number_ + 1, fingerprint(handle_text(key)),
                      static_cast<std::uint64_t>(status.exit_code));
    world.notify(&Observer::task_ended, *this, key, status);
    tell(world, client::TaskExited{key, status});
}

// If the container runtime is down, schedules `ask` for when the runtime is back and returns true.
bool NodeProcess::ask_again_later(World& world, std::function<void(World&, NodeProcess&)> ask) {
    if (world.now() >= engine_away_until_) return false;
    world.at(engine_away_until_,
             [number = number_, agent = agent_incarnation_, ask = std::move(ask)](World& later) {
                 NodeProcess& node = later.nodes[number];
                 if (node.agent_incarnation_ == agent) ask(later, node);
             });
    return true;
}

// An earlier attempt may be running although the container runtime never confirmed its start, or
// although a restarted agent failed to repeat the start. The driver contract requires the next
// attempt to kill the earlier one.
void NodeProcess::end_earlier_attempt(World& world, const client::TaskKey& key) {
    const auto other = other_attempt_at(key);
    if (!other || !(engine_restarted_ || failed_starts_.contains(*other))) return;
    task_ends(world, *other, tasks_.at(*other).number, {137, 9, false, {}});
}

// Kills tasks that belong to no allocation, as the container drivers do periodically.
void NodeProcess::reap(World& world) {
    if (!agent_runs() || world.now() < engine_away_until_) return reap_later(world);
    std::set<client::TaskKey> expected;
    for (const auto& allocation : allocations()) {
        for (const auto& task : allocation.tasks) {
            if (task.process_expected) expected.insert({allocation.id, task.name, task.attempt});
        }
    }
    for (const RunningTask& task : running_tasks()) {
        if (expected.contains(task.key)) continue;
        task_ends(world, task.key, task.started_number, {137, 9, false, {}});
    }
}

void NodeProcess::reap_later(World& world) {
    world.after(reaper_interval, [number = number_, machine = machine_incarnation_](World& later) {
        NodeProcess& node = later.nodes[number];
        if (node.machine_incarnation_ == machine) node.reap(later);
    });
}

void NodeProcess::restart_engine(World& world, Duration away) {
    engine_away_until_ = std::max(engine_away_until_, world.now() + away);
    engine_restarted_ = true;
    reap_later(world);
    world.trace.event(world.now(), "node.engine_away", number_ + 1, running_);
}

void NodeProcess::fill_disk(World& world, Duration lasting) {
    disk_full_until_ = std::max(disk_full_until_, world.now() + lasting);
    world.trace.event(world.now(), "node.disk_full", number_ + 1, running_);
    measure_disk(world);
}

void NodeProcess::change_templates(World& world, const std::string& job, Duration splay,
                                   ChangeMode mode, bool broken) {
    if (broken) {
        broken_templates_.insert(job);
    } else {
        broken_templates_.erase(job);
    }
    const bool rolls = std::ranges::any_of(
        world.scenario.jobs, [&](const JobLoad& load) { return load.id == job && load.rolls; });
    for (const auto& [key, task] : tasks_) {
        if (!task.running || task.job != job) continue;
        world.marks.add("task.changed");
        client::TaskFilesChanged change{key, splay, mode == ChangeMode::restart};
        change.rolling = rolls && change.restart;
        if (mode == ChangeMode::signal) change.signals = {"SIGHUP"};
        if (mode == ChangeMode::script) change.scripts = {reload_script()};
        tell_later(world, Duration{}, std::move(change));
    }
}

void NodeProcess::recover_task(World& world, const client::RecoverTask& effect) {
    const auto again = [effect](World& later, NodeProcess& node) {
        node.recover_task(later, effect);
    };
    if (ask_again_later(world, again)) return;
    const auto task = tasks_.find(effect.key);
    if (task == tasks_.end()) {
        world.marks.add("task.recovery_failed");
        tell_later(world, Duration{}, client::TaskRecoveryFailed{effect.key, "no such task"});
    } else if (task->second.running) {
        world.marks.add("task.recovered");
        tell_later(world, Duration{}, client::TaskRecovered{effect.key});
    } else {
        tell_later(world, Duration{}, client::TaskExited{effect.key, task->second.status});
    }
}

void NodeProcess::stop_task(World& world, const client::StopTask& effect) {
    if (effect.handle.driver.empty()) return interrupt_setup(world, effect.key);
    const auto again = [effect](World& later, NodeProcess& node) { node.stop_task(later, effect); };
    if (ask_again_later(world, again)) return;
    const auto task = tasks_.find(effect.key);
    if (task == tasks_.end()) return;
    const Duration graceful = world.scenario.world.tasks.stop.draw(prng_);
    const bool killed = graceful > effect.kill_timeout;
    const client::ExitStatus status{killed ? 137 : 143, killed ? 9 : 15, false, {}};
    world.after(std::min(graceful, effect.kill_timeout),
                [number = number_, machine = machine_incarnation_, key = effect.key,
                 process = task->second.number, status](World& later) {
                    NodeProcess& node = later.nodes[number];
                    if (node.machine_incarnation_ == machine)
                        node.task_ends(later, key, process, status);
                });
}

}  // namespace drover::sim
