// Manages one getter process, which downloads an artifact (see getter/). Use this class only on
// its strand, or after the strand has stopped.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "agent/client/artifacts/getter/fetch_request.hpp"
#include "io/os/files/posix.hpp"
#include "io/runtime/strand.hpp"

namespace drover::agent {

class GetterProcess {
public:
    // Starts the process in `folder`, and passes on the agent's environment variables that are
    // named in `variables`. `file` is open if the source is a local file. `on_done` is called once,
    // later, and may destroy this object.
    GetterProcess(io::Strand& strand, const fetch::FetchRequest& request, const std::string& folder,
                  const std::vector<std::string>& variables, const drivers::UniqueFd& file,
                  std::function<void(fetch::Outcome)> on_done);
    // Kills the process and its children.
    ~GetterProcess();
    GetterProcess(const GetterProcess&) = delete;
    GetterProcess& operator=(const GetterProcess&) = delete;

private:
    void read();
    void finish_after(Duration delay, const std::string& error);
    void finish(fetch::Outcome outcome) { std::exchange(on_done_, nullptr)(std::move(outcome)); }

    io::Strand& strand_;
    std::function<void(fetch::Outcome)> on_done_;
    io::Strand::Timer timer_{};
    struct Process;  // kills the process and its children when it is destroyed
    std::unique_ptr<Process> process_;
    drivers::UniqueFd answers_;
    std::string answer_;
};

}  // namespace drover::agent
