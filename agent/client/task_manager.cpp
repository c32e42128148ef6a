#include "agent/client/task_manager.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "agent/client/fingerprint/devices.hpp"
#include "agent/client/ignored_options.hpp"
#include "agent/client/network/task_network.hpp"
#include "agent/client/prestart.hpp"
#include "agent/client/task_dir/crash_log.hpp"
#include "agent/client/task_spec.hpp"
#include "agent/client/templates/change_script.hpp"
#include "agent/log/log.hpp"
#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "engine/client/records/shared_job.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/client_state.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/schema/value.pb.h"

namespace drover::agent {
namespace {

drivers::TaskHandle to_driver(const client::TaskHandle& handle) {
    return {handle.driver, handle.opaque};
}

client::DriverNetworkPtr network_of(const drivers::TaskAddress& given) {
    if (given.address.empty()) return nullptr;
    auto network = std::make_shared<schema::DriverNetwork>();
    network->set_address(given.address);
    network->set_is_advertised(given.is_advertised);
    for (const auto& [label, port] : given.ports) {
        schema::IntPair& pair = *network->add_ports();
        pair.set_key(label);
        pair.set_value(port);
    }
    return network;
}

std::string denied_user_message(const schema::Task& task) {
    return "this node runs no task of " + task.driver() + " as user \"" + task.user() +
           "\": choose another user, or change \"user.denylist\" in the client's options";
}

// The children of a periodic or parameterized job share their parent's quota of threads.
std::string owner_of_start(const client::StartTask& start) {
    const std::string& job = start.allocation->job_id();
    return start.allocation->namespace_() + "/" + job.substr(0, job.find('/'));
}

}  // namespace

TaskManager::TaskManager(const Config& config, const LocalNode& node,
                         const drivers::DriverRegistry& drivers, const Plugins& plugins,
                         const network::Networks& networks, Prestart& prestart,
                         RunningTasks& running, TaskSockets& sockets, ClientEngine& engine,
                         ElasticPool& work)
    : config_{config},
      node_{node},
      drivers_{drivers},
      plugins_{plugins},
      networks_{networks},
      prestart_{prestart},
      running_{running},
      sockets_{sockets},
      engine_{engine},
      work_{work} {}

void TaskManager::cancel_starts() {
    for (const auto& [key, task] : starting_) task->cancellation.request_stop();
}

void TaskManager::note_running(const client::TaskKey& key, const drivers::TaskHandle& handle) {
    engine_.inspect([this, key](const client::Client&) { starting_.erase(key); });
    running_.add(key, handle);
}

void TaskManager::open_socket(const client::TaskKey& key, const std::string& driver) {
    if (driver == "mock_driver") return;  // its tasks have no process
    const drivers::AllocDir directory{config_.alloc_dir(), key.allocation.text()};
    sockets_.open(key, directory.secrets(key.task));
}

void TaskManager::exited(const client::TaskKey& key, const drivers::TaskExit& exit) {
    prestart_.ended(key);
    engine_.deliver(
        client::TaskExited{key, {exit.exit_code, exit.signal, exit.oom_killed, exit.error}});
}

// An empty reason tells the engine that the start was cancelled.
void TaskManager::start_failed(const client::TaskKey& key, std::string reason, bool recoverable) {
    engine_.inspect([this, key, reason = std::move(reason), recoverable](const client::Client&) {
        const auto start = starting_.extract(key);
        const bool is_cancelled = start && start.mapped()->cancellation.stop_requested();
        engine_.deliver(client::TaskStartFailed{key, is_cancelled ? "" : reason, recoverable});
    });
}

drivers::TaskSpec TaskManager::spec_of(const client::StartTask& effect,
                                       const PreparedTask& prepared) const {
    drivers::TaskSpec spec = make_spec(effect, prepared, config_);
    spec.network = task_network(effect, networks_);
    spec.node_id = node_.id().text();
    spec.node_name = node_.name();
    return spec;
}

// Reattaches to a task that a killed agent had already started. This runs before any artifact or
// template is written for the task.
bool TaskManager::attach(const client::StartTask& effect, drivers::Driver& driver) {
    const drivers::TaskSpec spec = spec_of(effect, {{*effect.task, {}}});
    const auto found = driver.attach(
        spec, [this, key = effect.key](const drivers::TaskExit& exit) { exited(key, exit); });
    if (!found || !*found) return false;  // the regular start reports any error
    const drivers::TaskHandle& handle = (*found)->handle;
    note_running(effect.key, handle);
    open_socket(effect.key, handle.driver);
    driver.watch_output(handle, progress_of(effect.key, client::output_gap_event));
    auto task = std::make_shared<schema::Task>(*effect.task);
    task->clear_env();
    for (const auto& [name, value] : effect.environment) {
        auto& pair = *task->add_env();
        pair.set_key(name);
        pair.set_value(value);
    }
    const client::TaskHandle reported{handle.driver, handle.opaque};
    const auto variables = prestart_.recovered({effect.key, reported, std::move(task)});
    engine_.deliver(
        client::TaskStarted{effect.key, reported, network_of((*found)->address), variables});
    prestart_.follow(effect.key);
    return true;
}

void TaskManager::run_for_start(const client::StartTask& start, std::stop_token given_up,
                                ElasticPool::Work work) {
    auto attributed = [allocation = start.key.allocation, work = std::move(work)] {
        const CrashScope working{allocation};
        work();
    };
    work_.deliver(ElasticPool::Lane::starts, owner_of_start(start), std::move(attributed),
                  std::move(given_up));
}

void TaskManager::begin_setup(const client::StartTask& start, StartingTask& task) {
    const std::string& name = start.task->driver();
    drivers::Driver* const driver = drivers_.find(name);
    if (driver == nullptr)
        return start_failed(start.key, "this node has no driver \"" + name + "\"", false);
    if (attach(start, *driver)) return;
    if (!drivers_.is_offered(name)) {
        return start_failed(start.key,
                            "the options of this node's client exclude the driver " + name, false);
    }
    task.prepared = prestart_.begin(start);
    if (config_.client.denies_user(name, start.task->user())) {
        return start_failed(
            start.key, task.prepared->redaction.apply(denied_user_message(*start.task)), false);
    }
    engine_.deliver(client::SetupStepEnded{start.key, client::SetupStep::attach});
}

std::shared_ptr<TaskManager::StartingTask> TaskManager::starting_task(const client::TaskKey& key) {
    std::shared_ptr<StartingTask>& task = starting_[key];
    if (!task) task = std::make_shared<StartingTask>();
    return task;
}

void TaskManager::run_setup_step(client::RunSetupStep&& effect) {
    const client::TaskKey key = effect.start->key;
    const auto task = starting_task(key);
    const auto run = [this, start = effect.start, task](ElasticPool::Work work) {
        run_for_start(*start, task->cancellation.get_token(), std::move(work));
    };
    if (effect.step == client::SetupStep::attach)
        return run([this, start = effect.start, task] { begin_setup(*start, *task); });
    const auto then = [this, key, step = effect.step](const Prestart::Step& done) {
        if (done) return engine_.deliver(client::SetupStepEnded{key, step});
        prestart_.ended(key);
        start_failed(key, done.error().reason, done.error().recoverable);
    };
    const auto request = std::make_shared<Prestart::Request>(
        Prestart::Request{std::move(effect), task->prepared, task->cancellation.get_token(), run,
                          progress_of(key, ""), progress_of(key, "Template"), then});
    run([this, request] { prestart_.run_step(request); });
}

void TaskManager::cancel_setup(const client::CancelSetup& effect) {
    starting_.erase(effect.key);
    work_.deliver([this, effect] { prestart_.ended(effect.key); });
}

void TaskManager::start(client::StartTask&& effect) {
    const auto task = starting_task(effect.key);
    // The effect is shared rather than copied, because its environment may be large.
    const auto start = std::make_shared<const client::StartTask>(std::move(effect));
    const std::stop_token given_up = task->cancellation.get_token();
    run_for_start(*start, given_up, [this, start, task, given_up] {
        if (!given_up.stop_requested()) {
            return launch(*start, *task->prepared, *drivers_.find(start->task->driver()), given_up);
        }
        prestart_.ended(start->key);
        start_failed(start->key, "", true);
    });
}

std::function<void(std::string)> TaskManager::progress_of(const client::TaskKey& key,
                                                          const std::string& event_type) {
    return [this, key, event_type](std::string message) {
        engine_.deliver(client::TaskProgress{key, std::move(message), event_type});
    };
}

void TaskManager::launch(const client::StartTask& effect, const PreparedTask& prepared,
                         drivers::Driver& driver, const std::stop_token& given_up) {
    drivers::TaskSpec spec = spec_of(effect, prepared);
    spec.on_progress = [report = progress_of(effect.key, ""), redaction = prepared.redaction](
                           const std::string& message) { report(redaction.apply(message)); };
    spec.given_up = given_up;
    for (const std::string& option : ignored_task_options(effect))
        spec.on_progress(option + " has no effect on this node: it needs Linux");
    const bool has_own_root = driver.capabilities().isolation != "none";
    if (const auto reserved = plugins_.reserve_devices(*effect.allocation, has_own_root, spec);
        !reserved) {
        prestart_.ended(effect.key);
        return start_failed(effect.key, reserved.error().message,
                            drivers::is_recoverable(reserved.error()));
    }
    open_socket(effect.key, effect.task->driver());
    auto started = driver.start(
        spec, [this, key = effect.key, redaction = prepared.redaction](drivers::TaskExit exit) {
            exit.error = redaction.apply(exit.error);
            exited(key, exit);
        });
    if (!started) {
        sockets_.close(effect.key);
        prestart_.ended(effect.key);
        return start_failed(effect.key, prepared.redaction.apply(started.error().message),
                            drivers::is_recoverable(started.error()));
    }
    note_running(effect.key, started->handle);
    driver.watch_output(started->handle, progress_of(effect.key, client::output_gap_event));
    prestart_.started(effect);
    const client::TaskHandle handle{started->handle.driver, started->handle.opaque};
    engine_.deliver(
        client::TaskStarted{effect.key, handle, network_of(started->address), prepared.variables});
    prestart_.follow(effect.key);
    if (!prepared.scripts.empty()) run_scripts({effect.key, handle, prepared.scripts});
}

void TaskManager::recover(const client::RecoverTask& effect) {
    work_.deliver(ElasticPool::Lane::general, effect.handle.driver, [this, effect] {
        const CrashScope working{effect.key.allocation};
        drivers::Driver* const driver = drivers_.owner_of(to_driver(effect.handle));
        if (driver == nullptr) {
            engine_.deliver(client::TaskRecoveryFailed{
                effect.key, "this node no longer has the driver \"" + effect.handle.driver + "\""});
            return;
        }
        driver->watch_output(to_driver(effect.handle),
                             progress_of(effect.key, client::output_gap_event));
        auto recovered = driver->recover(
            to_driver(effect.handle),
            [this, key = effect.key](const drivers::TaskExit& exit) { exited(key, exit); });
        using State = drivers::Recovered::State;
        if (!recovered) {
            engine_.deliver(client::TaskRecoveryFailed{effect.key, recovered.error().message});
        } else if (recovered->state == State::running) {
            note_running(effect.key, to_driver(effect.handle));
            open_socket(effect.key, effect.handle.driver);
            engine_.deliver(client::TaskRecovered{effect.key, prestart_.recovered(effect)});
            prestart_.follow(effect.key);
        } else if (recovered->state == State::exited) {
            exited(effect.key, recovered->exit);
        } else {
            engine_.deliver(client::TaskRecoveryFailed{effect.key, recovered->reason});
        }
    });
}

void TaskManager::signal(const client::SignalTasks& effect) {
    const std::string owner = effect.tasks.empty() ? "" : effect.tasks.front().second.driver;
    work_.deliver(ElasticPool::Lane::urgent, owner, [this, effect] {
        std::optional<Error> error;
        for (const auto& [key, handle] : effect.tasks) {
            drivers::Driver* const driver = drivers_.owner_of(to_driver(handle));
            if (driver == nullptr) continue;
            const auto sent = driver->signal(to_driver(handle), effect.signal);
            if (!sent && !error)
                error = Error{sent.error().code, key.task + ": " + sent.error().message};
        }
        engine_.inspect(
            [this, ask = effect.ask, error](const client::Client&) { engine_.answer(ask, error); });
    });
}

void TaskManager::run_scripts(const client::RunScripts& effect) {
    work_.deliver(ElasticPool::Lane::starts, "scripts of " + effect.key.task, [this, effect] {
        drivers::Driver* const driver = drivers_.owner_of(to_driver(effect.handle));
        if (driver == nullptr) return;
        for (const client::ScriptPtr& script : effect.scripts) {
            const auto done = run_in_task(*driver, to_driver(effect.handle), *script);
            engine_.deliver(
                client::ScriptEnded{effect.key, script, done ? "" : done.error().message});
        }
    });
}

void TaskManager::stop(const client::StopTask& effect) {
    if (effect.handle.driver.empty()) {
        if (starting_.contains(effect.key)) starting_.at(effect.key)->cancellation.request_stop();
        return;
    }
    work_.deliver(ElasticPool::Lane::urgent, effect.handle.driver, [this, effect] {
        drivers::Driver* const driver = drivers_.owner_of(to_driver(effect.handle));
        if (driver == nullptr) return;
        auto stopped = driver->stop(to_driver(effect.handle), effect.signal, effect.kill_timeout);
        if (!stopped)
            log(LogLevel::warn, "client.task", effect.key.task + ": " + stopped.error().message);
    });
}

void TaskManager::destroy(const client::DestroyTask& effect) {
    work_.deliver(ElasticPool::Lane::general, effect.handle.driver, [this, effect] {
        drivers::Driver* const driver = drivers_.owner_of(to_driver(effect.handle));
        if (driver == nullptr) return engine_.deliver(client::TaskDestroyed{effect.key});
        running_.remove(effect.key);
        sockets_.close(effect.key);
        prestart_.ended(effect.key);  // the exit may have been reported before the start
        if (auto destroyed = driver->destroy(to_driver(effect.handle)); !destroyed) {
            log(LogLevel::warn, "client.task", effect.key.task + ": " + destroyed.error().message);
        }
        engine_.deliver(client::TaskDestroyed{effect.key});
    });
}

}  // namespace drover::agent
