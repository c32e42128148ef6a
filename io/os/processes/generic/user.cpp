#include "io/os/processes/user.hpp"

namespace drover::drivers {

Result<UserIds> resolve_user(const std::string& user) {
    return fail(Errc::unsupported,
                "user \"" + user + "\": tasks on Windows run as the agent's user; remove `user`");
}

}  // namespace drover::drivers
