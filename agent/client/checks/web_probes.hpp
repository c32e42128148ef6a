// Runs the probes that use libcurl, on the loop's thread: http, grpc, and tcp with a host name.
#pragma once

#include <memory>

#include "agent/client/checks/probe.hpp"
#include "io/curl/curl_multi.hpp"

namespace drover::agent {

// This object must outlive its probes.
class WebProbes {
public:
    explicit WebProbes(io::Strand& loop);

    [[nodiscard]] std::unique_ptr<Probe> start(ProbeRequest probe);

private:
    class Transfer;

    io::Strand& loop_;
    io::CurlMulti transfers_;
};

}  // namespace drover::agent
