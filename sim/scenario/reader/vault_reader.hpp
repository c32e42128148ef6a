// Reads the key `vault` of a job. The function throws ReadingError (section.hpp).
#pragma once

#include "sim/scenario/reader/section.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

[[nodiscard]] VaultLoad read_vault(Section& section);

}  // namespace drover::sim
