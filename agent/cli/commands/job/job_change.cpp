// Commands that change a registered job: `job eval`, `promote`, `revert`, `scale`, `start`, `stop`.
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/jobs/multiregion.hpp"
#include "agent/cli/jobs/narrow_token.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

// Resolves a version number or a version tag to the version number.
std::optional<std::int64_t> version_named(const Invocation& invocation, const std::string& id,
                                          const std::string& given) {
    if (const auto number = parse_count(given)) return number;
    const auto reply = invocation.api->get(job_path(id) + "/versions");
    if (!reply) return std::nullopt;
    for (const auto& version : list(reply->json, "Versions")) {
        const JsonValue& tag = at(version, "VersionTag");
        if (!tag.is_null() && text(tag, "Name") == given) return integer(version, "Version");
    }
    return std::nullopt;
}

// Monitors the evaluation that a change created. With -detach, only prints the evaluation's ID.
// `job` is given if the change covers all regions of a multiregion job.
int follow_change(const Invocation& invocation, const JsonValue& written,
                  const JsonValue& job = {}) {
    const std::string warnings = text(written, "Warnings");
    if (!warnings.empty()) std::cout << "Job Warnings:\n" << warnings << "\n\n";
    const std::string evaluation = text(written, "EvalID");
    if (evaluation.empty()) return 0;
    if (invocation.flags.on("detach")) {
        std::cout << "Evaluation ID: " << evaluation << "\n";
        return 0;
    }
    if (!regions_of(*invocation.api, job).empty())
        return monitor_regions(*invocation.api, job, invocation.flags.on("verbose"));
    return monitor_if_allowed(*invocation.api, evaluation, {invocation.flags.on("verbose"), true});
}

// Returns the group from the arguments, or else the job's only group.
std::string group_to_scale(const Invocation& invocation, const JsonValue& job) {
    if (invocation.arguments().size() == 3) return invocation.arguments()[1];
    std::vector<std::string> groups;
    for (const auto& group : list(job, "TaskGroups")) groups.push_back(text(group, "Name"));
    if (groups.empty()) {
        // The token may not read the job. The scale status, which needs only read-job-scaling, also
        // lists the groups.
        const Reply status = or_fail(invocation.api->get(job_path(text(job, "ID")) + "/scale"),
                                     "Error querying job");
        for (const auto& [name, counts] : object(status.json, "TaskGroups")) groups.push_back(name);
    }
    if (groups.size() == 1) return groups.front();
    std::string names;
    for (const std::string& name : groups) names += "\n  " + name;
    throw CommandError{"Job \"" + text(job, "ID") + "\" has several groups; name one of them:\n" +
                       names};
}

int job_eval(const Invocation& invocation) {
    const JsonValue job = job_to_act_on(invocation, invocation.arguments()[0]);
    const std::string id = text(job, "ID");
    const bool force = invocation.flags.on("force-reschedule");
    const Reply reply = or_fail(
        invocation.api->put(
            job_path(id) + "/evaluate",
            JsonValue::Object{{"JobID", id},
                              {"EvalOptions", JsonValue::Object{{"ForceReschedule", force}}}}),
        "Error evaluating job");
    const std::string evaluation = text(reply.json, "EvalID");
    if (invocation.flags.on("detach")) {
        std::cout << "Created eval ID: \"" << short_id(evaluation, invocation.flags.on("verbose"))
                  << "\"\n";
        return 0;
    }
    return monitor_if_allowed(*invocation.api, evaluation, {invocation.flags.on("verbose"), false});
}

