// `job restart -rolling` and `-cancel`: a restart that the servers carry out.
#include <algorithm>
#include <iostream>
#include <set>
#include <thread>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/job_causes.hpp"
#include "agent/cli/jobs/waits.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

int watch_rolling_restart(ApiClient& api, const schema::JsonValue& job) {
    std::set<std::string> printed;
    WaitMonitor waits{api, {{"namespace", text(job, "Namespace")}, {"job", text(job, "ID")}}};
    while (true) {
        const auto causes =
            or_fail(fetch_causes(api, job), "Error watching the restart, which continues");
        bool is_running = false, is_failing = false;
        for (const auto& cause : elements(causes)) {
            const bool is_restart = text(cause, "Kind") == "RESTART";
            const bool is_failure = text(cause, "Kind") == "TASK_FAILED" ||
                                    (is_restart && text(cause, "Severity") == "WAITING");
            if ((is_restart || is_failure) && printed.insert(text(cause, "Text")).second)
                std::cout << "    " << clock_text() << ": " << cause_line(cause) << "\n"
                          << std::flush;
            is_running = is_running || is_restart;
            is_failing = is_failing || is_failure;
        }
        if (is_failing) {
            waits.print_remaining();
            return report_error(
                "The job is not healthy. A restart waits at an unhealthy allocation; -cancel ends "
                "it.");
        }
        if (!is_running) break;
        waits.poll();
        std::this_thread::sleep_for(std::chrono::milliseconds{500});
    }
    std::cout << "==> The rolling restart has ended\n";
    return 0;
}

}  // namespace

int job_rolling_restart(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    for (const char* const name : {"batch-size", "batch-wait", "on-error", "task", "all-tasks",
                                   "reschedule", "no-shutdown-delay"}) {
        if (flags.value(name) != nullptr)
            return report_error("-" + std::string{name} +
                                " cannot be combined with -rolling or -cancel, which follow the "
                                "job's update block");
    }
    const schema::JsonValue job = find_job(invocation, invocation.arguments()[0]);
    Parameters parameters{{"namespace", text(job, "Namespace")}};
    for (const std::string& group : flags.values("group")) parameters.emplace_back("group", group);
    const std::string path = "/v1/jobs/restart/" + segment(text(job, "ID"));
    const bool cancels = flags.on("cancel");
    or_fail(cancels ? invocation.api->remove(path, parameters)
                    : invocation.api->put(path, schema::JsonValue::Object{}, parameters),
            "Error restarting the job");
    std::cout
        << (cancels
                ? "==> No further allocation will be restarted\n"
                : "==> The servers are restarting the job, and continue if this command ends\n");
    return cancels || flags.on("detach") ? 0 : watch_rolling_restart(*invocation.api, job);
}

}  // namespace drover::agent::cli
