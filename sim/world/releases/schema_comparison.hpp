// Compares the Protobuf messages of two releases field by field. A simulation detects a changed
// field only if it happens to use that field; this comparison detects every change.
#pragma once

#include <google/protobuf/descriptor.pb.h>

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::sim {

// All Protobuf messages of a release: the engine's host interface, the Raft log, RPC and the state.
using Schema = google::protobuf::FileDescriptorSet;

[[nodiscard]] Result<Schema> read_schema(const std::filesystem::path& file);
[[nodiscard]] Schema current_schema();

// Returns one sentence for each field or enum value of `older` that `newer` has removed, renumbered
// or given another type. Renaming is allowed, because names are not serialized.
[[nodiscard]] std::vector<std::string> broken_fields(const Schema& older, const Schema& newer);

// Returns one sentence for each log entry type that `older` does not know but that the current
// release would propose at feature level `level`.
[[nodiscard]] std::vector<std::string> ungated_entries(const Schema& older, std::uint32_t level);

}  // namespace drover::sim
