// `alloc logs`: prints or follows the output of a task.
#include <cstdio>
#include <future>

#include "agent/cli/allocations/allocation.hpp"
#include "agent/cli/allocations/tail.hpp"
#include "agent/cli/commands/alloc/alloc.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/narrow_token.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

std::string task_for_logs(const Invocation& invocation, const schema::JsonValue& allocation) {
    if (const auto* named = invocation.flags.value("task")) return *named;
    return task_to_act_on(invocation.arguments().size() == 2 ? invocation.arguments()[1] : "",
                          allocation);
}

bool write_to_stderr(std::string_view piece) {
    return std::fwrite(piece.data(), 1, piece.size(), stderr) == piece.size();
}

struct TaskLog {
    std::string allocation, task, type;

    // Begins `tail` bytes before the end, or else at the start.
    Result<void> read(ApiClient& api, std::optional<std::int64_t> tail, bool follows,
                      const io::HttpClient::Receiver& receiver) const {
        return api.stream("/v1/client/fs/logs/" + allocation,
                          {{"task", task},
                           {"type", type},
                           {"plain", "true"},
                           {"follow", follows ? "true" : "false"},
                           {"origin", tail ? "end" : "start"},
                           {"offset", std::to_string(tail.value_or(0))}},
                          receiver);
    }
};

int exit_code_of_log(const Result<void>& done) {
    return done ? 0 : report_error("Error reading logs: " + done.error().message);
}

int follow_both_logs(const Invocation& invocation, const TaskLog& output) {
    auto second = or_fail(ApiClient::create(invocation.flags));
    const TaskLog errors{output.allocation, output.task, "stderr"};
    auto other = std::async(std::launch::async,
                            [&] { return errors.read(second, {}, true, write_to_stderr); });
    const int code = exit_code_of_log(output.read(*invocation.api, {}, true, write_chunk));
    // The other request cannot be cancelled, and lasts as long as the task.
    if (code != 0 || !raw_output().good()) std::_Exit(check_output(code));
    return exit_code_of_log(other.get());
}

int alloc_logs(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    const schema::JsonValue allocation = allocation_to_act_on(invocation, "alloc logs");
    const TaskLog log{text(allocation, "ID"), task_for_logs(invocation, allocation),
                      flags.on("stderr") ? "stderr" : "stdout"};
    if (log.task.empty()) return report_error("-task is empty; name a task, or leave the flag out");
    if (flags.on("f") && !flags.on("stdout") && !flags.on("stderr") && !has_tail_flag(flags))
        return follow_both_logs(invocation, log);
    const auto tail = tail_bytes(flags, [&](std::int64_t bytes, const auto& receiver) {
        return log.read(*invocation.api, bytes, false, receiver);
    });
    if (!tail) return exit_code_of_log(tl::unexpected{tail.error()});
    return exit_code_of_log(log.read(*invocation.api, *tail, flags.on("f"), write_chunk));
}

}  // namespace

Command alloc_logs_command() {
    return {
        .names = {"alloc logs", "logs"},
        .usage = "[options] <allocation> [task]",
        .summary = "Print the logs of a task",
        .flags = {{"f", false, "keep streaming new output; without other flags, of both logs"},
                  {"stderr", false, "print standard error"},
                  {"stdout", false, "print standard output (the default)"},
                  {"tail", false, "print only the last 10 lines"},
                  {"n", true, "with -tail: number of lines to print (default 10)"},
                  {"c", true, "with -tail: number of bytes to print"},
                  {"task", true, "task whose logs to print, if the allocation has several tasks"},
                  for_job_flag,
                  of_group_flag,
                  verbose_flag},
        .run = alloc_logs};
}

}  // namespace drover::agent::cli
