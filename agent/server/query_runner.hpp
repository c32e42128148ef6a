// Runs a server's queries on its query threads. A query that turns out to be slow restarts in the
// slow lane, which uses at most one thread. The other thread stays free for short reads and for
// nodes that fetch their allocations. A short read of the HTTP API stays on its own thread, because
// waking three others costs more than the read.
#pragma once

#include <functional>

#include "agent/server/open_requests.hpp"
#include "agent/server/server_engine.hpp"
#include "io/runtime/worker_pool.hpp"

namespace drover::agent {

class QueryRunner {
public:
    // Both arguments must outlive this object.
    QueryRunner(ServerEngine& engine, OpenRequests& requests)
        : engine_{engine}, requests_{requests} {}

    // Call this inside a step of the engine.
    void answer(server::AnswerQuery effect);
    // Waits for the running queries. Stop the engine first, because that cancels the slow ones.
    void stop() { threads_.stop(); }

    // These two implement Backend's functions of the same names. A request that is submitted inside
    // `handle` passes wake_for().
    [[nodiscard]] static bool queue_requests(const std::function<void()>& handle);
    void serve_queued();
    [[nodiscard]] io::Wake wake_for(const schema::Request& request) const;

    // Returns how long the oldest query has waited for a thread.
    [[nodiscard]] Duration longest_wait() const { return threads_.longest_wait(); }

private:
    ServerEngine& engine_;
    OpenRequests& requests_;
    io::WorkerPool threads_{{.threads = 2}};
};

}  // namespace drover::agent
