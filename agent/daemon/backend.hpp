// Implements the interface through which the HTTP API uses the agent, by passing each call to the
// part that owns its subject.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "agent/api/http/backend.hpp"
#include "agent/daemon/live_config.hpp"
#include "agent/daemon/local_client.hpp"
#include "agent/daemon/mint.hpp"
#include "agent/daemon/rpc_port.hpp"
#include "agent/daemon/serf_port.hpp"
#include "agent/daemon/stream_router.hpp"

namespace drover::agent {

// A response may reach the API after the HTTP port has closed, so the backend is destroyed only
// after the server and the RPC port.
class AgentBackend final : public Backend {
public:
    struct Parts {
        Uuid node_id;
        LiveConfig& settings;
        OwnAddresses& addresses;
        Poller& poller;
        PortSecurity& security;
        WorkQueues& work;
        ServerHost* server;  // null on an agent without a server
        RpcPort& rpc;
        SerfPort& serf;
        LocalClient& client;
        StreamRouter& streams;
    };

    explicit AgentBackend(const Parts& parts) : parts_{parts} {}

    // Opens the audit log and registers peers_call. Call this before the HTTP port opens.
    [[nodiscard]] Result<void> prepare();
    // Detects whether the servers have ACLs enabled: only then do their responses name the caller.
    void follow_servers(const schema::Response& response);

    RequestHandle ask(server::RequestPtr request, OnResponse on_response) override {
        return parts_.rpc.ask(std::move(request), std::move(on_response));
    }
    void abandon(RequestHandle handle) override { parts_.rpc.abandon(handle); }
    bool queue_requests(const std::function<void()>& handle) override {
        return QueryRunner::queue_requests(handle);
    }
    void serve_queued() override { parts_.server->queries().serve_queued(); }

    const Config& config() const override { return parts_.settings.current(); }
    Result<void> reload() override;
    AgentFacts facts() const override;
    Uuid mint() override { return mint_id(); }

    bool offer(WorkQueues::Work work) override { return parts_.work.offer(std::move(work)); }
    bool offer_parsing(WorkQueues::Work work) override {
        return parts_.work.offer_parsing(std::move(work));
    }
    bool offer_serf_work(WorkQueues::Work work) override {
        return parts_.work.offer_dialling(std::move(work));
    }
    Poller& shared_poller() override { return parts_.poller; }

    Result<JoinOutcome> join_servers(const std::vector<std::string>& addresses) override {
        return parts_.serf.join_servers(addresses);
    }
    bool spread_force_leave(const std::string& name, bool prunes) override {
        return parts_.serf.spread_force_leave(name, prunes);
    }
    Result<GossipKeyReport> apply_key_request(const GossipKeyRequest& request) override {
        return parts_.serf.apply_key_request(request);
    }

    std::unique_ptr<FileStream> read_files(const Uuid& node, FileRequest request,
                                           FileReceiver receiver) override {
        return parts_.streams.read_files(node, std::move(request), std::move(receiver));
    }
    std::unique_ptr<FileStream> execute(const Uuid& node, TaskRequest request,
                                        FileReceiver receiver) override {
        return parts_.streams.execute(node, request, std::move(receiver));
    }
    std::unique_ptr<ExecStream> run(const Uuid& node, ExecRequest request,
                                    CommandReceiver receiver) override {
        return parts_.streams.run(node, std::move(request), std::move(receiver));
    }

private:
    const Parts parts_;
};

}  // namespace drover::agent
