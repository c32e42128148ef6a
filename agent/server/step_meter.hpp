// Times what happens inside the steps of a server's engine: applying entries, checking plans,
// serving evaluations, replicating, and taking up leadership. The engine reads no clock, so a thing
// takes as long as the step that did it, or lasts from one step to a later one.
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

    // After each step, by the thread that made it. `now` is the end of the step.
    void stepped(const server::Server& engine, Instant now);
    // A scheduler's output is about to be queued for the engine. Any thread may call these two.
    void plan_arrived(Instant now);
    void report(Instant now, Duration age, Report& to) const;

private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent::metrics
