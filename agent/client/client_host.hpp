// Runs one node agent engine for real: its thread, its durable state in RocksDB, the allocation
// directories, and tasks through the drivers. It decides nothing.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "agent/client/disk_watch.hpp"
#include "agent/client/exec_sessions.hpp"
#include "agent/client/fingerprint/meta.hpp"
#include "agent/client/meter.hpp"
#include "agent/client/migration.hpp"
#include "agent/client/network/networks.hpp"
#include "agent/client/plugins/plugins.hpp"
#include "agent/client/task_sockets.hpp"
#include "agent/client/volumes/csi_host.hpp"
#include "agent/config/config.hpp"
#include "agent/flight_recorder/recorded.hpp"
#include "agent/rpc/ask_server.hpp"
#include "agent/streams/task_requests.hpp"
#include "drivers/registry.hpp"
#include "drivers/shared/fingerprint/usage.hpp"
#include "engine/base/uuid.hpp"
#include "engine/client/boundary.hpp"
#include "engine/client/client.hpp"
#include "io/runtime/elastic_pool.hpp"
#include "io/runtime/engine_thread.hpp"
#include "io/store/store.hpp"

namespace drover::schema {
class Node;
}

namespace drover::agent {

class ConsulVault;
class Prober;
class Prestart;
struct PreparedTask;
struct StoredJwt;

class ClientHost {
public:
    // Fingerprints the machine, opens the state, restores the agent, and begins.
    [[nodiscard]] static Result<std::unique_ptr<ClientHost>> start(const Config& config,
                                                                   const std::string& http_address,
                                                                   AskServer ask,
                                                                   Migrations::Open open_data);
    // Leaves the tasks running, except in dev mode: what it leaves behind is nobody's.
    ~ClientHost();
    ClientHost(const ClientHost&) = delete;
    ClientHost& operator=(const ClientHost&) = delete;

    // The machine's addresses may have changed: where they have, the node is registered anew, and
    // its tasks go on. From one thread at a time.
    void moved(const std::string& http_address);
    // Looks for host volume plugins again, in the background.
    void reload_volume_plugins();
    [[nodiscard]] TaskSockets& task_sockets() { return task_sockets_; }
    [[nodiscard]] const Uuid& node_id() const { return node_id_; }
    // As it was last told to the servers.
    [[nodiscard]] std::shared_ptr<const schema::Node> node() const;
    // The same, once it tells all: a new node starts with what is learnt quickly.
    [[nodiscard]] std::shared_ptr<const schema::Node> complete_node_within(Duration patience) const;
    [[nodiscard]] bool registered() const { return registered_; }
    // As of the engine's last step.
    [[nodiscard]] client::Conditions conditions() const { return meter_.conditions(); }
    // Why the node cannot serve, for /v1/agent/health.
    [[nodiscard]] std::optional<std::string> health_problem() const {
        const client::Conditions now = conditions();
        if (!now.cluster_problem.empty()) return now.cluster_problem;
        if (!now.disk_problem.empty()) return now.disk_problem;
        return std::nullopt;
    }
    [[nodiscard]] const metrics::NodeMeter& meter() const { return meter_; }
    // What the engine has stored, for client::records::read(). It waits for the disk, as the next.
    [[nodiscard]] std::vector<std::pair<std::string, std::string>> stored_records() const;
    // Saves the changes (see NodeMeta::changed()); the node is then registered anew. This and the
    // next are for one thread at a time.
    [[nodiscard]] Result<void> change_meta(const std::string& changes);
    [[nodiscard]] const client::NodeMeta& meta() const { return meta_; }
    // Reads or renews the node's identity. `then` is called once, from any thread, unless the agent
    // stops first.
    using OnIdentity = std::function<void(const Result<StoredJwt>&)>;
    void ask_identity(bool renews, OnIdentity then);
    // Where the allocation's files are; empty where this node does not hold it.
    [[nodiscard]] std::string allocation_directory(const Uuid& allocation) const;
    // The result yields true once the task has ended and will not restart. The task is watched
    // while a copy of it exists. `on_end` runs on the engine's thread and must not block.
    [[nodiscard]] HasEnded watch_end(const Uuid& allocation, const std::string& task,
                                     std::function<void()> on_end = {});
    // Of its running tasks, as their drivers tell them. It may wait for a container engine.
    [[nodiscard]] drivers::MainProcesses main_processes(const Uuid& allocation);
    // By task, for the tasks whose driver measures them itself.
    [[nodiscard]] std::map<std::string, drivers::ReportedUsage> reported_usage(
        const Uuid& allocation);
    [[nodiscard]] const Plugins& plugins() const { return plugins_; }
    [[nodiscard]] std::vector<client::TaskKey> running_tasks();  // the latest attempt of each
    // `on_done` is called once, from any thread, unless the agent ends before.
    using OnDone = std::function<void(std::optional<Error>)>;
    void execute(const TaskRequest& request, OnDone on_done);
    // Calls `look` on the engine's thread, unless the agent ends before.
    void inspect(const std::function<void(const client::Client&)>& look) { engine_->visit(look); }
    [[nodiscard]] std::unique_ptr<ExecStream> run(ExecRequest request,
                                                      CommandReceiver receiver);

private:
    using Engine = io::EngineThread<Recorded<client::Client>, client::Input, client::Effect>;
    struct StartingTask {
        std::stop_source cancellation;
        std::shared_ptr<PreparedTask> prepared;  // only the step in progress uses it
    };
    struct EndWatch {
        Uuid allocation;
        std::string task;
        std::function<void()> on_end;
        std::atomic<bool> has_ended = false;
    };

    ClientHost(Config config, AskServer ask, Migrations::Open open_data);
    [[nodiscard]] Result<void> prepare(const std::string& http_address);
    [[nodiscard]] Result<void> restore();

