// See sim/cli/child_process.hpp. Windows has no fork(), so the computation runs in this process.
// It has no time limit then, and an engine that crashes ends `sim`.
#include "sim/cli/child_process.hpp"

#include <exception>

namespace drover::sim {

ChildProcesses::~ChildProcesses() = default;

void ChildProcesses::start(std::uint64_t tag, Duration /*limit*/,
                           const std::function<std::string()>& compute) {
    const auto began = std::chrono::steady_clock::now();
    Ended ended{tag, std::string{}, {}};
    try {
        ended.output = compute();
    } catch (const std::exception& error) {
        ended.output = fail(Errc::internal, error.what());
    }
    ended.cpu = std::chrono::steady_clock::now() - began;
    children_.push_back({std::move(ended), 0, 0});
}

std::optional<ChildProcesses::Ended> ChildProcesses::wait(Duration /*timeout*/) {
    if (children_.empty()) return std::nullopt;
    Ended ended = std::move(children_.front().so_far);
    children_.erase(children_.begin());
    return ended;
}

Result<RunReport> run_in_child(const std::string& /*name*/, Duration limit,
                               const std::function<RunReport(const RunProgress&)>& run) {
    RunReport report;
    const auto ran = in_child_process(limit, [&] {
        report = run({});
        return std::string{};
    });
    return ran.map([&](const std::string&) { return report; });
}

}  // namespace drover::sim
