// Where the bytes of a reading come from on the node that holds the allocation.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "agent/streams/file_stream.hpp"

namespace drover::agent {

// The next piece; none when there is no more for now. It never waits.
using FileSource = std::function<Result<std::optional<FileChunk>>()>;

[[nodiscard]] Result<FileSource> open_source(const std::string& alloc_dir,
                                             const FileRequest& request);

}  // namespace drover::agent
