// `job action`: runs a command that a task defines in an `action` block.
#include <algorithm>
#include <iostream>

#include "agent/cli/allocations/allocation.hpp"
#include "agent/cli/allocations/remote_session.hpp"
#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

int print_actions(const JsonValue::Array& actions) {
    std::vector<Row> rows{{"Action", "Task Group", "Task"}};
    for (const JsonValue& one : actions)
        rows.push_back({text(one, "Name"), text(one, "TaskGroupName"), text(one, "TaskName")});
    std::cout << (rows.size() == 1 ? "The job has no actions\n" : columns(rows));
    return 0;
}

// Returns the ID of the group's newest running allocation.
std::string running_allocation(const Invocation& invocation, const std::string& path,
                               const std::string& group) {
    const Reply reply =
        or_fail(invocation.api->get(path + "/allocations"), "Error retrieving allocations");
    const JsonValue* newest = nullptr;
    for (const JsonValue& one : elements(reply.json)) {
        if (text(one, "TaskGroup") != group || text(one, "ClientStatus") != "running") continue;
        if (newest == nullptr || integer(one, "CreateIndex") > integer(*newest, "CreateIndex"))
            newest = &one;
    }
    if (newest != nullptr) return text(*newest, "ID");
    throw CommandError{"No allocation of group \"" + group + "\" is running"};
}

int job_action(const Invocation& invocation) {
    const std::string wanted_job = invocation.flags.value_or("job", "");
    if (wanted_job.empty())
        return report_error("-job is missing: name the job that defines the action");
    const SessionOptions options = session_options(invocation.flags);
    const JsonValue job = find_job(invocation, wanted_job);
    const std::string path = job_path(text(job, "ID"));
    const Reply reply = or_fail(invocation.api->get(path + "/actions"), "Error retrieving actions");
    JsonValue::Array actions = elements(reply.json);
    if (invocation.arguments().empty()) return print_actions(actions);
    const std::string& name = invocation.arguments()[0];
    const std::string task = invocation.flags.value_or("task", ""),
                      group = invocation.flags.value_or("group", "");
    std::erase_if(actions, [&](const JsonValue& one) {
        return text(one, "Name") != name || (!task.empty() && text(one, "TaskName") != task) ||
               (!group.empty() && text(one, "TaskGroupName") != group);
    });
    if (actions.empty()) {
        return report_error("No such action: \"" + name + "\". `drover job action -job " +
                            wanted_job + "` lists all.");
    }
    if (actions.size() > 1) {
        return report_error("Several tasks have the action \"" + name +
                            "\"; select one with -group and -task");
    }
    const std::string prefix = invocation.flags.value_or("alloc", "");
    const std::string allocation =
        prefix.empty() ? running_allocation(invocation, path, text(actions[0], "TaskGroupName"))
                       : text(find_allocation(invocation, prefix), "ID");
    return run_session(*invocation.api, path + "/action",
                       {{"action", name},
                        {"allocID", allocation},
                        {"task", text(actions[0], "TaskName")},
                        {"group", text(actions[0], "TaskGroupName")}},
                       options);
}

}  // namespace

std::vector<Command> job_action_commands() {
    return {
        {.names = {"job action", "action"},
         .usage = "[options] [action]",
         .summary = "Run a job's action in a task, or list the job's actions",
         .topic = "Launch",
         .help = "An action is a command that a task defines in an action block.",
         .exits = "the action's exit code, or 1 if the action could not be started",
         .flags = joined_flags(
             {{"job", true, "job that defines the action"},
              {"group", true, "group to run the action in, if several groups define the action"},
              {"task", true, "task to run the action in, if several tasks define the action"},
              {"alloc", true,
               "allocation to run the action in (default: the newest running allocation)"}},
             session_flags()),
         .run = job_action}};
}

}  // namespace drover::agent::cli
