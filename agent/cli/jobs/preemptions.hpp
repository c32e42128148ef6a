// Who gives way to whom: of a plan that is only tried, and of allocations that are there.
#pragma once

#include <functional>
#include <string>

#include "agent/cli/api_client.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::cli {

// Whom a plan would preempt, one by one or, where they are many, by job. Empty where nobody.
[[nodiscard]] std::string would_preempt(const schema::JsonValue& plan, bool verbose);

// The job that an allocation belongs to; empty where nobody knows the allocation any more.
using JobOf = std::function<std::string(const std::string& allocation)>;
[[nodiscard]] JobOf ask_for_jobs(ApiClient& api);

// What a list of a job's allocations tells of preemption, in both directions. Empty where nothing.
[[nodiscard]] std::string preemptions_of(const schema::JsonValue& allocations, const JobOf& job_of,
                                         bool verbose);

// "1a2b3c4d (job web)"; the id alone where the job is not known.
[[nodiscard]] std::string allocation_and_job(const std::string& id, const JobOf& job_of,
                                             bool verbose);

}  // namespace drover::agent::cli
