// Jobs as they stand: listed, shown, their versions and their source.
#include <algorithm>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/job_causes.hpp"
#include "agent/cli/jobs/job_diff.hpp"
#include "agent/cli/jobs/launch_times.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/jobs/multiregion.hpp"
#include "agent/cli/jobs/narrow_token.hpp"
#include "agent/cli/jobs/preemptions.hpp"
#include "agent/cli/jobs/waits.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

int list_jobs(const Invocation& invocation) {
    const Reply reply = or_fail(invocation.api->list("/v1/jobs"), "Error querying jobs");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    print_jobs(invocation, reply.json);
    return 0;
}

}  // namespace

void print_jobs(const Invocation& invocation, const JsonValue& jobs) {
    if (elements(jobs).empty()) {
        std::cout << "No running jobs\n";
        return;
    }
    const bool everywhere = invocation.api->namespace_name() == "*";
    std::vector<Row> rows{{"ID", "Type", "Priority", "Status", "Submit Date"}};
    if (everywhere) rows[0].insert(rows[0].begin() + 1, "Namespace");
    for (const auto& job : elements(jobs)) {
        std::string status = text(job, "Status");
        if (truth(job, "Stop") && status != "dead") status += " (stopped)";
        if (truth(job, "Stop") && status == "dead") status = "dead (stopped)";
        rows.push_back({text(job, "ID"), text(job, "Type"),
                        std::to_string(integer(job, "Priority")), status,
                        time_text(integer(job, "SubmitTime"))});
        if (everywhere) rows.back().insert(rows.back().begin() + 1, text(job, "Namespace"));
    }
    std::cout << columns(rows);
}

