// Reports the agent's state to its service manager: systemd, or that of Windows.
#pragma once

#include <string>

#include "engine/base/time.hpp"

namespace drover::agent {

class ServiceManager {
public:
    // Removes NOTIFY_SOCKET from the environment, which tasks inherit. It must be constructed
    // before a second thread starts.
    ServiceManager();

    void ready(const std::string& status) const;
    void reloading() const;  // the state lasts until the next ready()
    // The manager is asked to wait this much longer than usual for the exit.
    void stopping(Duration extra_time) const;
    void stopped(int exit_code) const;

private:
    std::string socket_;  // systemd's
};

}  // namespace drover::agent
