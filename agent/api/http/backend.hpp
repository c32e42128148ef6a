// What the HTTP API needs from the agent behind it: a way to ask servers, facts about this agent,
// and files and tasks of allocations wherever they lie. The running agent implements it.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/api/json/member.hpp"
#include "agent/config/config.hpp"
#include "agent/rpc/ask_server.hpp"
#include "agent/rpc/gossip_key_requests.hpp"
#include "agent/streams/task_requests.hpp"
#include "engine/base/result.hpp"
#include "engine/base/uuid.hpp"
#include "engine/server/request_ptr.hpp"

namespace drover::agent {

class Poller;
class AuditLog;
class Inspector;

// What `agent/self` and `agent/health` tell beside the configuration.
struct AgentFacts {
    std::string node_id;  // UUID text of the client's node; empty on a server-only agent
    std::string server_id;
    bool server_healthy{};      // there is a server here and it knows a leader
    bool client_healthy{};      // there is a client here and it is registered
    std::vector<Member> members;
    // Why the server or the client cannot serve although it runs; empty where it can.
    std::string server_problem{}, client_problem{};
};

// The result of join_servers().
struct JoinOutcome {
    std::uint32_t count{};  // addresses at which a server answered
    std::string error;      // the others, with the reason of each
    std::string warning;    // who answered and still is no member of this server's cluster
};

class Backend {
public:
    Backend() = default;
    Backend(const Backend&) = delete;
    Backend& operator=(const Backend&) = delete;
    virtual ~Backend() = default;

    // Asks this agent's server, or, on an agent without one, a server that it knows. The callback
    // is called exactly once, from any thread, also when nobody could be reached (the response then
    // carries the failure).
    virtual RequestHandle ask(server::RequestPtr request, OnResponse on_response) = 0;
    // The asker has gone; the callback is still called, and nobody minds.
    virtual void abandon(RequestHandle asked) = 0;
    // Calls `handle`, which must not wait for a response. If it returns true, requests are queued
    // for this agent's server, and the caller must call serve_queued() soon.
    [[nodiscard]] virtual bool queue_requests(const std::function<void()>& handle) = 0;
    // If the server is idle, it works on all queued requests on this thread, in one step and with
    // one read index. The caller holds no lock.
    virtual void serve_queued() = 0;

    [[nodiscard]] virtual const Config& config() const = 0;
    // Reloads the configuration, like Agent::reload(). It blocks on file reads.
    [[nodiscard]] virtual Result<void> reload() = 0;
    [[nodiscard]] virtual AgentFacts facts() const = 0;
    // A fresh identity for a request.
    [[nodiscard]] virtual Uuid mint() = 0;

    // Has this server join those at the addresses ("host" or "host:port", of serf). Blocks for some
    // seconds where no server answers.
    [[nodiscard]] virtual Result<JoinOutcome> join_servers(
        const std::vector<std::string>& told) = 0;
    // Tells all regions that the server has left.
    // Returns false if no server of another region has this name.
    virtual bool spread_force_leave(const std::string& name, bool prunes) = 0;
    // Requires an agent in server mode. The call blocks for several seconds if another server does
    // not answer.
    [[nodiscard]] virtual Result<GossipKeyReport> apply_key_request(
        const GossipKeyRequest& request) = 0;

    // Runs what would block a thread of the HTTP server. False: too much waits already.
    [[nodiscard]] virtual bool offer(std::function<void()> work) = 0;
    // The same for work whose length a caller decides, such as parsing. It delays no other kind.
    [[nodiscard]] virtual bool offer_parsing(std::function<void()> work) = 0;
    // The same for work that may block on the serf ports of other servers.
    [[nodiscard]] virtual bool offer_serf_work(std::function<void()> work) = 0;

    [[nodiscard]] virtual Poller& shared_poller() = 0;

    // Files of an allocation: here, or on the node that holds it. `node` is that node. A listing
    // and the facts about a file come as JSON.
    virtual std::unique_ptr<FileStream> read_files(const Uuid& node, FileRequest request,
                                                FileReceiver receiver) = 0;
    // Executes the request on `node`, which holds the allocation and may be this agent. The
    // receiver gets the JSON result, if the request has one, and then on_end.
    virtual std::unique_ptr<FileStream> execute(const Uuid& node, TaskRequest request,
                                                FileReceiver receiver) = 0;
    virtual std::unique_ptr<ExecStream> run(const Uuid& node, ExecRequest request,
                                            CommandReceiver receiver) = 0;

    // Null where this agent keeps no audit log.
    [[nodiscard]] const std::shared_ptr<AuditLog>& audit_log() const { return audit_log_; }
    // An agent without access control of its own follows servers that have it.
    [[nodiscard]] bool checks_access() const {
        return config().security.acl.enabled || servers_check_access_;
    }

    // The agent sets this pointer just before the HTTP API starts.
    std::atomic<Inspector*> inspector{nullptr};

protected:
    std::atomic<bool> servers_check_access_{false};  // as their last answer to the node showed
    std::shared_ptr<AuditLog> audit_log_;            // is set before the API starts
};

// A HostCall that anybody may make. It is answered by the addresses of the servers, one a line.
constexpr const char* peers_call = "status.peers";
// A HostCall that needs no token. Its response lists the regions that have a live server, one per
// line.
constexpr const char* regions_call = "status.regions";
// With this payload, regions_call also lists the regions without a live server.
constexpr const char* all_regions = "all";
// A HostCall that needs operator:read. Its response is a schema::RegionSummaries.
constexpr const char* region_status_call = "operator.regions";

}  // namespace drover::agent
