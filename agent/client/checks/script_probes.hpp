// Runs script checks inside their tasks. Exit code 0 is passing, 1 is warning, and any other result
// is critical.
#pragma once

#include <memory>

#include "agent/client/checks/probe.hpp"
#include "agent/client/checks/prober.hpp"
#include "io/runtime/worker_pool.hpp"

namespace drover::agent {

// This object must outlive its probes, and the loop must outlive this object.
class ScriptProbes {
public:
    ScriptProbes(io::Strand& loop, Prober::Exec exec);

    [[nodiscard]] std::unique_ptr<Probe> start(ProbeRequest request);

private:
    struct Run;
    class Script;

    void begin(const std::shared_ptr<Run>& run);
    void end_session(Run& run);

    io::Strand& loop_;
    const Prober::Exec exec_;
    io::WorkerPool helpers_;
};

}  // namespace drover::agent
