// Only tasks on Linux have the task API.
#include "agent/client/task_sockets.hpp"

namespace drover::agent {

Result<drivers::UniqueFd> TaskSockets::listen_in(const std::string& /*path*/) {
    return fail(Errc::unsupported, "the task API needs Linux");
}

}  // namespace drover::agent