namespace {

// Batch work does not serve, and servers before release 0.6.0 do not count what does.
bool shows_serving(const JsonValue& job, const JsonValue& view) {
    return !text(job, "Type").ends_with("batch") && !at(at(view, "Row"), "Serving").is_null();
}

// `counts` is the row of a job, or one of its groups.
std::string serving_text(const JsonValue& counts) {
    const std::int64_t down_since = integer(counts, "DownSince");
    return std::to_string(integer(counts, "Serving")) + " of " +
           std::to_string(integer(counts, "Desired")) +
           (down_since == 0 ? "" : ", down since " + since_text(down_since));
}

// With several groups, one may be down while the others serve.
std::string job_serving_text(const JsonValue& view) {
    JsonValue row = at(view, "Row");
    const std::int64_t down_since = integer(row, "DownSince");
    if (down_since == 0 || integer(row, "Serving") == 0) return serving_text(row);
    row.set("DownSince", std::int64_t{0});
    return serving_text(row) + ", with a group down since " + since_text(down_since);
}

void print_serving(const JsonValue& view) {
    std::vector<Row> rows{{"Task Group", "Serving"}};
    for (const auto& group : list(view, "Groups"))
        rows.push_back({text(group, "Name"), serving_text(group)});
    std::cout << "\nServing\n" << columns(rows);
}

void print_summary(ApiClient& api, const std::string& path) {
    const auto reply = api.get(path + "/summary");
    if (!reply) return;
    std::vector<Row> rows{
        {"Task Group", "Queued", "Starting", "Running", "Failed", "Complete", "Lost", "Unknown"}};
    for (const auto& [group, counts] : object(reply->json, "Summary")) {
        Row row{group};
        for (const char* what :
             {"Queued", "Starting", "Running", "Failed", "Complete", "Lost", "Unknown"}) {
            row.push_back(std::to_string(integer(counts, what)));
        }
        rows.push_back(std::move(row));
    }
    std::cout << "\nSummary\n" << columns(rows);
}

// The latest evaluation with failed placements says why, while one is blocked or nothing of the job
// is placed. That no node is there at all is no failure of a job that runs on all of them.
void print_failures(const JsonValue& job, const JsonValue& evaluations, bool is_placed) {
    bool blocked = false;
    bool decided = !elements(evaluations).empty();
    const JsonValue* latest = nullptr;
    for (const auto& one : elements(evaluations)) {
        blocked = blocked || text(one, "Status") == "blocked";
        decided = decided && text(one, "Status") != "pending";
        if (object(one, "FailedTGAllocs").empty() || text(one, "Status") == "canceled") continue;
        // A blocked evaluation is planned again, for example when its quota changes.
        if (latest == nullptr || integer(one, "ModifyIndex") > integer(*latest, "ModifyIndex"))
            latest = &one;
    }
    const bool is_nowhere =
        runs_on_all_nodes(text(job, "Type")) && !is_placed && decided && !truth(job, "Stop");
    if (!blocked && !is_nowhere) return;
    if (latest == nullptr && !is_nowhere) return;
    std::cout << "\nPlacement Failure\n";
    if (latest == nullptr) {
        std::cout << "  * " << no_node_for_job << "\n";
        return;
    }
    for (const auto& [group, metrics] : object(*latest, "FailedTGAllocs")) {
        std::cout << "Task Group \"" << on_one_line(group) << "\":\n"
                  << placement_metrics(metrics, "  * ");
    }
}

void print_evaluations(const JsonValue& evaluations, bool verbose) {
    if (evaluations.array() == nullptr) return;
    std::vector<Row> rows{{"ID", "Priority", "Triggered By", "Status", "Placement Failures"}};
    for (const auto& one : *evaluations.array()) {
        rows.push_back({short_id(text(one, "ID"), verbose),
                        std::to_string(integer(one, "Priority")), text(one, "TriggeredBy"),
                        text(one, "Status"),
                        object(one, "FailedTGAllocs").empty() ? "false" : "true"});
    }
    std::cout << "\nEvaluations\n" << columns(rows);
}

void print_deployment(ApiClient& api, const std::string& path, bool verbose) {
    const auto reply = api.get(path + "/deployment");
    if (!reply || reply->json.is_null()) return;
    const JsonValue& deployment = reply->json;
    std::cout << "\nLatest Deployment\n"
              << key_values({{"ID", short_id(text(deployment, "ID"), verbose)},
                             {"Status", text(deployment, "Status")},
                             {"Description", text(deployment, "StatusDescription")}});
    std::vector<Row> rows{{"Task Group", "Desired", "Placed", "Healthy", "Unhealthy"}};
    for (const auto& [group, state] : object(deployment, "TaskGroups")) {
        rows.push_back({group, std::to_string(integer(state, "DesiredTotal")),
                        std::to_string(integer(state, "PlacedAllocs")),
                        std::to_string(integer(state, "HealthyAllocs")),
                        std::to_string(integer(state, "UnhealthyAllocs"))});
    }
    std::cout << "\nDeployed\n" << columns(rows);
}

bool is_parent(const JsonValue& job) {
    const bool launched = !at(job, "Periodic").is_null();
    return launched || (!at(job, "ParameterizedJob").is_null() && !truth(job, "Dispatched"));
}

// A periodic or parameterised job has jobs, where others have allocations.
int print_children(ApiClient& api, const JsonValue& job, const std::string& path) {
    if (const auto summary = api.get(path + "/summary")) {
        const JsonValue& counts = at(summary->json, "Children");
        Row row;
        for (const char* what : {"Pending", "Running", "Dead"}) {
            row.push_back(std::to_string(integer(counts, what)));
        }
        std::cout << "\nChildren Job Summary\n" << columns({{"Pending", "Running", "Dead"}, row});
    }
    const std::string id = text(job, "ID");
    const auto children = api.list("/v1/jobs", {{"prefix", id + "/"}});
    if (!children && is_refusal(children.error())) {
        std::cout << "\nListing its children needs the capability list-jobs.\n";
        return 0;
    }
    if (!children) return report_error("Error querying jobs: " + children.error().message);
    std::vector<Row> rows{{"ID", "Status", "Submit Date"}};
    const JsonValue::Array none;
    const auto* const stubs = children->json.array();
    for (const auto& child : stubs != nullptr ? *stubs : none) {
        if (text(child, "ParentID") != id) continue;
        rows.push_back(
            {text(child, "ID"), text(child, "Status"), time_text(integer(child, "SubmitTime"))});
    }
    const bool launched = !at(job, "Periodic").is_null();
    const std::string title = launched ? "Previously Launched Jobs" : "Dispatched Jobs";
    if (rows.size() > 1) std::cout << "\n" << title << "\n" << columns(rows);
    return 0;
}

int job_status(const Invocation& invocation) {
    if (invocation.arguments().empty()) return list_jobs(invocation);
    const bool verbose = invocation.flags.on("verbose");
    const JsonValue job = find_job(invocation, invocation.arguments()[0]);
    if (const auto code = print_as_asked(invocation, job)) return *code;
    std::string status = text(job, "Status");
    if (truth(job, "Stop")) status += " (stopped)";
    std::vector<std::pair<std::string, std::string>> facts{
        {"ID", text(job, "ID")},
        {"Name", text(job, "Name")},
        {"Submit Date", time_text(integer(job, "SubmitTime"))},
        {"Type", text(job, "Type")},
        {"Priority", std::to_string(integer(job, "Priority"))},
        {"Datacenters", list_text(job, "Datacenters", ",")},
        {"Namespace", text(job, "Namespace")},
        {"Node Pool", text(job, "NodePool")},
        {"Status", status},
        {"Periodic", at(job, "Periodic").is_null() ? "false" : "true"},
        {"Parameterized", at(job, "ParameterizedJob").is_null() ? "false" : "true"}};
    const std::string launch = next_launch_text(job);
    if (!launch.empty()) facts.emplace_back("Next Periodic Launch", launch);
    const JsonValue view = fetch_job_view(*invocation.api, job).value_or(Reply{}).json;
    if (shows_serving(job, view)) facts.emplace_back("Serving", job_serving_text(view));
    std::cout << key_values(facts);
    if (invocation.flags.on("short")) return 0;
    const std::string path = job_path(text(job, "ID"));
    std::cout << causes_and_waits(causes_in(*invocation.api, view), view, invocation.api->region());
    if (is_parent(job)) return print_children(*invocation.api, job, path);
    print_summary(*invocation.api, path);
    if (shows_serving(job, view)) print_serving(view);
    const auto allocations = invocation.api->get(
        path + "/allocations", {{"all", invocation.flags.on("all-allocs") ? "true" : "false"}});
    if (const auto evaluations = invocation.api->get(path + "/evaluations")) {
        if (invocation.flags.on("evals")) print_evaluations(evaluations->json, verbose);
        const bool is_placed = !allocations || !elements(allocations->json).empty();
        print_failures(job, evaluations->json, is_placed);
    }
    print_deployment(*invocation.api, path, verbose);
    std::cout << region_table(*invocation.api, job, verbose);
    if (!allocations) return 0;
    std::cout << "\nAllocations\n" << allocation_rows(allocations->json, verbose);
    const std::string preemptions =
        preemptions_of(allocations->json, ask_for_jobs(*invocation.api), verbose);
    if (!preemptions.empty()) std::cout << "\n" << preemptions;
    return 0;
}

std::vector<std::pair<std::string, std::string>> version_facts(const JsonValue& version) {
    std::vector<std::pair<std::string, std::string>> facts{
        {"Version", std::to_string(integer(version, "Version"))},
        {"Stable", truth(version, "Stable") ? "true" : "false"},
        {"Submit Date", time_text(integer(version, "SubmitTime"))}};
    const JsonValue& tag = at(version, "VersionTag");
    if (tag.is_null()) return facts;
    facts.emplace_back("Tag Name", text(tag, "Name"));
    if (!text(tag, "Description").empty()) {
        facts.emplace_back("Tag Description", text(tag, "Description"));
    }
    return facts;
}

int job_history(const Invocation& invocation) {
    const JsonValue job = find_job(invocation, invocation.arguments()[0]);
    const bool diffs = invocation.flags.on("p");
    Parameters parameters =
        invocation.flags.renamed({{"diff-tag", "diff_tag"}, {"diff-version", "diff_version"}});
    parameters.emplace_back("diffs", diffs ? "true" : "false");
    if (parameters.size() > 2)
        return report_error(
            "-diff-tag and -diff-version exclude each other: leave one of them out");
    if (parameters.size() > 1 && !diffs)
        return report_error("-diff-tag and -diff-version need -p, which shows the differences");
    const Reply reply =
        or_fail(invocation.api->get(job_path(text(job, "ID")) + "/versions", parameters),
                "Error retrieving job versions");
    const auto& versions = list(reply.json, "Versions");
    if (const auto code = print_as_asked(invocation, JsonValue{versions})) return *code;
    const auto* wanted = invocation.flags.value("version");
    bool first = true;
    for (std::size_t i = 0; i < versions.size(); ++i) {
        const JsonValue& one = versions[i];
        const std::string number = std::to_string(integer(one, "Version"));
        if (wanted != nullptr && *wanted != number) continue;
        if (!first) std::cout << "\n";
        first = false;
        if (invocation.flags.on("full")) {
            print(JsonValue::Object{{"Job", one}});
            continue;
        }
        std::cout << key_values(version_facts(one));
        if (diffs && i < list(reply.json, "Diffs").size()) {
            std::cout << "Diff        =\n" << job_diff_text(list(reply.json, "Diffs")[i], false);
        }
    }
    if (first) return report_error("version " + *wanted + " of the job was not found");
    return 0;
}

}  // namespace

std::vector<FlagSpec> job_status_flags() {
    return {{"short", false, "show only the job's basic information"},
            {"evals", false, "also show the job's evaluations"},
            {"all-allocs", false, "include allocations of earlier jobs of the same name"},
            json_flag,
            template_flag,
            verbose_flag,
            ui_flag};
}

std::vector<Command> job_status_commands() {
    return {
        {.names = {"job status"},
         .usage = "[options] [job]",
         .summary = "List jobs, or show one",
         .topic = "Inspect",
         .flags = job_status_flags(),
         .run = job_status},
        {.names = {"job history"},
         .usage = "[options] <job>",
         .summary = "List the versions of a job",
         .topic = "Inspect",
         .flags = {{"p", false, "show the differences between versions"},
                   {"diff-tag", true,
                    "with -p: compare each version with the version that has this tag"},
                   {"diff-version", true, "with -p: compare each version with this version"},
                   {"full", false, "print the full job definition of each version"},
                   {"version", true, "show only this version"},
                   json_flag,
                   template_flag},
         .run = job_history},
    };
}

}  // namespace drover::agent::cli
