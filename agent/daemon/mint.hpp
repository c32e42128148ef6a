// Mints the ids of an agent's own requests and connections.
#pragma once

#include "agent/crypto/cipher.hpp"
#include "engine/base/prng.hpp"
#include "engine/base/uuid.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {

// This function is thread-safe.
[[nodiscard]] inline Uuid mint_id() {
    thread_local Prng prng{secrets::random_seed()};
    return Uuid::mint(io::wall_now(), prng);
}

}  // namespace drover::agent
