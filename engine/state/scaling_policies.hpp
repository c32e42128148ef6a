// The ids of scaling policies. They follow from a policy's target, so no job stores them.
#pragma once

namespace drover::schema {
class Job;
}

namespace drover::state {

[[nodiscard]] bool has_scaling_policies(const schema::Job& job);
// Gives each policy of a stored job the id and the indexes that the list of policies shows.
void add_scaling_policy_ids(schema::Job& job);
// Takes them away again, so that a job that was read and is submitted again has not changed.
void remove_scaling_policy_ids(schema::Job& job);

}  // namespace drover::state
