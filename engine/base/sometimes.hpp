// SOMETIMES("folder.situation") marks a situation that simulations should reach. `sim coverage`
// lists the probes that they did not reach.
//
// Only the simulator defines the hook. In every other program the linker resolves it to null, so a
// probe is one branch that is never taken. It has no counter and no name there.
#pragma once

#include <cstdint>
#include <string_view>

namespace drover {

[[gnu::weak, gnu::cold, gnu::visibility("hidden")]] void probe_reached(std::uint64_t id) noexcept;

// Computes the 64-bit FNV-1a hash of the name.
consteval std::uint64_t probe_id(std::string_view name) {
    std::uint64_t hash = 0xcbf29ce484222325ULL;
    for (const char byte : name)
        hash = (hash ^ static_cast<unsigned char>(byte)) * 0x100000001b3ULL;
    return hash;
}

}  // namespace drover

#define SOMETIMES(name)                                                                     \
    (::drover::probe_reached != nullptr ? ::drover::probe_reached(::drover::probe_id(name)) \
                                        : (void)0)
