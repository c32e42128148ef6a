// The flags -tail, -n and -c, which select the end of a file or log.
#pragma once

#include <optional>

#include "agent/cli/api_client.hpp"

namespace drover::agent::cli {

// Passes the last `bytes` bytes to the receiver, or all if there are fewer.
using ReadEnd = std::function<Result<void>(std::int64_t bytes, const io::HttpClient::Receiver&)>;

[[nodiscard]] bool has_tail_flag(const Flags& flags);
// Returns how many bytes the flags select, or nothing if none of them is given.
[[nodiscard]] Result<std::optional<std::int64_t>> tail_bytes(const Flags& flags,
                                                             const ReadEnd& read);

}  // namespace drover::agent::cli
