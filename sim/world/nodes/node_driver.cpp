#include "sim/world/nodes/node_driver.hpp"

#include <algorithm>
#include <charconv>

#include "engine/client/records/shared_job.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/task.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration script_time_max = std::chrono::milliseconds{500};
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

client::ScriptPtr reload_script() {
    auto script = std::make_shared<schema::ChangeScript>();
    script->set_command("local/reload");
    return script;
}

}  // namespace

// A start that an earlier agent has begun is reported when it ends.
bool NodeDriver::attach(World& world, const client::StartTask& effect) {
    NodeProcess& node = world.nodes[node_];
    const client::TaskKey& key = effect.key;
    const auto* const task = node.tasks.find(key);
    if (task == nullptr) return launching_.contains(key);
    const auto exit = task->running ? std::nullopt : std::optional{task->status};
    node.tell(world, client::TaskStarted{key, {effect.task->driver(), handle_text(key)}});
    if (exit) node.tell(world, client::TaskExited{key, *exit});
    return true;
}

void NodeDriver::start(World& world, const client::StartTask& effect) {
    NodeProcess& node = world.nodes[node_];
    node.cleanups.check_may_start(world, effect.key);
    const bool needs_network = environment_number(effect, "SIM_BRIDGE").has_value();
    if (needs_network) world.judge("network");
    if (needs_network && !node.networks.exists(effect.key.allocation)) {
        world.fail("network", "task \"" + effect.key.task + "\" of " + effect.allocation->name() +
                                  " is started without its network");
    }
    // A task that an earlier agent process has started needs no image pull.
    const bool is_there = node.tasks.find(effect.key) != nullptr;
    const Duration pull = is_there ? Duration{} : time_to_pull(world, effect);
    if (pull != Duration{}) {
        // The pull runs inside the agent's process, so it is lost if the agent dies.
        world.after(pull, [number = node_, agent = node.agent_incarnation(), effect](World& later) {
            NodeProcess& same = later.nodes[number];
            if (same.agent_incarnation() == agent) same.driver.start_pulled(later, effect);
        });
        return;
    }
    start_pulled(world, effect);
}

Duration NodeDriver::time_to_pull(World& world, const client::StartTask& effect) {
    NodeProcess& node = world.nodes[node_];
    const Distribution& pull = world.scenario.world.tasks.pull;
    if (pull == Distribution{}) return Duration{};
    const auto [image, fresh] = images_.try_emplace(effect.job->name(), Instant{});
    if (fresh) {
        image->second = world.now() + pull.draw(node.prng());
        world.marks.add("task.pulled");
    }
    if (image->second <= world.now()) return Duration{};
    node.tell_later(world, Duration{}, client::TaskProgress{effect.key, "Downloading image"});
    return image->second - world.now();
}

void NodeDriver::start_pulled(World& world, const client::StartTask& effect) {
    NodeProcess& node = world.nodes[node_];
    const bool broken = world.scenario.world.tasks.pull_failure.ppm != 0 &&
                        node.tasks.find(effect.key) == nullptr &&
                        world.scenario.world.tasks.pull_failure.happens(node.prng());
    if (broken) {
        images_.erase(effect.job->name());
        failed_starts_.insert(effect.key);
        world.marks.add("task.pull_failed");
        return node.tell_later(
            world, Duration{},
            client::TaskStartFailed{effect.key, "the image cannot be pulled", true});
    }
    if (world.now() < runtime_back_at_) {
        return node.tell_later(
            world, Duration{},
            client::TaskStartFailed{effect.key, "the container engine does not answer", true});
    }
    const char* const time = effect.key.attempt > 1 && environment_number(effect, "SIM_RESTART_NS")
                                 ? "SIM_RESTART_NS"
                                 : "SIM_START_NS";
    const Duration delay = world.scenario.world.tasks.start.draw(node.prng()) +
                           Duration{environment_number(effect, time).value_or(0)};
    if (world.scenario.world.tasks.start_failure.happens(node.prng())) {
        failed_starts_.insert(effect.key);
        world.marks.add("task.start_failed");
        node.tell_later(world, delay,
                        client::TaskStartFailed{effect.key, "the simulated driver failed", true});
        return;
    }
    Launch launch{effect.key,
                  effect.allocation,
                  effect.task->driver(),
                  asked_end(effect),
                  environment_number(effect, "SIM_KEEPS_DATA").has_value(),
                  world.now(),
                  Duration{environment_number(effect, "SIM_READY_AFTER_NS").value_or(0)}};
    if (const auto hangs = environment_number(effect, "SIM_HANGS_AFTER_NS")) {
        launch.hangs_after = Duration{*hangs};
    }
    launch.stop_time = Duration{environment_number(effect, "SIM_STOP_NS").value_or(0)};
    if (broken_templates_.contains(effect.allocation->job_id())) launch.hangs_after = Duration{};
    if (!effect.task->templates().empty() || node.integrations.is_running())
        launch.task = effect.task;
    launching_.insert(effect.key);
    world.after(delay, [number = node_, machine = node.machine_incarnation(),
                        launch = std::move(launch)](World& later) {
        NodeProcess& same = later.nodes[number];
        if (same.machine_incarnation() == machine) same.driver.finish_start(later, launch);
    });
}

