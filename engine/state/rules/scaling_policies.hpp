// The IDs of scaling policies. An ID is derived from the policy's target, so jobs do not store it.
#pragma once

namespace drover::schema {
class Job;
}

namespace drover::state {

[[nodiscard]] bool has_scaling_policies(const schema::Job& job);
// Gives each policy of a stored job the ID and indexes that the policy list shows.
void add_scaling_policy_ids(schema::Job& job);
// Removes those IDs and indexes, so that resubmitting a job that was read back does not change it.
void remove_scaling_policy_ids(schema::Job& job);

}  // namespace drover::state
