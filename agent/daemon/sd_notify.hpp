// Reports the agent's state to its service manager with systemd's sd_notify(3) protocol. It does
// not use libsystemd, because an executor may run the same binary and should not have to load that
// library.
#pragma once

#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace drover::agent {

class ServiceManager {
public:
    // Removes NOTIFY_SOCKET from the environment, which tasks inherit. It must be constructed
    // before a second thread starts.
    ServiceManager();

    void ready(const std::string& status) const;
    void reloading() const;  // the state lasts until the next ready()
    void stopping() const;

private:
    // Sends newline-separated KEY=VALUE pairs. Does nothing without a service manager.
    void notify(std::string_view state) const;
    [[nodiscard]] Result<void> send(std::string_view state) const;

    std::string socket_;
};

}  // namespace drover::agent
