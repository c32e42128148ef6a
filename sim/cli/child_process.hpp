// Runs a computation in a child process, so that `sim` survives an engine that crashes or hangs.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "sim/run/run.hpp"

namespace drover::sim {

// Runs several computations at once. The caller must have no other threads.
class ChildProcesses {
public:
    struct Ended {
        std::uint64_t tag{};
        Result<std::string> output;  // as in_child_process() returns it
        Duration cpu{};
    };

    ChildProcesses() = default;
    ChildProcesses(const ChildProcesses&) = delete;
    ChildProcesses& operator=(const ChildProcesses&) = delete;
    ~ChildProcesses();  // kills the children that still run

    void start(std::uint64_t tag, Duration limit, const std::function<std::string()>& compute);
    // Returns nothing if no child has ended within the timeout, or if a signal has arrived.
    [[nodiscard]] std::optional<Ended> wait(Duration timeout);
    [[nodiscard]] std::size_t size() const { return children_.size(); }

private:
    struct Child {
        Ended so_far;
        int process{}, pipe{};
    };
    std::vector<Child> children_;
};

// Returns what `compute` returns. If the child dies, the error holds what it has printed, and has
// the code timed_out if its time was up. The caller must have no other threads.
[[nodiscard]] Result<std::string> in_child_process(Duration limit,
                                                   const std::function<std::string()>& compute);

// The same for a run, whose progress is printed under `name`. The report holds only the verdict,
// the failure and the omissions. An exception becomes the error.
[[nodiscard]] Result<RunReport> run_in_child(
    const std::string& name, Duration limit,
    const std::function<RunReport(const RunProgress&)>& run);

}  // namespace drover::sim
