// Deployments: shown, promoted, failed, paused and resumed.
#include <algorithm>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/jobs/multiregion.hpp"
#include "agent/cli/jobs/narrow_token.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/strings.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

JsonValue find_deployment(const Invocation& invocation) {
    return find_by_prefix(invocation, "/v1/deployments", "/v1/deployment/", "deployment",
                          invocation.arguments()[0]);
}

}  // namespace

bool waits_for_promotion(const JsonValue& state) {
    return integer(state, "DesiredCanaries") > 0 && !truth(state, "Promoted");
}

namespace {

// Columns that say the same of every group are left out: reverting, and what belongs to canaries.
std::string group_rows(const JsonValue& deployment) {
    const auto& groups = object(deployment, "TaskGroups");
    bool reverts = false, has_canaries = false;
    for (const auto& [group, state] : groups) {
        reverts |= truth(state, "AutoRevert");
        has_canaries |= integer(state, "DesiredCanaries") > 0;
    }
    Row head{"Task Group"};
    if (reverts) head.emplace_back("Auto Revert");
    if (has_canaries) head.emplace_back("Promoted");
    head.emplace_back("Desired");
    if (has_canaries) head.emplace_back("Canaries");
    for (const char* name : {"Placed", "Healthy", "Unhealthy", "Progress Deadline"})
        head.emplace_back(name);
    std::vector<Row> rows{head};
    for (const auto& [group, state] : groups) {
        const bool canaries = integer(state, "DesiredCanaries") > 0;
        Row row{group};
        if (reverts) row.push_back(truth_text(state, "AutoRevert"));
        if (has_canaries) row.push_back(canaries ? truth_text(state, "Promoted") : "N/A");
        row.push_back(std::to_string(integer(state, "DesiredTotal")));
        if (has_canaries) row.push_back(std::to_string(integer(state, "DesiredCanaries")));
        for (const char* name : {"PlacedAllocs", "HealthyAllocs", "UnhealthyAllocs"})
            row.push_back(std::to_string(integer(state, name)));
        const std::string until = text(state, "RequireProgressBy");
        row.push_back(until.empty() || until.starts_with("0001-") ? "N/A" : until);
        rows.push_back(std::move(row));
    }
    return columns(rows);
}

// Sends the change, and returns what was answered.
JsonValue change(const Invocation& invocation, const std::string& id, const std::string& what,
                 JsonValue::Object body) {
    body.emplace_back("DeploymentID", id);
    const std::string path = "/v1/deployment/" + what + "/" + id;
    return or_fail(invocation.api->put(path, std::move(body)), "Error changing deployment").json;
}

std::string named(const Invocation& invocation, const JsonValue& deployment) {
    return "Deployment \"" + short_id(text(deployment, "ID"), invocation.flags.on("verbose")) +
           "\"";
}

}  // namespace

// What a rollout did after its promotion is part of the answer to it.
int promote_deployment(const Invocation& invocation, const JsonValue& deployment) {
    JsonValue::Object body;
    const auto groups = invocation.flags.values("group");
    // The API ignores an unknown group, as Nomad's does.
    std::vector<std::string> known;
    for (const auto& [name, state] : object(deployment, "TaskGroups")) known.push_back(name);
    for (const std::string& group : groups) {
        if (std::ranges::count(known, group) == 0)
            throw CommandError{"-group=\"" + group +
                               "\" is not in the deployment; its groups are " +
                               drover::joined(known, ", ")};
    }
    if (groups.empty()) {
        body.emplace_back("All", true);
    } else {
        body.emplace_back("Groups", JsonValue::Array(groups.begin(), groups.end()));
    }
    const JsonValue written =
        change(invocation, text(deployment, "ID"), "promote", std::move(body));
    const std::string evaluation = text(written, "EvalID");
    if (evaluation.empty() || invocation.flags.on("detach")) {
        if (!evaluation.empty()) std::cout << "Evaluation ID: " << evaluation << "\n";
        return 0;
    }
    return monitor_if_allowed(*invocation.api, evaluation, {invocation.flags.on("verbose"), true});
}

std::string deployment_rows(const JsonValue& deployments, bool verbose) {
    if (deployments.array() == nullptr || deployments.array()->empty())
        return "No deployments found\n";
    std::vector<Row> rows{{"ID", "Job ID", "Job Version", "Status", "Description"}};
    for (const auto& one : *deployments.array()) {
        rows.push_back({short_id(text(one, "ID"), verbose), text(one, "JobID"),
                        std::to_string(integer(one, "JobVersion")), text(one, "Status"),
                        text(one, "StatusDescription")});
    }
    return columns(rows);
}

std::string deployment_text(const JsonValue& deployment, bool verbose) {
    std::string out =
        key_values({{"ID", short_id(text(deployment, "ID"), verbose)},
                    {"Job ID", text(deployment, "JobID")},
                    {"Job Version", std::to_string(integer(deployment, "JobVersion"))},
                    {"Status", text(deployment, "Status")},
                    {"Description", text(deployment, "StatusDescription")}});
    if (!object(deployment, "TaskGroups").empty()) out += "\nDeployed\n" + group_rows(deployment);
    return out;
}

