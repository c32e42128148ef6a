// The agent starts no node on macOS, so it never calls these functions.
#include "drivers/shared/process/exec_in_run.hpp"
#include "drivers/shared/process/process_watch.hpp"

namespace drover::drivers {

Result<std::unique_ptr<ExecSession>> exec_in_run(const std::vector<std::string>& /*helper*/,
                                                 const RunDirectory& /*run*/,
                                                 const TaskRecord& /*task*/,
                                                 const ExecCommand& /*command*/,
                                                 ExecReceiver /*receiver*/) {
    return fail(Errc::unsupported, "macOS runs no tasks");
}

Result<std::shared_ptr<void>> watch_end_of(const ProcessId& /*process*/, io::Strand& /*strand*/,
                                           std::function<void()> /*on_end*/) {
    return fail(Errc::unsupported, "macOS runs no tasks");
}

}  // namespace drover::drivers