void NodeDriver::finish_start(World& world, const Launch& launch) {
    NodeProcess& node = world.nodes[node_];
    const client::TaskKey& key = launch.key;
    launching_.erase(key);
    node.setup.forget(key);
    // Skip the start if the agent that requested it has died and the restarted agent has destroyed
    // the task.
    const auto destroyed = destroyed_at_.find(key);
    if (destroyed != destroyed_at_.end() && destroyed->second >= launch.requested_at) return;
    end_earlier_attempt(world, key);
    // Starting the same attempt twice attaches to the existing task, as the driver contract
    // requires.
    if (node.tasks.find(key) == nullptr) spawn(world, launch);
    const NodeTasks::Task& task = *node.tasks.find(key);
    node.tell(world, client::TaskStarted{key, {launch.driver, handle_text(key)}});
    if (!task.running) node.tell(world, client::TaskExited{key, task.status});
}

void NodeDriver::spawn(World& world, const Launch& launch) {
    NodeProcess& node = world.nodes[node_];
    const client::TaskKey& key = launch.key;
    NodeTasks::Task task{.job = launch.allocation->job_id(),
                         .ready_at = world.now() + launch.ready_after,
                         .definition = launch.task,
                         .stop_time = launch.stop_time};
    if (launch.hangs_after) task.hangs_at = world.now() + *launch.hangs_after;
    node.directories.note_run(world, key.allocation);
    const std::uint64_t process = node.tasks.start(world, key, task, *launch.allocation);
    if (launch.keeps_data) node.data.keep(world, *launch.allocation, key.allocation);
    const auto end = own_end(world, launch);
    if (!end) return;
    world.after(end->first, [number = node_, machine = node.machine_incarnation(), key, process,
                             code = end->second](World& later) {
        NodeProcess& same = later.nodes[number];
        if (same.machine_incarnation() == machine)
            same.tasks.end(later, key, process, {code, 0, false, {}});
    });
}

std::optional<std::pair<Duration, int>> NodeDriver::own_end(World& world, const Launch& launch) {
    NodeProcess& node = world.nodes[node_];
    if (launch.end) return launch.end;
    const TaskOptions& options = world.scenario.world.tasks;
    const std::uint64_t ppm =
        std::max(options.exit_chance.ppm, world.part<Perturbations>().task_exit_chance().ppm);
    if (ppm == 0) return std::nullopt;
    // With an exit probability of p per second, the time to exit is exponential with mean 1/p.
    const std::uint64_t mean_micros = 1'000'000'000'000ULL / ppm;
    const std::uint64_t scaled = (exponential_q32(node.prng()) >> 16) * mean_micros >> 16;
    const int code = options.exit_codes[node.prng().below(options.exit_codes.size())];
    return std::pair{std::chrono::duration_cast<Duration>(std::chrono::microseconds{scaled}), code};
}

// An earlier attempt may be running although the container runtime never confirmed its start, or
// although a restarted agent failed to repeat the start. The driver contract requires the next
// attempt to kill the earlier one.
void NodeDriver::end_earlier_attempt(World& world, const client::TaskKey& key) {
    NodeProcess& node = world.nodes[node_];
    const auto other = node.tasks.other_attempt_at(key);
    if (!other || !(has_runtime_restarted_ || failed_starts_.contains(*other))) return;
    node.tasks.end(world, *other, node.tasks.find(*other)->number, {137, 9, false, {}});
}

void NodeDriver::recover(World& world, const client::RecoverTask& effect) {
    NodeProcess& node = world.nodes[node_];
    const auto again = [effect](World& later, NodeProcess& same) {
        same.driver.recover(later, effect);
    };
    if (retry_when_back(world, again)) return;
    const auto* const task = node.tasks.find(effect.key);
    if (task == nullptr) {
        world.marks.add("task.recovery_failed");
        node.tell_later(world, Duration{}, client::TaskRecoveryFailed{effect.key, "no such task"});
    } else if (task->running) {
        world.marks.add("task.recovered");
        node.tell_later(world, Duration{}, client::TaskRecovered{effect.key});
    } else {
        node.tell_later(world, Duration{}, client::TaskExited{effect.key, task->status});
    }
}

