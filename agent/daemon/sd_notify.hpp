// What an agent tells the program that started it as a service, in systemd's protocol:
// sd_notify(3). Its own few lines, because each executor runs the same program and need not load a
// library for it.
#pragma once

#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace drover::agent {

class ServiceManager {
public:
    // Takes NOTIFY_SOCKET out of the environment, which tasks inherit. To be called before there is
    // a second thread.
    ServiceManager();

    void ready(const std::string& status) const;
    void reloading() const;  // until it is ready again
    void stopping() const;

private:
    // Assignments, one a line. Without a service manager nothing happens.
    void tell(std::string_view state) const;
    [[nodiscard]] Result<void> send(std::string_view state) const;

    std::string socket_;
};

}  // namespace drover::agent
