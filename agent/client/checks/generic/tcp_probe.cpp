// Outside Linux, libcurl probes every tcp check.
#include "agent/client/checks/probe.hpp"

namespace drover::agent {

std::unique_ptr<Probe> start_tcp_probe(io::Strand& /*loop*/, const io::Ip& /*address*/,
                                       ProbeRequest& /*request*/) {
    return nullptr;
}

}  // namespace drover::agent
