// Only Linux has an OOM killer.
#include "agent/client/task_dir/crash_log.hpp"

namespace drover::agent {

OomCount read_oom_count() { return {"unknown", 0}; }

}  // namespace drover::agent
