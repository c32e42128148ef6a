// One running agent: server, client or both, with its transport and its HTTP API, put together from
// a configuration. Everything with a decision in it lives elsewhere.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "agent/config/addresses.hpp"
#include "agent/config/config.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::schema {
class Node;
}

namespace drover::agent {

class Agent {
public:
    // Called once, from any thread, when the agent cannot go on; the caller then destroys it.
    using OnHalt = std::function<void(std::string reason)>;

    // Reads the files and flags again, from any thread.
    using LoadConfig = std::function<Result<Config>()>;

    // Up and listening when it returns; elections and registration follow. Without `load_config` a
    // reload reads the certificates alone.
    [[nodiscard]] static Result<std::unique_ptr<Agent>> start(Config config, OnHalt on_halt,
                                                              LoadConfig load_config = {});
    // Tasks keep running; everything else stops. Dev mode takes its tasks and directory along.
    ~Agent();
    Agent(const Agent&) = delete;
    Agent& operator=(const Agent&) = delete;

    // A server leaves its cluster, so that a majority of the others is enough from now on. Returns
    // when that is done, refused, or takes longer than `patience`. A node with `drain_on_shutdown`
    // drains first, which has a deadline of its own.
    void leave(Duration patience);

    // Reads the certificate, its key and the CA again, and applies the keys of the log and
    // http_api_response_headers. The log names the outcome, and every other key that has changed.
    void reload();

    [[nodiscard]] const Config& config() const;
    // Where others reach its HTTP API.
    [[nodiscard]] std::string http_address() const;
    [[nodiscard]] Addressing addressing() const;
    // What it tells the servers of this machine, for which it may wait a moment after its start;
    // null where it runs no tasks.
    [[nodiscard]] std::shared_ptr<const schema::Node> node() const;

private:
    struct Impl;
    explicit Agent(std::unique_ptr<Impl> impl);
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent
