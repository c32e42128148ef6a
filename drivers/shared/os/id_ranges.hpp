// Parses ranges of user or group IDs, such as "0,10-20".
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace drover::drivers {

// Whether the ranges contain the ID. Returns nullopt if the text is malformed. An empty text
// contains no ID.
[[nodiscard]] std::optional<bool> is_in_ranges(std::string_view ranges, std::uint64_t wanted);

}  // namespace drover::drivers
