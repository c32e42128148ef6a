// Runs the engine of engine/consul_vault on the HTTP loop's strand, and carries out its effects.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <vector>

#include "agent/client/consul_vault/mesh_sockets.hpp"
#include "agent/client/consul_vault/records.hpp"
#include "agent/client/task_dir/hook.hpp"
#include "agent/cloud/consul_vault_calls.hpp"
#include "agent/log/rate_limited.hpp"
#include "agent/rpc/ask_server.hpp"
#include "agent/streams/file_stream.hpp"
#include "engine/consul_vault/integrations.hpp"
#include "engine/schema/request.pb.h"
#include "io/runtime/worker_pool.hpp"

namespace drover::agent::external {

class EngineHost {
public:
    using OnLoggedIn = std::function<void(const std::optional<SetupFailure>&)>;
    using OnProgress = std::function<void(std::string)>;
    using OnSecret = std::function<void(const Result<consul_vault::Secret>&)>;
    using OnCheck = std::function<void(client::ProbeResult)>;
    using WatchEnd = std::function<HasEnded(const Uuid& allocation, const std::string& task,
                                            std::function<void()> on_end)>;
    // The hooks are called on the loop's strand.
    struct Hooks {
        std::function<void(const consul_vault::Attributes&)> on_attributes;
        WatchEnd watch_end;
        OnChange act;
    };

    // Restores the engine from its records.
    EngineHost(const Config& config, ExternalClusters clusters, const schema::Node& node,
               AskServer ask);
    ~EngineHost() { loop_.stop(); }
    EngineHost(const EngineHost&) = delete;
    EngineHost& operator=(const EngineHost&) = delete;

    // ---- for any thread

    [[nodiscard]] io::HttpLoop& loop() { return loop_; }
    [[nodiscard]] io::Strand& strand() { return loop_.strand(); }
    [[nodiscard]] const ExternalClusters& clusters() const { return clusters_; }
    [[nodiscard]] const consul_vault::Settings& settings() const { return engine_.settings(); }
    [[nodiscard]] const std::string& alloc_dir() const { return alloc_dir_; }
    [[nodiscard]] bool has_clusters() const {
        return !clusters_.consul.empty() || !clusters_.vault.empty();
    }
    // Returns null if the cluster is not configured.
    [[nodiscard]] const Endpoint* endpoint_of(const consul_vault::Cluster& cluster) const;
    [[nodiscard]] std::optional<consul_vault::Token> token_of(const consul_vault::TaskName& task,
                                                              Product product) const;
    [[nodiscard]] consul_vault::Attributes attributes() const;
    // Returns nothing unless the task has logged in to the mesh of a configured cluster.
    [[nodiscard]] std::optional<consul_vault::Token> mesh_token_of(
        const consul_vault::TaskName& task) const;
    [[nodiscard]] MeshAccess mesh_access(const consul_vault::TaskName& task,
                                         const std::string& cluster) const {
        return {clusters_.consul.at(cluster), attributes(), alloc_dir_, task};
    }
    [[nodiscard]] MeshSockets& sockets() { return sockets_; }
    void post(consul_vault::Input input);
    // Blocks until the condition holds or the time is up. Do not call this on the loop's strand.
    using Condition = std::function<bool(const consul_vault::Integrations&)>;
    void wait_until(Condition condition, Duration time_limit);

    // ---- for the loop's strand. The host fills in the id of each request.

    void begin(Hooks hooks, consul_vault::AllocationsRestored restored);
    void log_in(consul_vault::LogIn request, const std::stop_token& given_up,
                OnProgress on_progress, OnLoggedIn then);
    void fetch_secret(consul_vault::FetchSecret request, OnSecret then);
    void read_check(consul_vault::ReadCheck request, OnCheck then);

private:
    using StopCallback = std::stop_callback<std::function<void()>>;
    struct Login {
        OnProgress on_progress;
        OnLoggedIn then;
        std::unique_ptr<StopCallback> on_given_up;
    };

    void step(const consul_vault::Input& input);
    void finish_step(consul_vault::Effects effects);
    void carry_out(consul_vault::Effect& effect);
    void send(consul_vault::Send effect);
    void sign(const consul_vault::SignIdentity& effect);
    void watch_end(const consul_vault::WatchTaskEnd& effect);
    void end_login(const consul_vault::LoginEnded& effect);
    // Returns a function that posts an input, and that may outlive this object.
    [[nodiscard]] std::function<void(consul_vault::Input)> poster();
    [[nodiscard]] Records records_of(consul_vault::RecordKind kind) const;

    const ExternalClusters clusters_;
    const std::string alloc_dir_, records_dir_;
    const AskServer ask_;
    const schema::Request signing_envelope_;
    RateLimitedLog warnings_{"client.external"};
    io::HttpLoop loop_;
    // Only the loop's strand changes the engine, so it reads it without the mutex.
    mutable std::mutex mutex_;
    consul_vault::Integrations engine_;

    // The members below are used only on the loop's strand.
    Hooks hooks_;
    io::Strand::Timer wake_up_{};
    consul_vault::RequestId last_request_{};
    std::map<consul_vault::EffectId, io::HttpLoop::Ticket> calls_;
    std::map<consul_vault::EffectId, HasEnded> end_watches_;
    std::map<consul_vault::RequestId, Login> logins_;
    std::map<consul_vault::RequestId, OnSecret> secret_fetches_;
    std::map<consul_vault::RequestId, OnCheck> check_reads_;
    std::vector<std::function<bool()>> waiters_;  // each returns true when it has been served

    MeshSockets sockets_;
    io::WorkerPool bootstraps_{{.threads = 4}};  // last, because its work uses the other members
};

}  // namespace drover::agent::external
