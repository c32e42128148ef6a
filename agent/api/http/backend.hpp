// What the HTTP API needs from the agent behind it: a way to ask servers, facts about this agent,
// and files of allocations wherever they lie. The running agent implements it; tests of the API
// implement a small one.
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
#include "agent/streams/file_stream.hpp"
#include "engine/base/result.hpp"
#include "engine/base/uuid.hpp"
#include "engine/server/request_ptr.hpp"

namespace drover::agent {

class Poller;
class AuditLog;

// What `agent/self` and `agent/health` tell beside the configuration.
struct AgentFacts {
    std::string node_id;  // UUID text of the client's node; empty on a server-only agent
    std::string server_id;
    std::string http_address;   // as reachable: "127.0.0.1:4646"
    bool server_healthy{};      // there is a server here and it knows a leader
    std::uint64_t log_syncs{};  // of the server's log, since the agent started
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
    [[nodiscard]] virtual bool queue_requests(const std::function<void()>& handle) {
        handle();
        return false;
    }
    // If the server is idle, it works on all queued requests on this thread, in one step and with
    // one read index. The caller holds no lock.
    virtual void serve_queued() {}

    [[nodiscard]] virtual const Config& config() const = 0;
    [[nodiscard]] virtual AgentFacts facts() const = 0;
    // A fresh identity for a request.
    [[nodiscard]] virtual Uuid mint() = 0;

    // Has this server join those at the addresses ("host" or "host:port", of serf). Blocks for some
    // seconds where no server answers.
    [[nodiscard]] virtual Result<JoinOutcome> join_servers(
        const std::vector<std::string>& told) = 0;

    // Runs what would block a thread of the HTTP server. False: too much waits already.
    [[nodiscard]] virtual bool offer(std::function<void()> work) = 0;
    // The same for work whose length a caller decides, such as parsing. It delays no other kind.
    [[nodiscard]] virtual bool offer_parsing(std::function<void()> work) {
        return offer(std::move(work));
    }

    [[nodiscard]] virtual Poller& shared_poller() = 0;

    // Files of an allocation: here, or on the node that holds it. `node` is that node. A listing
    // and the facts about a file come as JSON.
    virtual std::unique_ptr<FileStream> read_files(const Uuid& node, FileRequest request,
                                                FileReceiver receiver) = 0;

    // Null where this agent keeps no audit log.
    [[nodiscard]] const std::shared_ptr<AuditLog>& audit_log() const { return audit_log_; }
    // An agent without access control of its own follows servers that have it.
    [[nodiscard]] bool checks_access() const {
        return config().security.acl.enabled || servers_check_access_;
    }

protected:
    std::atomic<bool> servers_check_access_{false};  // as their last answer to the node showed
    std::shared_ptr<AuditLog> audit_log_;            // is set before the API starts
};

// A HostCall that anybody may make. It is answered by the addresses of the servers, one a line.
constexpr const char* peers_call = "status.peers";

}  // namespace drover::agent
