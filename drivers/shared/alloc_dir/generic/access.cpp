// Outside Linux, every task runs as the agent's user, and secrets lie on the disk.
#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "io/os/file_status.hpp"
#include "io/os/processes/user.hpp"

namespace drover::drivers {

Result<void> let_user_in(const std::string& /*task_dir*/, const std::string& user,
                         bool /*has_own_root*/) {
    return user.empty() ? Result<void>{} : resolve_user(user).map([](const UserIds&) {});
}

bool close_allocations(const std::string& root) {
    (void)os::make_private(root, true);  // each allocation's directory is private too
    return false;
}

Result<bool> AllocDir::mount_secrets(const std::string& /*name*/, int /*mebibytes*/) const {
    return fail(Errc::unsupported, "only Linux has a tmpfs");
}

}  // namespace drover::drivers
