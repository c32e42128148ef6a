// Lookups that tolerate ACL tokens with few permissions. A token may allow a command's main request
// but not the lookups before it. These functions skip a denied lookup, so that the servers decide
// on the main request.
#pragma once

#include <string>

#include "agent/cli/command.hpp"
#include "agent/cli/jobs/monitor.hpp"

namespace drover::agent::cli {

// Returns true if the error is an HTTP 403 response.
[[nodiscard]] bool is_refusal(const Error& error);

// Like find_job(). If reading the job is denied, treats `id` as a full ID and returns only that ID.
[[nodiscard]] schema::JsonValue job_to_act_on(const Invocation& invocation, const std::string& id);
// Like meant_allocation(). If the argument is a full ID and reading the allocation is denied,
// returns an object with only that ID.
[[nodiscard]] schema::JsonValue allocation_to_act_on(const Invocation& invocation,
                                                     const std::string& command);
// Like meant_task(), but also accepts an allocation object that holds only an ID.
[[nodiscard]] std::string task_to_act_on(const std::string& named,
                                         const schema::JsonValue& allocation);

// Like monitor_evaluation(), but returns 0 if reading the evaluation is denied, because the change
// itself has succeeded.
[[nodiscard]] int monitor_if_allowed(ApiClient& api, const std::string& id,
                                     const MonitorOptions& options);
// Monitors the evaluation of a change after an empty line, unless there is none or -detach is set.
[[nodiscard]] int follow_evaluation(const Invocation& invocation, const std::string& id);

}  // namespace drover::agent::cli
