// Compares the messages of two releases field by field. A run shows a changed field only if it
// happens to use that field; the comparison shows every one.
#pragma once

#include <google/protobuf/descriptor.pb.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::sim {

// All messages of a release: the boundary, the log, the wire and the state.
using Schema = google::protobuf::FileDescriptorSet;

[[nodiscard]] Result<Schema> read_schema(const std::filesystem::path& file);
[[nodiscard]] Schema todays_schema();

// One sentence for each field or value of `older` that `newer` has dropped, renumbered or given
// another type. A new name is no fault, because names are not on the wire.
[[nodiscard]] std::vector<std::string> broken_fields(const Schema& older, const Schema& newer);

// One sentence for each type of log entry that `older` does not know and that today's release
// would propose in a cluster of that release's feature level.
[[nodiscard]] std::vector<std::string> ungated_entries(const Schema& older, std::uint32_t level);

}  // namespace drover::sim
