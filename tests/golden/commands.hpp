// The sample Raft log that is recorded for each release. Each release appends entries for its new
// features, so that the entries of earlier releases stay unchanged.
#pragma once

#include <cstdint>
#include <vector>

#include "engine/base/uuid.hpp"
#include "engine/schema/entry.pb.h"

namespace drover::golden {

[[nodiscard]] std::vector<schema::Entry> make_commands();

[[nodiscard]] Uuid id_of(std::uint8_t kind);
[[nodiscard]] schema::Job make_job();
[[nodiscard]] schema::Allocation make_allocation();  // of make_job()

}  // namespace drover::golden
