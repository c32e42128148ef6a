// Computes the plans that a server's engine requests. Each scheduling worker has a thread and a
// Planner of its own.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "agent/server/meter.hpp"
#include "agent/server/open_requests.hpp"
#include "agent/server/plan_markers.hpp"
#include "agent/server/server_engine.hpp"
#include "io/runtime/worker_pool.hpp"

namespace drover::agent {

class PlanWorkers {
public:
    // The arguments must outlive this object.
    PlanWorkers(ServerEngine& engine, const OpenRequests& requests, metrics::ServerMeter& meter)
        : engine_{engine}, requests_{requests}, meter_{meter} {}

    // Call this before the engine starts. See PlanMarkers::open().
    [[nodiscard]] std::vector<std::string> open_markers(const std::string& directory) {
        return markers_.open(directory);
    }
    // Call this inside a step of the engine.
    void compute(server::ComputePlan effect);
    // Waits for the running plans. Stop the engine first: that cancels them, and ends the steps
    // that add workers.
    void stop();

private:
    struct Worker {
        server::Planner planner;  // only the thread below uses it
        io::WorkerPool thread{{.threads = 1}};
    };

    ServerEngine& engine_;
    const OpenRequests& requests_;
    metrics::ServerMeter& meter_;
    PlanMarkers markers_;
    std::vector<std::unique_ptr<Worker>> workers_;  // grows when the engine first uses a worker
};

}  // namespace drover::agent