namespace {

int deployment_list(const Invocation& invocation) {
    const Reply reply = or_fail(invocation.api->list("/v1/deployments", paging(invocation.flags)),
                                "Error retrieving deployments");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    std::cout << deployment_rows(reply.json, invocation.flags.on("verbose"));
    return 0;
}

int deployment_status(const Invocation& invocation) {
    if (invocation.arguments().empty()) return deployment_list(invocation);
    const JsonValue deployment = find_deployment(invocation);
    if (const auto code = print_as_asked(invocation, deployment)) return *code;
    const bool verbose = invocation.flags.on("verbose");
    std::cout << deployment_text(deployment, verbose);
    if (truth(deployment, "IsMultiregion")) {
        const auto job = invocation.api->get(job_path(text(deployment, "JobID")),
                                             {{"namespace", text(deployment, "Namespace")}});
        if (job && integer(job->json, "Version") == integer(deployment, "JobVersion"))
            std::cout << region_table(*invocation.api, job->json, verbose);
    }
    if (!invocation.flags.on("monitor")) return 0;
    std::cout << "\n";
    return monitor_deployment(*invocation.api, text(deployment, "ID"), verbose);
}

int deployment_promote(const Invocation& invocation) {
    return promote_deployment(invocation, find_deployment(invocation));
}

int deployment_fail(const Invocation& invocation) {
    const JsonValue deployment = find_deployment(invocation);
    const JsonValue written = change(invocation, text(deployment, "ID"), "fail", {});
    std::cout << named(invocation, deployment) << " failed";
    if (at(written, "RevertedJobVersion").integer() != nullptr)
        std::cout << "; the job goes back to version " << integer(written, "RevertedJobVersion");
    std::cout << "\n";
    return follow_evaluation(invocation, text(written, "EvalID"));
}

int deployment_pause(const Invocation& invocation) {
    const JsonValue deployment = find_deployment(invocation);
    change(invocation, text(deployment, "ID"), "pause", {{"Pause", true}});
    std::cout << named(invocation, deployment) << " paused\n";
    return 0;
}

int deployment_resume(const Invocation& invocation) {
    const JsonValue deployment = find_deployment(invocation);
    const JsonValue written =
        change(invocation, text(deployment, "ID"), "pause", {{"Pause", false}});
    std::cout << named(invocation, deployment) << " resumed\n";
    return follow_evaluation(invocation, text(written, "EvalID"));
}

int deployment_unblock(const Invocation& invocation) {
    const JsonValue deployment = find_deployment(invocation);
    const JsonValue written = change(invocation, text(deployment, "ID"), "unblock", {});
    std::cout << named(invocation, deployment) << " unblocked\n";
    return follow_evaluation(invocation, text(written, "EvalID"));
}

}  // namespace

std::vector<Command> deployment_commands() {
    return {
        {.names = {"deployment list"},
         .summary = "List deployments",
         .flags = {json_flag, template_flag, verbose_flag, filter_flag},
         .run = deployment_list},
        {.names = {"deployment status"},
         .usage = "[options] [deployment]",
         .summary = "List deployments, or show one",
         .flags = {{"monitor", false, "monitor the deployment until it finishes"},
                   json_flag,
                   template_flag,
                   verbose_flag,
                   ui_flag,
                   {"wait", true, ""}},
         .run = deployment_status},
        {.names = {"deployment promote"},
         .usage = "[options] <deployment>",
         .summary = "Promote the canaries of a deployment",
         .help = promotion_help,
         .exits = rollout_exits,
         .flags = {group_flag, detach_flag, verbose_flag},
         .run = deployment_promote},
        {.names = {"deployment fail"},
         .usage = "[options] <deployment>",
         .summary = "Mark a deployment as failed",
         .help = "The deployment's allocations keep running. If a group sets auto_revert, the job "
                 "reverts to its last stable version.",
         .flags = {detach_flag, verbose_flag},
         .run = deployment_fail},
        {.names = {"deployment pause"},
         .usage = "[options] <deployment>",
         .summary = "Pause a deployment, so that it places no new allocations",
         .flags = {verbose_flag},
         .run = deployment_pause},
        {.names = {"deployment resume"},
         .usage = "[options] <deployment>",
         .summary = "Resume a paused deployment",
         .flags = {detach_flag, verbose_flag},
         .run = deployment_resume},
        {.names = {"deployment unblock"},
         .usage = "[options] <deployment>",
         .summary = "Complete a deployment that waits for other regions",
         .help = "The job's blocked deployments in the other regions then complete too.",
         .flags = {detach_flag, verbose_flag},
         .run = deployment_unblock},
    };
}

}  // namespace drover::agent::cli
