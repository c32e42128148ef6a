// `alloc exec`: runs a command inside a task.
#include "agent/cli/allocations/allocation.hpp"
#include "agent/cli/allocations/remote_session.hpp"
#include "agent/cli/command.hpp"
#include "agent/cli/commands/alloc/alloc.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/narrow_token.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

int alloc_exec(const Invocation& invocation) {
    const SessionOptions options = session_options(invocation.flags);
    const JsonValue allocation = allocation_to_act_on(invocation, "alloc exec");
    const std::string task = task_to_act_on(invocation.flags.value_or("task", ""), allocation);
    const auto& arguments = invocation.arguments();
    const JsonValue::Array command(arguments.begin() + 1, arguments.end());
    return run_session(*invocation.api, "/v1/client/allocation/" + text(allocation, "ID") + "/exec",
                       {{"task", task}, {"command", schema::print_json(command)}}, options);
}

}  // namespace

std::vector<Command> alloc_exec_commands() {
    return {{.names = {"alloc exec", "exec"},
             .usage = "[options] <allocation> <command> [argument ...]",
             .summary = "Run a command in a task",
             .help =
                 "The command runs with the task's files, environment, user and resource limits. "
                 "The command is terminated when the task stops or when `alloc exec` exits.",
             .exits = "the command's exit code, or 1 if the command could not be started",
             .flags = joined_flags(
                 {{"task", true, "task to run the command in, if the allocation has several tasks"},
                  for_job_flag,
                  of_group_flag},
                 session_flags()),
             .run = alloc_exec,
             .runs_another = true}};
}

}  // namespace drover::agent::cli
