// Decides whether the download of an artifact repeats a request to S3. A folder takes many
// requests, and S3 documents that some of them fail without a cause in the request.
#pragma once

#include <optional>

#include "engine/base/time.hpp"

namespace drover::client {

// `failures` counts those of this request, including the one with `status`.
[[nodiscard]] constexpr std::optional<Duration> pause_before_s3_retry(long status, int failures) {
    constexpr int retries_max = 4;
    const bool is_transient =
        status == 429 || status == 500 || status == 502 || status == 503 || status == 504;
    if (!is_transient || failures > retries_max) return std::nullopt;
    return std::chrono::milliseconds{100 << failures};
}

}  // namespace drover::client
