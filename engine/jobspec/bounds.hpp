// The bounds of jobs and requests. bounds_table.cpp states one for every number, text and list, or
// the reason why the field needs none. workload.cpp bounds the products of a job's fields.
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

// Of the id of a job, and of most other names.
inline constexpr std::size_t name_bytes_max = 1024;

// Checks a schema::Job or a schema::Request against the table. The error names the first field that
// is beyond its bound, with its value and the limit. Call it before canonicalise(), whose defaults
// make a job larger.
[[nodiscard]] Result<void> check_bounds(const google::protobuf::Message& message);

// Checks what planning a canonical job would multiply. The scheduler checks stored jobs with this
// alone, because the other bounds keep no server from planning them. A system job has an allocation
// of each group on each of the `nodes`.
[[nodiscard]] Result<void> check_workload(const schema::Job& job, std::uint64_t nodes = 1);

// The fields below `root` that the table says nothing or too little about, and the rows that name
// no field below it. The test of the table expects none for schema::Request.
[[nodiscard]] std::vector<std::string> gaps_in_bounds(const google::protobuf::Descriptor& root);

}  // namespace drover::jobspec
