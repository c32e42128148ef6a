// Runs the probes that use libcurl, on the loop's thread: http, grpc, and tcp with a host name.
#pragma once

#include <memory>

#include "agent/client/checks/probe.hpp"

namespace drover::agent {

// This object must outlive its probes.
class WebProbes {
public:
    explicit WebProbes(SocketLoop& loop);
    ~WebProbes();
    WebProbes(const WebProbes&) = delete;
    WebProbes& operator=(const WebProbes&) = delete;

    [[nodiscard]] std::unique_ptr<Probe> start(ProbeRequest probe);

private:
    class Transfer;

    void follow_socket(int socket, int requested);
    void follow_timer(long milliseconds);
    void act(int socket, int events);

    SocketLoop& loop_;
    void* multi_;
    SocketLoop::Timer timer_{};
};

}  // namespace drover::agent
