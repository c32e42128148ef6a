// Produces the chunks of a file stream on the node that holds the allocation.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "agent/streams/file_stream.hpp"

namespace drover::agent {

// Returns the next chunk, or nullopt if no data is available now. The call never blocks.
using FileSource = std::function<Result<std::optional<FileChunk>>()>;
// The event of a chunk that is not sent. The source has used up its share of work without a result.
inline constexpr const char* source_is_busy = "busy";

[[nodiscard]] Result<FileSource> open_source(const std::string& alloc_dir,
                                             const FileRequest& request);

}  // namespace drover::agent
