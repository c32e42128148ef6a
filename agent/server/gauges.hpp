// The gauges of a server. Only the leader reports cluster-wide gauges, so that a sum over all
// servers counts each job once.
#pragma once

#include "agent/config/telemetry.hpp"
#include "agent/metrics/series.hpp"

namespace drover::agent {
class ServerHost;
}

namespace drover::agent::metrics {

// Blocks on the engine, and omits the gauges that the engine does not return within two seconds.
void gather_server(ServerHost& server, const Telemetry& telemetry, Report& to);

}  // namespace drover::agent::metrics
