// The part of the fingerprint that is about cores: how many, how fast, where, and who may have
// them.
#pragma once

#include "drivers/shared/fingerprint/fingerprint.hpp"

namespace drover::drivers {

// Needs nothing that other parts find.
void find_cpu(const FingerprintOptions& options, NodeFacts& facts);

}  // namespace drover::drivers
