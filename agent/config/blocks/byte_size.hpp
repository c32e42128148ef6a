// Parses sizes as people write them.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace drover::agent {

// Accepts "4096", "100GB", "10g" and "1.5 GiB". Units with an "i" are powers of 1024, and the
// others are powers of 1000.
[[nodiscard]] std::optional<std::int64_t> parse_byte_size(std::string_view text);

}  // namespace drover::agent
