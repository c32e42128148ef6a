// Runs one node agent engine for real: its thread, its durable state in RocksDB, the allocation
// directories, and tasks through the drivers. It decides nothing.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/client/allocation_dirs.hpp"
#include "agent/client/client_engine.hpp"
#include "agent/client/client_store.hpp"
#include "agent/client/disk/disk_watch.hpp"
#include "agent/client/disk/meter.hpp"
#include "agent/client/exec_sessions.hpp"
#include "agent/client/local_node.hpp"
#include "agent/client/plugins/plugins.hpp"
#include "agent/client/recovery/running_tasks.hpp"
#include "agent/client/task_sockets.hpp"
#include "agent/client/volumes/csi_host.hpp"
#include "agent/config/config.hpp"
#include "agent/rpc/ask_server.hpp"
#include "drivers/registry.hpp"
#include "io/runtime/elastic_pool.hpp"

namespace drover::agent {

class ConsulVault;
class Prober;
class Prestart;
class TaskManager;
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

    [[nodiscard]] ClientEngine& engine() { return engine_; }
    [[nodiscard]] LocalNode& node() { return node_; }
    [[nodiscard]] const ClientStore& store() const { return store_; }
    [[nodiscard]] const AllocationDirs& directories() const { return directories_; }
    [[nodiscard]] RunningTasks& running_tasks() { return running_; }
    [[nodiscard]] const Plugins& plugins() const { return plugins_; }
    [[nodiscard]] TaskSockets& task_sockets() { return task_sockets_; }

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
    // Reads or renews the node's identity. `then` is called once, from any thread, unless the agent
    // stops first.
    using OnIdentity = std::function<void(const Result<StoredJwt>&)>;
    void ask_identity(bool renews, OnIdentity then);
    [[nodiscard]] std::unique_ptr<ExecStream> run(ExecRequest request,
                                                      CommandReceiver receiver);

private:
    ClientHost(Config config, AskServer ask, Migrations::Open open_data);
    [[nodiscard]] Result<void> prepare(const std::string& http_address);
    [[nodiscard]] Result<void> restore();

    void perform(client::Client& engine, std::vector<client::Effect>& effects);
    void carry_out(client::Effect& effect);
    void send_request(const client::SendRequest& effect);
    // For the requests of templates and identities, which only the node's own cluster may answer.
    [[nodiscard]] AskServer ask_own_cluster();
    [[nodiscard]] std::function<void(client::DiskSpaceMeasured)> on_space_measured();
    void run_volume_plugin(const client::RunVolumePlugin& effect);
    void call_csi_plugin(const client::CallCsiPlugin& effect);
    void supervise_plugin(const client::SupervisePlugin& effect);
    void describe_plugins();
    void fetch_identity(const client::FetchIdentity& effect);
    [[nodiscard]] Result<void> prepare_external();
    void begin_external(std::set<std::string> allocations);
    void run_probe(client::RunProbe&& effect);

    // The parts refer to each other. The destructor stops all threads before it destroys a part.
    Config config_;
    AskServer ask_;
    ClientEngine engine_;
    metrics::NodeMeter meter_;
    ClientStore store_;
    Plugins plugins_;
    volumes::CsiCalls csi_calls_;
    drivers::DriverRegistry drivers_;
    LocalNode node_;
    std::unique_ptr<ConsulVault> external_;
    std::unique_ptr<Prestart> setups_;
    AllocationDirs directories_;
    RunningTasks running_;
    TaskSockets task_sockets_;
    std::unique_ptr<TaskManager> tasks_;
    std::atomic<bool> registered_{false};

    std::unique_ptr<Prober> prober_;
    ElasticPool work_;
    std::unique_ptr<DiskWatch> disk_watch_;
    ExecSessions commands_;
};

}  // namespace drover::agent
