// See sim/cli/child_process.hpp. Windows has no fork(), so the computation runs in this process.
// It has no time limit then, and an engine that crashes ends `sim`.
#include "sim/cli/child_process.hpp"

#include <exception>

namespace drover::sim {

Result<std::string> in_child_process(Duration /*limit*/,
                                     const std::function<std::string()>& compute) {
    try {
        return compute();
    } catch (const std::exception& error) {
        return fail(Errc::internal, error.what());
    }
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
