// Unwraps Nomad's root keys, and encrypts its variables in Drover's format. Keys keep their IDs and
// their signing halves, so the identities of running tasks stay valid.
#pragma once

#include "agent/config/config.hpp"
#include "engine/migration/snapshot_import.hpp"

namespace drover::agent {

// `config` is that of a Nomad server. It names the key services, and the keystore of versions
// before 1.9.
[[nodiscard]] migration::KeyConversion key_conversion(const Config& config);

}  // namespace drover::agent
