// The interface through which the HTTP API reads this agent's metrics, statistics and debug data,
// and forwards debug requests to other agents.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "agent/streams/debug_request.hpp"
#include "agent/streams/file_stream.hpp"
#include "engine/schema/json_value.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {

enum class MetricsForm : std::uint8_t { json, pretty_json, prometheus };

struct SchedulerPool {
    struct Worker {
        Uuid id;
        WallTime started;
        bool is_planning{};
    };
    std::string server;  // the server's name
    std::uint32_t count{};
    std::vector<std::string> types;
    std::vector<Worker> workers;  // a leader has one worker even if `count` is 0
};

[[nodiscard]] inline std::vector<std::string> all_scheduler_types() {
    return {"service", "batch", "system", "sysbatch", "_core"};
}

// The methods are thread-safe and do not block.
class Inspector {
public:
    Inspector() = default;
    Inspector(const Inspector&) = delete;
    Inspector& operator=(const Inspector&) = delete;
    virtual ~Inspector() = default;

    // The caller must have authorized the request. An empty chunk is a keep-alive.
    virtual std::unique_ptr<FileStream> inspect(DebugRequest inspection, FileReceiver receiver) = 0;
    // Returns the agent to forward the request to, or nullopt if this agent is the target. A server
    // name in the request is replaced with the server's id.
    [[nodiscard]] virtual Result<std::optional<io::Target>> next_hop(DebugRequest& inspection) = 0;

    // Returns false if too many requests are already waiting.
    [[nodiscard]] virtual bool render_metrics(MetricsForm form,
                                              std::function<void(std::string)> then) = 0;
    // Returns the `stats` object of /v1/agent/self.
    [[nodiscard]] virtual schema::JsonValue stats() const = 0;
    // Returns the agent's bind addresses (`Addresses`) and advertised addresses (`AdvertiseAddrs`).
    [[nodiscard]] virtual std::pair<Addresses, Addresses> addresses() const = 0;

    // servers() and set_servers() require an agent in client mode.
    [[nodiscard]] virtual std::vector<std::string> servers() const = 0;
    virtual void set_servers(std::vector<std::string> addresses,
                             std::function<void(Result<void>)> then) = 0;

    // schedulers() and set_schedulers() require an agent in server mode.
    [[nodiscard]] virtual SchedulerPool schedulers() = 0;
    virtual void set_schedulers(std::uint32_t count, std::vector<std::string> types) = 0;

    // After this call the agent may destroy its server and its client.
    virtual void stop() = 0;
};

}  // namespace drover::agent
