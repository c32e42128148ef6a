#include "io/os/processes/open_files.hpp"

#include <sys/resource.h>

namespace drover::drivers {
namespace {

rlimit current() {
    rlimit limit{};
    ::getrlimit(RLIMIT_NOFILE, &limit);
    return limit;
}

// Returns the limit that the process was started with, which the first call saves.
const rlimit& original() {
    static const rlimit limit = current();
    return limit;
}

}  // namespace

void raise_open_files() {
    rlimit raised = original();
    raised.rlim_cur = raised.rlim_max;
    // If this fails, the agent keeps its current limit.
    (void)::setrlimit(RLIMIT_NOFILE, &raised);
}

std::int64_t open_files_of_tasks() { return static_cast<std::int64_t>(original().rlim_cur); }

}  // namespace drover::drivers
