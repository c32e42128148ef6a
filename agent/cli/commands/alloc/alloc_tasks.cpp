// Commands that control the tasks of an allocation: `alloc restart`, `signal`, `pause` and `gc`.
#include <iostream>

#include "agent/cli/allocations/allocation.hpp"
#include "agent/cli/command.hpp"
#include "agent/cli/commands/alloc/alloc.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/narrow_token.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

std::string named_task(const Invocation& invocation) {
    if (const auto* named = invocation.flags.value("task")) return *named;
    return invocation.arguments().size() == 2 ? invocation.arguments()[1] : std::string{};
}

int tell(const Invocation& invocation, const std::string& what, const JsonValue& request) {
    const JsonValue allocation = allocation_to_act_on(invocation, "alloc " + what);
    const auto reply = invocation.api->put(
        "/v1/client/allocation/" + text(allocation, "ID") + "/" + what, request);
    return reply ? 0
                 : report_error("Failed to " + (what == "gc" ? "collect" : what) +
                                " allocation: " + reply.error().message);
}

int alloc_restart(const Invocation& invocation) {
    const std::string task = named_task(invocation);
    const bool all = invocation.flags.on("all-tasks");
    if (all && !task.empty())
        return report_error("-all-tasks and a task exclude each other: leave one of them out");
    return tell(invocation, "restart", JsonValue::Object{{"TaskName", task}, {"AllTasks", all}});
}

int alloc_signal(const Invocation& invocation) {
    return tell(invocation, "signal",
                JsonValue::Object{{"Task", named_task(invocation)},
                                  {"Signal", invocation.flags.value_or("s", "SIGKILL")}});
}

int show_hours(const Invocation& invocation) {
    const JsonValue allocation = allocation_to_act_on(invocation, "alloc pause");
    const std::string task = task_to_act_on(named_task(invocation), allocation);
    const Reply reply =
        or_fail(invocation.api->get("/v1/client/allocation/" + text(allocation, "ID") + "/pause",
                                    {{"task", task}}),
                "Error getting task pause state");
    std::cout << "Pause state: \"" << text(reply.json, "ScheduleState") << "\"\n";
    return 0;
}

int alloc_pause(const Invocation& invocation) {
    const auto* const given = invocation.flags.value("state");
    if (invocation.flags.on("status")) {
        if (given == nullptr) return show_hours(invocation);
        return report_error("-status and -state exclude each other: leave one of them out");
    }
    const std::string state = given != nullptr ? *given : "pause";
    if (state != "pause" && state != "run" && state != "scheduled")
        return report_error("-state must be pause, run or scheduled, not \"" + state + "\"");
    return tell(invocation, "pause",
                JsonValue::Object{{"Task", named_task(invocation)}, {"ScheduleState", state}});
}

int alloc_gc(const Invocation& invocation) { return tell(invocation, "gc", JsonValue::Object{}); }

}  // namespace

std::vector<Command> alloc_task_commands() {
    return {
        {.names = {"alloc restart"},
         .usage = "[options] <allocation> [task]",
         .summary = "Restart one or all running tasks of an allocation",
         .help = "The tasks are stopped with their kill_signal and kill_timeout. They then start "
                 "again immediately on the same node, and keep their files. This restart does not "
                 "count against the restart policy.",
         .flags = {{"task", true, "restart only this task"},
                   {"all-tasks", false,
                    "also restart tasks that have finished, in lifecycle order"},
                   for_job_flag,
                   of_group_flag,
                   verbose_flag},
         .run = alloc_restart},
        {.names = {"alloc gc"},
         .usage = "[options] <allocation>",
         .summary = "Garbage-collect the files of a terminal allocation",
         .flags = {verbose_flag},
         .run = alloc_gc},
        {.names = {"alloc pause"},
         .usage = "[options] <allocation> [task]",
         .summary = "Pause or resume the tasks of an allocation",
         .help = "A paused task is stopped with its kill_signal and kill_timeout. The task keeps "
                 "its files and its reserved resources on the node. The task stays paused until "
                 "you set another state, even if the agent restarts.",
         .flags = {{"state", true,
                    "\"pause\" (default), \"run\" to run regardless of the task's schedule, or "
                    "\"scheduled\" to follow the schedule (a task without a schedule then runs)"},
                   {"status", false, "only show whether the task is paused, and by whom"},
                   {"task", true, "pause only this task"},
                   for_job_flag,
                   of_group_flag,
                   verbose_flag},
         .run = alloc_pause},
        {.names = {"alloc signal"},
         .usage = "[options] <allocation> [task]",
         .summary = "Send a signal to one or all running tasks of an allocation",
         .flags = {{"s", true, "signal to send, such as SIGHUP (default SIGKILL)"},
                   {"task", true, "signal only this task"},
                   for_job_flag,
                   of_group_flag,
                   verbose_flag},
         .run = alloc_signal}};
}

}  // namespace drover::agent::cli
