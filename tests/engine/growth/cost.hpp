// Measures the bytes that one request allocates, on a server and on the node that runs its job.
#pragma once

#include "tests/engine/growth/pipeline.hpp"

namespace drover::growth {

// Freed bytes count too, so this bounds time as well as memory.
inline constexpr double excess_bytes_max = 512 << 20;
inline constexpr double input_bytes_max = 4 << 20;

struct Cost {
    bool is_accepted{};
    int started_tasks{};
    double bytes{}, input{}, rows{};

    // Returns the bytes beyond the allowance for each byte of the decoded request and for each row.
    [[nodiscard]] double excess() const { return bytes - 40 * input - (32 << 10) * rows; }
};

// It ends the work soon after the cost has passed the limit.
[[nodiscard]] Cost cost_of(const schema::Request& request, Depth depth = Depth::node);

}  // namespace drover::growth
