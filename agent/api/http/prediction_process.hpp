// One run of `sim what-if` beside an agent. It has a low priority, and limits on memory and
// time that the kernel enforces, so the agent needs no thread or timer for it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "io/os/files/posix.hpp"

namespace drover::agent {

class PredictionProcess {
public:
    PredictionProcess() = default;
    PredictionProcess(const PredictionProcess&) = delete;
    PredictionProcess& operator=(const PredictionProcess&) = delete;
    ~PredictionProcess() { stop(); }

    // The snapshot holds secrets, so it stays in memory.
    [[nodiscard]] Result<void> start(const std::vector<std::string>& options,
                                     const std::string& snapshot, const std::string& health);
    // Returns the report as JSON, or nothing while the program runs.
    [[nodiscard]] std::optional<Result<std::string>> take_report();
    [[nodiscard]] bool is_started() const { return pid_ != 0; }
    [[nodiscard]] std::string progress() const;
    void stop();

private:
    int pid_{};
    drivers::UniqueFd output_, errors_;
};

}  // namespace drover::agent
