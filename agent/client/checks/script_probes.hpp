// Probes that run a command in a task. Exit code 0 passes, 1 warns, and all else is critical.
#pragma once

#include <memory>

#include "agent/client/checks/probe.hpp"
#include "agent/client/checks/prober.hpp"
#include "io/runtime/worker_pool.hpp"

namespace drover::agent {

// It outlives its probes, and the loop outlives it.
class ScriptProbes {
public:
    ScriptProbes(SocketLoop& loop, Prober::Exec exec);

    [[nodiscard]] std::unique_ptr<Probe> start(ProbeOrder order);

private:
    struct Run;
    class Script;

    void begin(const std::shared_ptr<Run>& run);

    SocketLoop& loop_;
    const Prober::Exec exec_;
    io::WorkerPool helpers_;
};

}  // namespace drover::agent
