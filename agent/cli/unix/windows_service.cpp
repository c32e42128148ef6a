#include "agent/cli/windows_service.hpp"

namespace drover::agent::cli {

Result<void> install_service(ServiceInstallation /*wanted*/) { return uninstall_service(); }

Result<void> uninstall_service() {
    return fail(Errc::unsupported,
                "this command needs Windows; on Linux, the package installs a systemd service");
}

}  // namespace drover::agent::cli
