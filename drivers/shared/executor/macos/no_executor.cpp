// macOS has no executor, because it can neither adopt a task's orphans nor end a task with its
// parent. The agent refuses to start a node there, so it never calls these functions.
#include "drivers/shared/executor/executor_client.hpp"
#include "drivers/shared/executor/local_command.hpp"

namespace drover::drivers {
namespace {

tl::unexpected<Error> no_executor() { return fail(Errc::unsupported, "macOS runs no tasks"); }

}  // namespace

Result<StartReport> launch_executor(const std::vector<std::string>& /*command*/,
                                    const RunDirectory& /*run*/, const TaskOrder& /*order*/,
                                    Duration /*timeout*/) {
    return no_executor();
}

Result<void> ask_to_signal(const RunDirectory& /*run*/, int /*signal*/) { return no_executor(); }

Result<void> ask_to_stop(const RunDirectory& /*run*/, int /*signal*/, Duration /*timeout*/,
                         Duration /*patience*/) {
    return no_executor();
}

Result<void> end_run(const RunDirectory& /*run*/) { return no_executor(); }

Result<void> shut_down_run(const RunDirectory& /*run*/) { return no_executor(); }

void wait_until_begun(const RunDirectory& /*run*/) {}

void kill_task(const RunDirectory& /*run*/) {}

void make_local_command_executable(const TaskOrder& /*order*/) {}

}  // namespace drover::drivers
