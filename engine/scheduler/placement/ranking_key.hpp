// The key under which a group's ranking of the nodes is cached.
#pragma once

#include <string>

namespace drover::schema {
class Job;
class TaskGroup;
}  // namespace drover::schema

namespace drover::scheduler {

// Encodes every field of the job and the group, except those that the schema lists in
// `(ranking_ignores)`. A new field can therefore cause a cache miss, but never a wrong hit.
[[nodiscard]] std::string ranking_key(const schema::Job& job, const schema::TaskGroup& group);

}  // namespace drover::scheduler
