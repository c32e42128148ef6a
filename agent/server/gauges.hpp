// The gauges of a server. Those of the cluster come from its leader only, so that a sum over all
// servers counts each job once.
#pragma once

#include "agent/config/telemetry.hpp"
#include "agent/metrics/series.hpp"

namespace drover::agent {
class ServerHost;
}

namespace drover::agent::metrics {

// It waits for the engine, and leaves out what that does not tell within two seconds.
void gather_server(ServerHost& server, const Telemetry& telemetry, Report& to);

}  // namespace drover::agent::metrics
