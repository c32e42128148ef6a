// A simulated job carries a revision in its task's environment. The revision identifies the
// registration that the job came from, even after a revert has changed the job's version.
#pragma once

#include <cstdint>
#include <string_view>

namespace drover::schema {
class Job;
}

namespace drover::sim {

inline constexpr std::string_view revision_key = "REVISION";

// Returns 0 if the job has no revision.
[[nodiscard]] std::uint64_t revision_of(const schema::Job& job);

}  // namespace drover::sim
