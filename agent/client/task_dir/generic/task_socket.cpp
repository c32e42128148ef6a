// Only tasks on Linux have the task API.
#include "agent/client/task_dir/task_socket.hpp"

namespace drover::agent {

Result<drivers::UniqueFd> listen_in(const std::string& /*path*/, const std::string& /*name*/) {
    return fail(Errc::unsupported, "the task API needs Linux");
}

}  // namespace drover::agent
