// Decides whether the download of an artifact repeats a request to S3. A folder takes many
// requests, and S3 documents that some of them fail without a cause in the request.
#pragma once

#include <cstdint>
#include <optional>

#include "engine/base/backoff.hpp"
#include "engine/base/time.hpp"

namespace drover::client {

// `failures` counts those of this request, including the one with `status`.
[[nodiscard]] constexpr std::optional<Duration> pause_before_s3_retry(long status,
                                                                      std::uint32_t failures) {
    constexpr std::uint32_t retries_max = 4;
    const bool is_transient =
        status == 429 || status == 500 || status == 502 || status == 503 || status == 504;
    if (!is_transient || failures > retries_max) return std::nullopt;
    return backoff_delay(std::chrono::milliseconds{200}, Duration::max(), failures);
}

}  // namespace drover::client
