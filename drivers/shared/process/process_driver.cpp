#include "drivers/shared/process/process_driver.hpp"

#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "drivers/shared/executor/executor_client.hpp"
#include "drivers/shared/executor/local_command.hpp"
#include "drivers/shared/fingerprint/fingerprint.hpp"
#include "drivers/shared/process/exec_in_run.hpp"
#include "drivers/shared/process/user_environment.hpp"
#include "io/os/path.hpp"
#include "io/os/processes/open_files.hpp"
#include "io/os/processes/signals.hpp"

namespace drover::drivers {
namespace {

constexpr int default_stop_signal = interrupt_signal;

// An executor kills its task in time and then writes down how it ended. One that has not done so
// this much later, or has not even answered, hangs.
constexpr Duration kill_margin = std::chrono::seconds{1};
constexpr Duration record_patience = std::chrono::seconds{10};
constexpr Duration silent_patience = std::chrono::milliseconds{500};
constexpr Duration answer_patience_min = std::chrono::milliseconds{200};
constexpr Duration answer_patience_max = std::chrono::seconds{2};

std::uint64_t next_free_attempt(const std::string& task_dir) {
    const auto runs = runs_in(task_dir);
    return runs.empty() ? 1 : runs.rbegin()->first + 1;
}

std::string runs_of(const TaskSpec& spec) { return spec.task_dir + "/executor"; }

Result<RunDirectory> prepare_run(const TaskSpec& spec) {
    const std::string runs = runs_of(spec);
    const std::uint64_t attempt = spec.attempt ? *spec.attempt : next_free_attempt(spec.task_dir);
    // Only the agent's user may look inside: who can reach the socket can signal the task.
    if (auto made = make_directories(runs, 0700); !made) return tl::unexpected{made.error()};
    const std::string path = runs + "/" + std::to_string(attempt);
    if (auto made = make_directories(path, 0700); !made) return tl::unexpected{made.error()};
    return RunDirectory{path};
}

Result<void> check_spec(const TaskSpec& spec) {
    if (!is_plain_name(spec.task)) {
        return fail(Errc::invalid_argument,
                    "task name \"" + spec.task + "\" cannot be a file name; remove slashes");
    }
    if (!os::is_absolute(spec.task_dir) ||
        (!spec.logs.disabled && !os::is_absolute(spec.log_dir))) {
        return fail(Errc::invalid_argument,
                    "task \"" + spec.task + "\": its directories must be absolute paths");
    }
    for (const auto& [name, value] : spec.environment) {
        const bool usable = !name.empty() && name.find('=') == std::string::npos &&
                            name.find('\0') == std::string::npos &&
                            value.find('\0') == std::string::npos;
        if (!usable) {
            return fail(Errc::invalid_argument, "task \"" + spec.task +
                                                    "\": environment variable \"" + name +
                                                    "\" has a name or value no process can take");
        }
    }
    return {};
}

Result<void> check_hard_limits(const TaskOrder& order) {
    const bool has_own_group = !order.control_groups.empty() && order.joins.empty();
    if (has_own_group || (order.processors <= 0 && order.processes_max <= 0)) return {};
    return fail(Errc::unsupported,
                "cpu_hard_limit and pids_limit need a control group of the task's own: remove "
                "them, or choose nodes whose attribute os.cgroups.usable is true");
}

std::string lost_reason(const std::optional<TaskRecord>& task) {
    if (!task) return "the executor ended before the task started";
    if (boot_id().empty()) {
        return "the executor was killed or the host was restarted; how the task ended is unknown";
    }
    if (task->process.boot != boot_id()) {
        return "the host was restarted while the task ran; how it ended is unknown";
    }
    return "the executor was killed while the task ran; how it ended is unknown";
}

// How a task ended whose executor has ended. Nothing of it runs once this returns.
TaskExit final_exit(const RunDirectory& run) {
    if (auto exit = run.exit()) return *exit;
    const auto task = run.task();
    TaskExit lost;
    lost.error = lost_reason(task);
    if (auto ended = end_run(run); !ended) lost.error += "; " + ended.error().message;
    lost.finished_at = wall_now();
    return lost;
}

}  // namespace

ProcessDriver::ProcessDriver(std::string name, ExecutorLaunch launch)
    : name_{std::move(name)}, launch_{std::move(launch)} {}

Result<RunDirectory> ProcessDriver::run_of(const TaskHandle& handle) const {
    if (handle.driver != name_ || !os::is_absolute(handle.opaque)) {
        return fail(Errc::invalid_argument, "handle \"" + handle.opaque + "\" of driver \"" +
                                                handle.driver + "\" is not one of " + name_);
    }
    return RunDirectory{handle.opaque};
}

Result<TaskOrder> ProcessDriver::complete_order_of(const TaskSpec& spec) const {
    if (auto checked = check_spec(spec); !checked) return tl::unexpected{checked.error()};
    TaskOrder order;
    order.alloc_id = spec.alloc_id;
    order.task = spec.task;
    order.task_dir = spec.task_dir;
    order.directory = spec.task_dir;
    for (const auto& [name, value] : spec.environment) {
        order.environment.push_back(name + "=" + value);
    }
    order.user = spec.user;
    order.log_dir = spec.log_dir;
    order.logs = spec.logs;
    order.stop_signal = stop_signal(spec.kill_signal, default_stop_signal);
    order.stop_timeout = std::max(spec.kill_timeout, Duration{});
    order.open_files = open_files_of_tasks();
    order.cores = spec.limits.cores;
    order.cpu_mhz = spec.limits.cpu_mhz;
    order.memory_mib = spec.limits.memory_mib;
    order.memory_max_mib = spec.limits.memory_max_mib;
    order.control_groups = spec.control_groups;
    order.network = spec.network.namespace_path;
    if (auto described = describe(spec, order); !described) {
        return tl::unexpected{described.error()};
    }
    return order;
}

void ProcessDriver::read_hard_limits(ConfigReader& reader, TaskOrder& order) {
    order.processes_max = reader.number("pids_limit").value_or(0);
    if (reader.truth("cpu_hard_limit").value_or(false)) {
        order.processors =
            static_cast<double>(order.cpu_mhz) / static_cast<double>(mhz_of_a_core());
    }
}

Result<void> ProcessDriver::validate(const TaskSpec& spec) const {
    return complete_order_of(spec).map([](const TaskOrder&) {});
}

Result<void> ProcessDriver::watch(const RunDirectory& run, ExitCallback on_exit) {
    return watcher_.watch(run.path(), run.executor().value_or(ProcessId{}),
                          [run, on_exit = std::move(on_exit)] { on_exit(final_exit(run)); });
}

Result<std::optional<StartedTask>> ProcessDriver::attach(const TaskSpec& spec,
                                                         ExitCallback on_exit) {
    if (!spec.attempt) return std::nullopt;
    const RunDirectory run{runs_of(spec) + "/" + std::to_string(*spec.attempt)};
    if (run.executor_lives()) wait_until_begun(run);
    const auto task = run.task();
    if (!task) return std::nullopt;
    if (auto watched = watch(run, std::move(on_exit)); !watched) {
        return tl::unexpected{watched.error()};
    }
    return StartedTask{TaskHandle{name_, run.path()}, task->process.pid, task->started_at};
}

Result<StartedTask> ProcessDriver::start(const TaskSpec& spec, ExitCallback on_exit) {
    auto order = complete_order_of(spec);
    if (!order) return tl::unexpected{order.error()};
    if (auto allowed = allow(*order); !allowed) return tl::unexpected{allowed.error()};
    if (auto kept = check_hard_limits(*order); !kept) return tl::unexpected{kept.error()};
    if (auto begun = attach(spec, on_exit); !begun) {
        return tl::unexpected{begun.error()};
    } else if (*begun) {
        return std::move(**begun);
    }
    auto run = prepare_run(spec);
    if (!run) return tl::unexpected{run.error()};
    if (auto ended = end_runs(spec.task_dir); !ended) return tl::unexpected{ended.error()};
    const bool has_own_root = order->isolation.has_value();
    if (auto given = let_user_in(spec.task_dir, order->user, has_own_root); !given) {
        return tl::unexpected{given.error()};
    }
    add_user_environment(*order);
    make_local_command_executable(*order);
    const auto started =
        launch_executor(launch_.executor_command, *run, *order, launch_.start_timeout);
    if (!started) {
        (void)remove_tree(run->path());
        return tl::unexpected{started.error()};
    }
    if (auto watched = watch(*run, std::move(on_exit)); !watched) {
        (void)end_run(*run);
        return tl::unexpected{watched.error()};
    }
    return StartedTask{TaskHandle{name_, run->path()}, started->pid, started->started_at};
}

Result<Recovered> ProcessDriver::recover(const TaskHandle& handle, ExitCallback on_exit) {
    const auto run = run_of(handle);
    if (!run) return tl::unexpected{run.error()};
    Recovered found;
    const auto task = run->task();
    if (task) {
        found.pid = task->process.pid;
        found.started_at = task->started_at;
    }
    const bool lives = run->executor_lives();
    // Asked after the lock: an executor that lets go of it has written the exit before.
    if (const auto exit = run->exit()) {
        found.state = Recovered::State::exited;
        found.exit = *exit;
    } else if (lives) {
        found.state = Recovered::State::running;
        if (auto watched = watch(*run, std::move(on_exit)); !watched) {
            return tl::unexpected{watched.error()};
        }
    } else {
        found.state = Recovered::State::gone;
        found.reason =
            run->exists() ? final_exit(*run).error : run->path() + " does not exist any more";
    }
    return found;
}

Result<void> ProcessDriver::stop(const TaskHandle& handle, const std::string& signal,
                                 Duration kill_timeout) {
    const auto run = run_of(handle);
    if (!run) return tl::unexpected{run.error()};
    const int number = stop_signal(signal, default_stop_signal);
    // A century is as good as never, and the clock can still count it.
    const Duration timeout =
        std::clamp<Duration>(kill_timeout, Duration{}, std::chrono::hours{24 * 36500});
    const auto end = ExitWatcher::Clock::now() + timeout;
    end_by(*run, end + kill_margin, record_patience);
    const Duration patience = std::clamp(timeout / 2, answer_patience_min, answer_patience_max);
    if (ask_to_stop(*run, number, timeout, patience)) return {};
    if (const auto task = run->task()) signal_process(task->process, number);
    end_by(*run, end, silent_patience);
    return {};
}

void ProcessDriver::end_by(const RunDirectory& run, ExitWatcher::Clock::time_point at,
                           Duration patience) {
    watcher_.remind(run.path(), at, [this, run, patience] {
        kill_task(run);
        watcher_.remind(run.path(), ExitWatcher::Clock::now() + patience, [run] {
            if (const auto executor = run.executor()) signal_process(*executor, kill_signal);
        });
    });
}

Result<void> ProcessDriver::signal(const TaskHandle& handle, const std::string& name) {
    const auto run = run_of(handle);
    if (!run) return tl::unexpected{run.error()};
    const auto number = parse_signal(name);
    if (!number) return tl::unexpected{number.error()};
    return ask_to_signal(*run, *number);
}

Result<void> ProcessDriver::destroy(const TaskHandle& handle) {
    const auto run = run_of(handle);
    if (!run) return tl::unexpected{run.error()};
    watcher_.forget(run->path());
    if (auto ended = end_run(*run); !ended) return ended;
    return remove_tree(run->path());
}

Result<std::unique_ptr<ExecSession>> ProcessDriver::exec(const TaskHandle& handle,
                                                         const ExecCommand& command,
                                                         ExecReceiver receiver) {
    const auto run = run_of(handle);
    if (!run) return tl::unexpected{run.error()};
    const auto task = run->task();
    if (!task || run->exit()) return fail(Errc::not_found, "the task has ended");
    return exec_in_run(launch_.exec_helper_command, *run, *task, command, std::move(receiver));
}

Result<TaskStatus> ProcessDriver::inspect(const TaskHandle& handle) {
    const auto run = run_of(handle);
    if (!run) return tl::unexpected{run.error()};
    TaskStatus status;
    status.state = run->executor_lives() ? TaskStatus::State::running : TaskStatus::State::unknown;
    if (const auto task = run->task()) {
        status.pid = task->process.pid;
        status.started_at = task->started_at;
    }
    if (const auto exit = run->exit()) {
        status.state = TaskStatus::State::exited;
        status.exit = *exit;
    }
    return status;
}

}  // namespace drover::drivers