int job_revert(const Invocation& invocation) {
    const JsonValue job = find_job(invocation, invocation.arguments()[0]);
    const std::string& given = invocation.arguments()[1];
    const std::string id = text(job, "ID");
    const auto version = version_named(invocation, id, given);
    if (!version) {
        return report_error("\"" + given +
                            "\" is not a version: give a number or a tag that `job history` shows");
    }
    const Reply reply = or_fail(
        invocation.api->put(job_path(id) + "/revert",
                            JsonValue::Object{{"JobID", id},
                                              {"JobVersion", *version},
                                              {"EnforcePriorVersion", integer(job, "Version")}}),
        "Error reverting job");
    return follow_change(invocation, reply.json, job);
}

int job_scale(const Invocation& invocation) {
    const JsonValue job = job_to_act_on(invocation, invocation.arguments()[0]);
    const std::string group = group_to_scale(invocation, job);
    if (group.empty()) return report_error("The group's name is empty; name a group of the job");
    const std::string& given = invocation.arguments().back();
    const auto count = parse_count(given);
    if (!count) return report_error("\"" + given + "\" is not a count: give a number, 0 or more");
    const std::string id = text(job, "ID");
    JsonValue body = JsonValue::Object{
        {"Count", *count},
        {"Target",
         JsonValue::Object{{"Job", id}, {"Group", group}, {"Namespace", text(job, "Namespace")}}},
        {"Message", "submitted using the command line"}};
    if (const auto* index = invocation.flags.value("check-index")) {
        const auto expected = parse_count(*index);
        if (!expected) {
            return report_error("-check-index=\"" + *index + "\": write the job's modify index");
        }
        body.set("JobModifyIndex", *expected);
    }
    const Reply reply = or_fail(invocation.api->put(job_path(id) + "/scale", body),
                                "Error submitting scaling request");
    return follow_change(invocation, reply.json);
}

int job_promote(const Invocation& invocation) {
    const JsonValue job = find_job(invocation, invocation.arguments()[0]);
    const std::string id = text(job, "ID");
    const Reply latest =
        or_fail(invocation.api->get(job_path(id) + "/deployment"), "Error retrieving deployment");
    if (latest.json.is_null()) {
        return report_error("Job \"" + id + "\" has no deployment to promote");
    }
    bool waits = false;
    for (const auto& [group, state] : object(latest.json, "TaskGroups"))
        waits |= waits_for_promotion(state);
    if (!waits) {
        return report_error("Deployment \"" + text(latest.json, "ID") + "\" of job \"" + id +
                            "\" has no canaries waiting for promotion");
    }
    return promote_deployment(invocation, latest.json);
}

// Asks for confirmation if the user gave only a prefix of the job's ID.
bool means_it(const Invocation& invocation, const std::string& given, const std::string& id) {
    if (given == id) return true;
    if (confirms(invocation, "Are you sure you want to stop job \"" + id + "\"?")) return true;
    std::cout << "Cancelling job stop\n";
    return false;
}

int stop_one(const Invocation& invocation, const std::string& given) {
    const JsonValue job = job_to_act_on(invocation, given);
    const std::string id = text(job, "ID");
    if (!means_it(invocation, given, id)) return 0;
    Parameters parameters;
    if (invocation.flags.on("purge")) parameters.emplace_back("purge", "true");
    if (invocation.flags.on("global")) parameters.emplace_back("global", "true");
    if (invocation.flags.on("no-shutdown-delay"))
        parameters.emplace_back("no_shutdown_delay", "true");
    if (const auto* priority = invocation.flags.value("eval-priority"))
        parameters.emplace_back("eval_priority", *priority);
    const Reply reply =
        or_fail(invocation.api->remove(job_path(id), parameters), "Error deregistering job");
    if (!invocation.flags.on("global") && regions_of(*invocation.api, job).size() > 1)
        std::cerr << "The job is stopped only in this region; -global stops it in all.\n";
    const std::string evaluation = text(reply.json, "EvalID");
    if (evaluation.empty()) return 0;
    if (invocation.flags.on("detach")) {
        std::cout << evaluation << "\n";
        return 0;
    }
    return monitor_if_allowed(*invocation.api, evaluation,
                              {invocation.flags.on("verbose"), false, std::string{}});
}

