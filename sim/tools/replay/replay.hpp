// Runs a flight recording again, and compares the effects of each step with the recorded hash.
#pragma once

#include <functional>

#include "io/recording/reader.hpp"
#include "io/recording/records.hpp"
#include "sim/run/narration/descriptions.hpp"

namespace drover::sim {

struct ReplayOptions {
    std::uint64_t last_step{UINT64_MAX};
    bool writes_timeline{};
    std::function<void(std::uint64_t step)> before_step{};
};

struct ReplayReport {
    std::string machine;  // such as "server one.global"
    std::uint64_t steps{}, equal_steps{};
    bool last_step_differs{};
    std::string damage;  // names the step at which the replay had to stop
    io::recording::Ending ending{};
    Duration time{};
    std::vector<StateLine> state;  // after the last step
    std::string timeline;
};

[[nodiscard]] Result<ReplayReport> replay(io::recording::Reader& reader,
                                          const ReplayOptions& options = {});

}  // namespace drover::sim
