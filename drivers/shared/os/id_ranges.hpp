// Lists of user or group ids as operators write them: "0,10-20".
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace drover::drivers {

// Whether the list holds an id; none where the text is no such list. An empty one holds nothing.
[[nodiscard]] std::optional<bool> is_in_ranges(std::string_view ranges, std::uint64_t wanted);

}  // namespace drover::drivers
