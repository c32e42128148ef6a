// Times the work inside the steps of a server's engine: applying entries, checking plans, serving
// evaluations, replicating and establishing leadership. The engine reads no clock, so each timing
// is either the duration of one step or the time between two steps.
#pragma once

#include <memory>

#include "agent/metrics/series.hpp"

namespace drover::server {
class Server;
}

namespace drover::agent::metrics {

class StepMeter {
public:
    explicit StepMeter(Intervals intervals);
    ~StepMeter();
    StepMeter(const StepMeter&) = delete;
    StepMeter& operator=(const StepMeter&) = delete;

    // The engine's thread calls this after each step. `now` is the end of the step.
    void stepped(const server::Server& engine, Instant now);
    // Records that a scheduler's plan is about to be queued for the engine. This function and
    // report() are thread-safe.
    void plan_arrived(Instant now);
    void report(Instant now, Duration age, Report& to) const;

private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent::metrics
