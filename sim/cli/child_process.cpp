// The part of child_process.hpp that is the same on every system.
#include "sim/cli/child_process.hpp"

namespace drover::sim {

Result<std::string> in_child_process(Duration limit, const std::function<std::string()>& compute) {
    ChildProcesses one;
    one.start(0, limit, compute);
    while (true) {
        if (auto ended = one.wait(std::chrono::hours{1})) return std::move(ended->output);
    }
}

}  // namespace drover::sim
