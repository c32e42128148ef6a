// Decompresses a Snappy block, in which Nomad stores the payload of a dispatched job.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace drover::migration {

// Returns nothing if the block is damaged, or larger than `bytes_max` when decompressed.
[[nodiscard]] std::optional<std::string> snappy_decoded(std::string_view block,
                                                        std::size_t bytes_max);

}  // namespace drover::migration
