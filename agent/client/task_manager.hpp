// Sets up, starts, recovers, signals, stops and destroys tasks through their drivers. Call it on
// the engine's thread. The work runs in the pool, and its results reach the engine as inputs.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <stop_token>
#include <string>

#include "agent/client/client_engine.hpp"
#include "agent/client/local_node.hpp"
#include "agent/client/network/networks.hpp"
#include "agent/client/plugins/plugins.hpp"
#include "agent/client/recovery/running_tasks.hpp"
#include "agent/client/task_sockets.hpp"
#include "io/runtime/elastic_pool.hpp"

namespace drover::agent {

class Prestart;
struct PreparedTask;

class TaskManager {
public:
    TaskManager(const Config& config, const LocalNode& node, const drivers::DriverRegistry& drivers,
                const Plugins& plugins, const network::Networks& networks, Prestart& prestart,
                RunningTasks& running, TaskSockets& sockets, ClientEngine& engine,
                ElasticPool& work);

    void run_setup_step(client::RunSetupStep&& effect);
    void cancel_setup(const client::CancelSetup& effect);
    void start(client::StartTask&& effect);
    void recover(const client::RecoverTask& effect);
    void signal(const client::SignalTasks& effect);
    void run_scripts(const client::RunScripts& effect);
    void stop(const client::StopTask& effect);
    void destroy(const client::DestroyTask& effect);
    // For the agent's shutdown, after the engine has stopped.
    void cancel_starts();

private:
    struct StartingTask {
        std::stop_source cancellation;
        std::shared_ptr<PreparedTask> prepared;  // only the step in progress uses it
    };

    [[nodiscard]] std::shared_ptr<StartingTask> starting_task(const client::TaskKey& key);
    // Runs a step of the start on a thread that may block.
    void run_for_start(const client::StartTask& start, std::stop_token given_up,
                       ElasticPool::Work work);
    void begin_setup(const client::StartTask& start, StartingTask& task);
    [[nodiscard]] bool attach(const client::StartTask& effect, drivers::Driver& driver);
    void launch(const client::StartTask& effect, const PreparedTask& prepared,
                drivers::Driver& driver, const std::stop_token& given_up);
    [[nodiscard]] drivers::TaskSpec spec_of(const client::StartTask& effect,
                                            const PreparedTask& prepared) const;
    void open_socket(const client::TaskKey& key, const std::string& driver);
    [[nodiscard]] std::function<void(std::string)> progress_of(const client::TaskKey& key,
                                                               const std::string& event_type);
    void start_failed(const client::TaskKey& key, std::string reason, bool recoverable);
    void note_running(const client::TaskKey& key, const drivers::TaskHandle& handle);
    void exited(const client::TaskKey& key, const drivers::TaskExit& exit);

    const Config& config_;
    const LocalNode& node_;
    const drivers::DriverRegistry& drivers_;
    const Plugins& plugins_;
    const network::Networks& networks_;
    Prestart& prestart_;
    RunningTasks& running_;
    TaskSockets& sockets_;
    ClientEngine& engine_;
    ElasticPool& work_;
    // Only the engine's thread uses this.
    std::map<client::TaskKey, std::shared_ptr<StartingTask>> starting_;
};

}  // namespace drover::agent
