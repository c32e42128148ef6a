// A token may allow what a command is for, and not the look-ups around it. These do without a
// look-up that is refused, and leave it to the command's own request to be refused or not.
#pragma once

#include <optional>
#include <string>

#include "agent/cli/command.hpp"
#include "agent/cli/monitor.hpp"

namespace drover::agent::cli {

// The error is an answer with status 403.
[[nodiscard]] bool is_refusal(const Error& error);

// As find_job(). Where the job may not be read, `id` counts as whole and is all that is known.
[[nodiscard]] std::optional<schema::JsonValue> job_to_act_on(const Invocation& invocation,
                                                             const std::string& id);
// As meant_allocation(). Where it may not be read, a whole id is all that is known of it.
[[nodiscard]] std::optional<schema::JsonValue> allocation_to_act_on(const Invocation& invocation,
                                                                    const std::string& command);
// As meant_task(), also for an allocation of which only the id is known.
[[nodiscard]] std::string task_to_act_on(const std::string& named,
                                         const schema::JsonValue& allocation);

// As monitor_evaluation(), after a change that was made. It returns 0 where it may not follow.
[[nodiscard]] int monitor_if_allowed(ApiClient& api, const std::string& id,
                                     const MonitorOptions& options);

}  // namespace drover::agent::cli