int job_start(const Invocation& invocation) {
    JsonValue job = find_job(invocation, invocation.arguments()[0]);
    const std::string id = text(job, "ID");
    if (!truth(job, "Stop")) return report_error("Job \"" + id + "\" has not been stopped");
    job.set("Stop", false);
    JsonValue body = JsonValue::Object{
        {"Job", job}, {"EnforceIndex", true}, {"JobModifyIndex", integer(job, "JobModifyIndex")}};
    // Stopping the job created a new version, so the job's source may belong to the version before.
    const std::int64_t newest = integer(job, "Version");
    for (const std::int64_t version : {newest, std::max<std::int64_t>(newest - 1, 0)}) {
        auto source = invocation.api->get(job_path(id) + "/submission",
                                          {{"version", std::to_string(version)}});
        if (!source) continue;
        body.set("Submission", std::move(source->json));
        break;
    }
    const Reply reply = or_fail(invocation.api->put("/v1/jobs", body), "Error starting job");
    if (invocation.flags.on("detach") || text(reply.json, "EvalID").empty())
        std::cout << "Job start successful\n";
    return follow_change(invocation, reply.json, job);
}

int job_stop(const Invocation& invocation) {
    int code = 0;
    for (const auto& job : invocation.arguments())
        code = std::max(code, reporting_errors(1, [&] { return stop_one(invocation, job); }));
    return code;
}

}  // namespace

std::vector<Command> job_change_commands() {
    return {
        {.names = {"job eval"},
         .usage = "[options] <job>",
         .summary = "Create a new evaluation for a job",
         .topic = "Change",
         .flags = {{"force-reschedule", false,
                    "reschedule failed allocations even if the reschedule block does not allow it"},
                   detach_flag,
                   verbose_flag},
         .run = job_eval},
        {.names = {"job promote"},
         .usage = "[options] <job>",
         .summary = "Promote the canaries of a job's newest deployment",
         .topic = "Change",
         .help = promotion_help,
         .exits = rollout_exits,
         .flags = {group_flag, detach_flag, verbose_flag},
         .run = job_promote},
        {.names = {"job revert"},
         .usage = "[options] <job> <version or tag>",
         .summary = "Revert a job to an earlier version",
         .topic = "Change",
         .help =
             "The earlier version is registered as a new version of the job. `job history` lists "
             "the versions. The revert fails if another user changes the job at the same time.",
         .flags = {detach_flag, verbose_flag},
         .run = job_revert},
        {.names = {"job scale"},
         .usage = "[options] <job> [group] <count>",
         .summary = "Change the count of a group",
         .topic = "Change",
         .help = "You can omit the group if the job has only one group. The count must be within "
                 "the limits of the group's scaling block. A job cannot be scaled while it has an "
                 "active deployment.",
         .flags = {{"check-index", true, "scale only if the job's modify index equals this value"},
                   detach_flag,
                   verbose_flag},
         .run = job_scale},
        {.names = {"job start", "start"},
         .usage = "[options] <job>",
         .summary = "Start a stopped job again",
         .topic = "Change",
         .exits = rollout_exits,
         .flags = {detach_flag, verbose_flag},
         .run = job_start},
        {.names = {"job stop", "stop"},
         .usage = "[options] <job>...",
         .summary = "Stop jobs",
         .topic = "Write and run",
         .flags = {detach_flag,
                   {"purge", false, "also delete the job and its history"},
                   {"yes", false,
                    "do not ask for confirmation if the argument is a prefix of the job ID"},
                   {"global", false, "stop a multiregion job in all of its regions"},
                   no_shutdown_delay_flag,
                   {"eval-priority", true,
                    "priority of the evaluation (default: the job's priority)"},
                   verbose_flag},
         .arguments = {1, 100},
         .run = job_stop},
    };
}

}  // namespace drover::agent::cli
