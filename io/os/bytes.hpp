// Searches in bytes. glibc does both much faster than std::string_view.
#pragma once

#include <cstddef>
#include <string_view>

namespace drover::os {

// Both return an offset or npos, and take linear time.
[[nodiscard]] std::size_t find_bytes(std::string_view text, std::string_view part);
[[nodiscard]] std::size_t find_last_byte(std::string_view text, char byte);

}  // namespace drover::os
