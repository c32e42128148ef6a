// Where the real host reads time and randomness.
#include "io/runtime/clock.hpp"

#include <cerrno>
#include <chrono>
#include <system_error>

#include "io/os/process.hpp"

namespace drover::io {

Instant now() {
    const auto since_start = std::chrono::steady_clock::now().time_since_epoch();
    return Instant{std::chrono::duration_cast<Duration>(since_start)};
}

WallTime wall_now() {
    const auto since_epoch = std::chrono::system_clock::now().time_since_epoch();
    return WallTime{std::chrono::duration_cast<Duration>(since_epoch).count()};
}

Result<std::uint64_t> entropy_seed() {
    std::uint64_t seed = 0;
    if (!os::random_bytes(&seed, sizeof seed)) {
        return fail(Errc::internal, "cannot get random bytes from the operating system: " +
                                        std::generic_category().message(errno));
    }
    return seed;
}

}  // namespace drover::io
