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
    const auto options = session_options(invocation.flags);
    if (!options) return 1;
    const auto allocation = allocation_to_act_on(invocation, "alloc exec");
    if (!allocation) return 1;
    const std::string* const named = invocation.flags.value("task");
    const std::string task = task_to_act_on(named == nullptr ? "" : *named, *allocation);
    if (task.empty()) return 1;
    const auto& arguments = invocation.arguments();
    JsonValue::Array command;
    for (auto one = arguments.begin() + 1; one != arguments.end(); ++one)
        command.emplace_back(*one);
    return run_session(*invocation.api,
                       "/v1/client/allocation/" + text(*allocation, "ID") + "/exec",
                       {{"task", task}, {"command", schema::print_json(command)}}, *options);
}

std::vector<FlagSpec> exec_flags() {
    std::vector<FlagSpec> flags{
        {"task", true, "task to run the command in, if the allocation has several tasks"},
        for_job_flag,
        of_group_flag};
    flags.insert(flags.end(), session_flags().begin(), session_flags().end());
    return flags;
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
             .flags = exec_flags(),
             .run = alloc_exec,
             .runs_another = true}};
}

}  // namespace drover::agent::cli
