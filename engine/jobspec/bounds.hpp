// Size limits for jobs and requests. bounds_table.cpp gives every number, string and list a limit,
// or a reason why it needs no limit. workload.cpp limits the products of a job's fields.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace google::protobuf {
class Descriptor;
class Message;
}  // namespace google::protobuf

namespace drover::schema {
class Job;
}

namespace drover::jobspec {

// The maximum length of a job ID and of most other names.
inline constexpr std::size_t name_bytes_max = 1024;

// Checks a schema::Job or schema::Request against the bounds table. The error names the first field
// over its limit, with its value and the limit. Call this before canonicalise(), whose defaults
// make a job larger.
[[nodiscard]] Result<void> check_bounds(const google::protobuf::Message& message);

// Checks the sizes that scheduling a canonical job would multiply. The scheduler applies only this
// check to stored jobs, because a job that exceeds the other limits can still be scheduled. A
// system job counts one allocation per group on each of `nodes` nodes.
[[nodiscard]] Result<void> check_workload(const schema::Job& job, std::uint64_t nodes = 1);

// Checks the variables that a node builds for all tasks of one allocation. A stored job is exempt,
// and its node starts its tasks a few at a time.
[[nodiscard]] Result<void> check_environments(const schema::Job& job);

// Lists the fields reachable from `root` that lack a complete table row, and the rows that match no
// field. A test requires the list to be empty for schema::Request.
[[nodiscard]] std::vector<std::string> gaps_in_bounds(const google::protobuf::Descriptor& root);

}  // namespace drover::jobspec
