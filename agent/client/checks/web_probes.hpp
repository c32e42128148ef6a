// The probes that libcurl runs on the loop's thread: http, grpc, and tcp of a host name.
#pragma once

#include <memory>

#include "agent/client/checks/probe.hpp"

namespace drover::agent {

// It outlives its probes.
class WebProbes {
public:
    explicit WebProbes(SocketLoop& loop);
    ~WebProbes();
    WebProbes(const WebProbes&) = delete;
    WebProbes& operator=(const WebProbes&) = delete;

    [[nodiscard]] std::unique_ptr<Probe> start(ProbeOrder order);

private:
    class Transfer;

    void follow_socket(int socket, int wanted);
    void follow_timer(long milliseconds);
    void act(int socket, int events);

    SocketLoop& loop_;
    void* multi_;
    SocketLoop::Timer timer_{};
};

}  // namespace drover::agent