    void perform(client::Client& engine, std::vector<client::Effect>& effects);
    void carry_out(client::Effect& effect);
    // Registers the node anew if `change` changes it. `change` runs with node_mutex_ held.
    void update_node(const std::function<void(schema::Node&)>& change);
    // Returns a callback for any thread that calls `then` on the engine's thread, unless the agent
    // has ended.
    [[nodiscard]] OnReply on_engine_thread(OnReply then);
    void send_request(const client::SendRequest& effect);
    void write_state(const client::WriteState& effect);
    void submit_state(io::KvBatch batch, client::StateWriteId write);
    [[nodiscard]] Result<void> reopen_store();
    // For the requests of templates and identities, which only the node's own cluster may answer.
    [[nodiscard]] AskServer ask_own_cluster();
    void prepare_ground(const client::PrepareGround& effect);
    void end_network(const client::EndNetwork& effect);
    void end_network(const std::string& allocation);
    // Tells the servers when a container engine has come or gone.
    void follow_engines();
    [[nodiscard]] std::function<void(client::DiskSpaceMeasured)> on_space_measured();
    // Both run periodically on a worker.
    void restore_firewall();
    void retry_network_plugins();
    // Adds what a new node left out at first.
    void complete_node();
    void find_leftovers(client::Config& engine) const;
    void destroy_ground(const client::DestroyGround& effect);
    // Runs a step of the start on a thread that may block.
    void run_for_start(const client::StartTask& start, std::stop_token given_up,
                       ElasticPool::Work work);
    [[nodiscard]] std::shared_ptr<StartingTask> starting_task(const client::TaskKey& key);
    void run_setup_step(client::RunSetupStep&& effect);
    void begin_setup(const client::StartTask& start, StartingTask& task);
    void cancel_setup(const client::CancelSetup& effect);
    void run_volume_plugin(const client::RunVolumePlugin& effect);
    void call_csi_plugin(const client::CallCsiPlugin& effect);
    void supervise_plugin(const client::SupervisePlugin& effect);
    void describe_plugins();
    void open_task_socket(const client::TaskKey& key, const std::string& driver);
    void fetch_identity(const client::FetchIdentity& effect);
    void start_task(client::StartTask&& effect);
    [[nodiscard]] std::function<void(std::string)> progress_of(const client::TaskKey& key,
                                                               const std::string& event_type);
    void launch_task(const client::StartTask& effect, const PreparedTask& prepared,
                     drivers::Driver& driver, const std::stop_token& given_up);
    [[nodiscard]] drivers::TaskSpec spec_of(const client::StartTask& effect,
                                            const PreparedTask& prepared) const;
    [[nodiscard]] bool attach_task(const client::StartTask& effect, drivers::Driver& driver);
    void recover_task(const client::RecoverTask& effect);
    void stop_task(const client::StopTask& effect);
    void destroy_task(const client::DestroyTask& effect);
    void signal_tasks(const client::SignalTasks& effect);
    void ask_engine(std::function<client::Input(client::AskId)> input, OnDone on_done);
    void check_end_watches(const client::Client& engine);
    void answer(client::AskId ask, std::optional<Error> error);
    void exited(const client::TaskKey& key, const drivers::TaskExit& exit);
    void run_scripts(const client::RunScripts& effect);
    [[nodiscard]] Result<void> prepare_external();
    void begin_external(std::set<std::string> allocations);
    void run_probe(client::RunProbe&& effect);
    void start_failed(const client::TaskKey& key, std::string reason, bool recoverable);
    void note_running(const client::TaskKey& key, const drivers::TaskHandle& handle);
    void end_tasks();
    [[nodiscard]] Result<std::unique_ptr<drivers::ExecSession>> exec_in_task(
        const Uuid& allocation, const std::string& task, const drivers::ExecCommand& command,
        drivers::ExecReceiver receiver);

    Config config_;
    AskServer ask_;
    Uuid node_id_;
    std::string node_name_;
    mutable std::mutex node_mutex_;
    std::shared_ptr<schema::Node> node_;
    std::set<std::string> unanswered_plugins_;  // guarded by node_mutex_
    client::NodeMeta meta_{config_.client.meta};
    metrics::NodeMeter meter_;
    std::unique_ptr<io::RocksStore> store_;
    mutable std::mutex store_mutex_;  // guards the pointer once the engine runs
    std::atomic<bool> store_failed_{false};
    Plugins plugins_;
    volumes::CsiCalls csi_calls_;
    drivers::DriverRegistry drivers_;
    std::unique_ptr<ConsulVault> external_;
    std::unique_ptr<Prestart> setups_;
    network::Networks networks_;
    std::atomic<bool> firewall_failed_{false};  // so that a lasting failure is logged once
    std::mutex running_mutex_;
    std::map<client::TaskKey, drivers::TaskHandle> running_;
    std::atomic<bool> registered_{false};
    std::promise<void> completed_;
    std::shared_future<void> all_known_{completed_.get_future()};

    // These belong to the engine's thread once it runs.
    bool is_complete_ = false;  // or being completed
    std::map<client::TaskKey, std::shared_ptr<StartingTask>> starting_;
    std::map<client::AskId, OnDone> asked_;
    std::uint64_t asks_{};
    std::vector<std::weak_ptr<EndWatch>> end_watches_;
    TaskSockets task_sockets_;
    Migrations arrivals_;

    std::unique_ptr<Prober> prober_;
    ElasticPool work_;
    std::shared_ptr<Engine> engine_;  // a late response holds a weak reference
    std::unique_ptr<DiskWatch> disk_watch_;
    ExecSessions commands_;
};

}  // namespace drover::agent
