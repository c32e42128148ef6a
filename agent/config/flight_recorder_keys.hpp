// Parses the `flight_recorder` block of an agent's configuration.
#pragma once

#include "agent/config/blocks/config_block.hpp"
#include "agent/config/config.hpp"

namespace drover::agent {

// Throws a ConfigError. The block enables the recorder unless it says otherwise.
void read_flight_recorder(ConfigBlock& root, FlightRecorderBlock& recorder);

}  // namespace drover::agent
