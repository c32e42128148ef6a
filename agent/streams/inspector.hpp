// What the HTTP API needs to show the agent behind it, and to reach other agents for the same.
#pragma once

#include <atomic>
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
    std::string server;  // its name
    std::uint32_t count{};
    std::vector<std::string> types;
    std::vector<Worker> workers;  // a leader has one even with a count of 0
};

[[nodiscard]] inline std::vector<std::string> all_scheduler_types() {
    return {"service", "batch", "system", "sysbatch", "_core"};
}

// Any thread may use it, and nothing here blocks.
class Inspector {
public:
    Inspector() = default;
    Inspector(const Inspector&) = delete;
    Inspector& operator=(const Inspector&) = delete;
    virtual ~Inspector() = default;

    // The caller has checked the right. A chunk without bytes is a sign of life.
    virtual std::unique_ptr<Reading> inspect(Inspection inspection, FileReceiver receiver) = 0;
    // The next agent on the way; none where this one is meant. A server's name becomes its id.
    [[nodiscard]] virtual Result<std::optional<io::Target>> find_way(Inspection& inspection) = 0;

    // False where too many requests wait.
    [[nodiscard]] virtual bool tell_metrics(MetricsForm form,
                                            std::function<void(std::string)> then) = 0;
    // The `stats` of /v1/agent/self.
    [[nodiscard]] virtual schema::JsonValue stats() const = 0;
    // Where the agent listens, and what it tells others: `Addresses` and `AdvertiseAddrs`.
    [[nodiscard]] virtual std::pair<Addresses, Addresses> addresses() const = 0;

    // These two are for an agent with a node.
    [[nodiscard]] virtual std::vector<std::string> servers() const = 0;
    virtual void set_servers(std::vector<std::string> addresses,
                             std::function<void(Result<void>)> then) = 0;

    // These two are for an agent with a server.
    [[nodiscard]] virtual SchedulerPool schedulers() = 0;
    virtual void set_schedulers(std::uint32_t count, std::vector<std::string> types) = 0;

    // The agent's server and node may go after it.
    virtual void stop() = 0;
};

// A backend that has an inspector, from just before its HTTP API starts.
struct Inspectable {
    std::atomic<Inspector*> inspector{nullptr};
};

}  // namespace drover::agent
