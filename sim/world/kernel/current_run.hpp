// What the calling thread is running now, for whoever reports a crash.
#pragma once

#include <cstdint>

namespace drover::sim {

struct Scenario;

struct CurrentRun {
    const Scenario* scenario{};
    std::uint64_t seed{};
};
inline thread_local CurrentRun current_run;

}  // namespace drover::sim