void NodeDriver::stop(World& world, const client::StopTask& effect) {
    NodeProcess& node = world.nodes[node_];
    if (effect.handle.driver.empty()) return node.setup.interrupt(world, effect.key);
    const auto again = [effect](World& later, NodeProcess& same) {
        same.driver.stop(later, effect);
    };
    if (retry_when_back(world, again)) return;
    const auto* const task = node.tasks.find(effect.key);
    if (task == nullptr) return;
    node.tasks.note_kill_signal(effect.key);
    const Duration graceful = world.scenario.world.tasks.stop.draw(node.prng()) + task->stop_time;
    const bool killed = graceful > effect.kill_timeout;
    const client::ExitStatus status{killed ? 137 : 143, killed ? 9 : 15, false, {}};
    world.after(std::min(graceful, effect.kill_timeout),
                [number = node_, machine = node.machine_incarnation(), key = effect.key,
                 process = task->number, status](World& later) {
                    NodeProcess& same = later.nodes[number];
                    if (same.machine_incarnation() == machine)
                        same.tasks.end(later, key, process, status);
                });
}

// The host answers for the engine. Signals that nobody has asked for have the id 0.
void NodeDriver::signal(World& world, const client::SignalTasks& effect) {
    NodeProcess& node = world.nodes[node_];
    bool has_failed = false;
    for (const auto& [key, handle] : effect.tasks) {
        const bool runs = node.tasks.is_running(key);
        if (runs) world.marks.add("task.signalled");
        has_failed = has_failed || !runs;
    }
    if (effect.ask != client::AskId{}) node.requests.answer(world, effect.ask, has_failed);
}

void NodeDriver::run_scripts(World& world, const client::RunScripts& effect) {
    NodeProcess& node = world.nodes[node_];
    Duration delay{};
    for (const client::ScriptPtr& script : effect.scripts) {
        delay += node.prng().between(Duration{}, script_time_max);
        node.after(world, delay, [key = effect.key, script](World& later, NodeProcess& same) {
            const bool runs = same.tasks.is_running(key);
            if (runs) later.marks.add("task.script_ran");
            const char* const result = script->command() == "fail" ? "exit code 1" : "";
            same.tell(later,
                      client::ScriptEnded{key, script, runs ? result : "the task has ended"});
        });
    }
}

void NodeDriver::change_templates(World& world, const std::string& job, Duration splay,
                                  ChangeMode mode, bool broken) {
    NodeProcess& node = world.nodes[node_];
    if (broken) {
        broken_templates_.insert(job);
    } else {
        broken_templates_.erase(job);
    }
    const bool rolls = std::ranges::any_of(
        world.scenario.jobs, [&](const JobLoad& load) { return load.id == job && load.rolls; });
    for (const auto& [key, task] : node.tasks.all()) {
        if (!task.running || task.job != job) continue;
        world.marks.add("task.changed");
        client::TaskFilesChanged change{key, splay, mode == ChangeMode::restart};
        change.rolling = rolls && change.restart;
        if (mode == ChangeMode::signal) change.signals = {"SIGHUP"};
        if (mode == ChangeMode::script) change.scripts = {reload_script()};
        node.tell_later(world, Duration{}, std::move(change));
    }
}

void NodeDriver::restart_runtime(World& world, Duration away) {
    runtime_back_at_ = std::max(runtime_back_at_, world.now() + away);
    has_runtime_restarted_ = true;
    reap_later(world);
    world.trace.event(world.now(), "node.engine_away", node_ + 1,
                      world.nodes[node_].tasks.running_count());
}

// If the container runtime is down, schedules `call` for when the runtime is back and returns true.
bool NodeDriver::retry_when_back(World& world, std::function<void(World&, NodeProcess&)> call) {
    if (world.now() >= runtime_back_at_) return false;
    world.at(runtime_back_at_, [number = node_, agent = world.nodes[node_].agent_incarnation(),
                                call = std::move(call)](World& later) {
        NodeProcess& node = later.nodes[number];
        if (node.agent_incarnation() == agent) call(later, node);
    });
    return true;
}

// Kills tasks that belong to no allocation, as the container drivers do periodically.
void NodeDriver::reap(World& world) {
    NodeProcess& node = world.nodes[node_];
    if (!node.agent_runs() || world.now() < runtime_back_at_) return reap_later(world);
    std::set<client::TaskKey> expected;
    for (const auto& allocation : node.allocations()) {
        for (const auto& task : allocation.tasks) {
            if (task.process_expected) expected.insert({allocation.id, task.name, task.attempt});
        }
    }
    for (const RunningTask& task : node.tasks.running()) {
        if (expected.contains(task.key)) continue;
        node.tasks.end(world, task.key, task.started_number, {137, 9, false, {}});
    }
}

void NodeDriver::reap_later(World& world) {
    world.after(reaper_interval,
                [number = node_, machine = world.nodes[node_].machine_incarnation()](World& later) {
                    NodeProcess& node = later.nodes[number];
                    if (node.machine_incarnation() == machine) node.driver.reap(later);
                });
}

void NodeDriver::destroy(World& world, const client::TaskKey& key) {
    destroyed_at_[key] = world.now();
    world.nodes[node_].tasks.erase(world, key);
}

}  // namespace drover::sim
