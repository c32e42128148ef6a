// Manages one getter process, which downloads an artifact (see getter/). This class is not
// thread-safe.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "agent/client/artifacts/getter/fetch_request.hpp"
#include "drivers/shared/os/posix.hpp"

namespace drover::agent {

class GetterProcess {
public:
    // Starts the process in `folder`, and passes on the agent's environment variables that are
    // named in `variables`. `file` is open if the source is a local file.
    GetterProcess(const fetch::FetchRequest& request, const std::string& folder,
                  const std::vector<std::string>& variables, const drivers::UniqueFd& file);
    // Kills the process and its children.
    ~GetterProcess();
    GetterProcess(const GetterProcess&) = delete;
    GetterProcess& operator=(const GetterProcess&) = delete;

    // Returns a descriptor that becomes readable when wait() can make progress, or -1 if the
    // process could not be started.
    [[nodiscard]] int descriptor() const { return answers_.get(); }
    // Returns the outcome, or nullopt if the process is still running after `moment`.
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
