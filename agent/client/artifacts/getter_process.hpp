// One process that fetches an artifact (agent/fetch), looked after by one thread at a time.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "agent/client/artifacts/getter/order.hpp"
#include "drivers/shared/os/posix.hpp"

namespace drover::agent {

class ArtifactFetcher {
public:
    // Works in `folder`, and sees these variables of the agent's. `file`: the source, where it is a
    // local one.
    ArtifactFetcher(const fetch::Order& order, const std::string& folder,
                    const std::vector<std::string>& variables, const drivers::UniqueFd& file);
    // Ends it, and whatever it has started.
    ~ArtifactFetcher();
    ArtifactFetcher(const ArtifactFetcher&) = delete;
    ArtifactFetcher& operator=(const ArtifactFetcher&) = delete;

    // Readable when wait() has something to do; negative where no process could be started.
    [[nodiscard]] int descriptor() const { return answers_.get(); }
    // How it went; none where it still works after a moment.
    [[nodiscard]] std::optional<fetch::Outcome> wait(std::chrono::milliseconds moment);

private:
    using Clock = std::chrono::steady_clock;

    std::int64_t seconds_;
    Clock::time_point deadline_;
    pid_t process_{-1};
    drivers::UniqueFd answers_;
    std::string answer_;
};

}  // namespace drover::agent
