// Evaluations: listed, shown with those around them, and deleted while they are paused.
#include <algorithm>
#include <iostream>
#include <iterator>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

// An evaluation that is still to be done has not failed to place anything yet.
std::string failures_of(const JsonValue& evaluation) {
    const std::string status = text(evaluation, "Status");
    if (status != "complete" && status != "failed") return "N/A - In Progress";
    return object(evaluation, "FailedTGAllocs").empty() ? "false" : "true";
}

std::string evaluation_rows(const JsonValue::Array& evaluations, bool verbose) {
    std::vector<Row> rows{{"ID", "Priority", "Triggered By", "Job ID", "Namespace", "Node ID",
                           "Status", "Placement Failures"}};
    for (const JsonValue& one : evaluations) {
        rows.push_back(
            {short_id(text(one, "ID"), verbose), std::to_string(integer(one, "Priority")),
             text(one, "TriggeredBy"), text(one, "JobID"), text(one, "Namespace"),
             short_id(text(one, "NodeID"), verbose), text(one, "Status"), failures_of(one)});
    }
    return columns(rows);
}

std::string related_rows(const JsonValue::Array& related, bool verbose) {
    std::vector<Row> rows{{"ID", "Priority", "Triggered By", "Node ID", "Status", "Description"}};
    for (const JsonValue& one : related) {
        rows.push_back({short_id(text(one, "ID"), verbose),
                        std::to_string(integer(one, "Priority")), text(one, "TriggeredBy"),
                        short_id(text(one, "NodeID"), verbose), text(one, "Status"),
                        text(one, "StatusDescription")});
    }
    return columns(rows);
}

int report_deleted(const Result<Reply>& reply) {
    if (!reply) return report_error("Error deleting evaluations: " + reply.error().message);
    const std::int64_t count = integer(reply->json, "Count");
    std::cout << "Successfully deleted " << count
              << (count == 1 ? " evaluation\n" : " evaluations\n");
    return 0;
}

int delete_by_filter(const Invocation& invocation, const std::string& filter) {
    const Reply counted =
        or_fail(invocation.api->get("/v1/evaluations/count", {{"filter", filter}}),
                "Error counting evaluations");
    const std::int64_t count = integer(counted.json, "Count");
    if (count == 0) {
        std::cout << "No evaluation matches the filter\n";
        return 0;
    }
    if (!confirms(invocation,
                  "Are you sure you want to delete " + std::to_string(count) + " evaluations?")) {
        std::cout << "Cancelling eval deletion\n";
        return 0;
    }
    return report_deleted(
        invocation.api->remove("/v1/evaluations", {}, JsonValue::Object{{"Filter", filter}}));
}

int eval_list(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    Parameters parameters = flags.renamed({{"job", "job"}, {"status", "status"}});
    std::ranges::copy(paging(flags), std::back_inserter(parameters));
    const Reply reply =
        or_fail(invocation.api->get("/v1/evaluations", parameters), "Error querying evaluations");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    if (reply.json.array() == nullptr || reply.json.array()->empty()) {
        std::cout << "No evals found\n";
        return 0;
    }
    std::cout << evaluation_rows(*reply.json.array(), flags.on("verbose"));
    if (!reply.next_token.empty()) {
        std::cout << "\nThere are more; the next page: eval list -page-token " << reply.next_token
                  << "\n";
    }
    return 0;
}

int eval_status(const Invocation& invocation) {
    const bool verbose = invocation.flags.on("verbose");
    const JsonValue found = find_by_prefix(invocation, "/v1/evaluations", "/v1/evaluation/",
                                           "evaluation", invocation.arguments()[0]);
    if (invocation.flags.on("monitor")) {
        return monitor_evaluation(*invocation.api, text(found, "ID"), {verbose, false});
    }
    const Reply reply =
        or_fail(invocation.api->get("/v1/evaluation/" + text(found, "ID"), {{"related", "true"}}),
                "Error querying evaluation");
    const JsonValue& evaluation = reply.json;
    if (const auto code = print_as_asked(invocation, evaluation)) return *code;
    const auto& failed = object(evaluation, "FailedTGAllocs");
    std::vector<std::pair<std::string, std::string>> pairs{
        {"ID", short_id(text(evaluation, "ID"), verbose)},
        {"Create Time", age_text(integer(evaluation, "CreateTime"), verbose)},
        {"Modify Time", age_text(integer(evaluation, "ModifyTime"), verbose)},
        {"Status", text(evaluation, "Status")},
        {"Status Description", text(evaluation, "StatusDescription")},
        {"Type", text(evaluation, "Type")},
        {"TriggeredBy", text(evaluation, "TriggeredBy")},
        {"Job ID", text(evaluation, "JobID")},
        {"Namespace", text(evaluation, "Namespace")},
        {"Priority", std::to_string(integer(evaluation, "Priority"))},
        {"Placement Failures", failures_of(evaluation)},
        {"Previous Eval", short_id(text(evaluation, "PreviousEval"), verbose)},
        {"Next Eval", short_id(text(evaluation, "NextEval"), verbose)},
        {"Blocked Eval", short_id(text(evaluation, "BlockedEval"), verbose)}};
    std::cout << key_values(pairs);
    if (const auto& related = list(evaluation, "RelatedEvals"); !related.empty()) {
        std::cout << "\nRelated Evaluations\n" << related_rows(related, verbose);
    }
    if (failed.empty()) return 0;
    std::cout << "\nFailed Placements\n";
    for (const auto& [group, metrics] : failed) {
        std::cout << "Task Group \"" << on_one_line(group) << "\" (failed to place "
                  << integer(metrics, "CoalescedFailures") + 1 << "):\n"
                  << placement_metrics(metrics, "  * ");
    }
    return 0;
}

int eval_delete(const Invocation& invocation) {
    const auto* filter = invocation.flags.value("filter");
    if ((filter != nullptr) == !invocation.arguments().empty()) {
        return report_error("Name one evaluation, or give a -filter, and not both");
    }
    if (filter != nullptr) return delete_by_filter(invocation, *filter);
    const JsonValue found = find_by_prefix(invocation, "/v1/evaluations", "/v1/evaluation/",
                                           "evaluation", invocation.arguments()[0]);
    const std::string id = text(found, "ID");
    if (invocation.arguments()[0] != id &&
        !confirms(invocation, "Are you sure you want to delete evaluation \"" + id + "\"?")) {
        std::cout << "Cancelling eval deletion\n";
        return 0;
    }
    return report_deleted(invocation.api->remove(
        "/v1/evaluations", {}, JsonValue::Object{{"EvalIDs", JsonValue::Array{JsonValue{id}}}}));
}

}  // namespace

std::vector<Command> eval_commands() {
    return {
        {.names = {"eval delete"},
         .usage = "[options] [evaluation]",
         .summary = "Delete evaluations while the scheduler is paused",
         .help = "Use this command when evaluations pile up faster than the scheduler can process "
                 "them. First pause the scheduler with `operator scheduler set-config "
                 "-pause-eval-broker=true`, and test the filter with `eval list -filter`. The "
                 "command keeps evaluations that allocations of a running job still need.",
         .flags = {{"filter", true,
                    "filter expression, such as 'JobID == \"web\" and Status == \"pending\"'"},
                   yes_flag},
         .run = eval_delete},
        {.names = {"eval list"},
         .summary = "List evaluations",
         .flags = {{"filter", true, "filter expression, such as 'TriggeredBy == \"node-update\"'"},
                   {"job", true, "list only the evaluations of this job"},
                   {"status", true,
                    "list only evaluations with this status: blocked, pending, complete, failed or "
                    "canceled"},
                   per_page_flag,
                   page_token_flag,
                   json_flag,
                   template_flag,
                   verbose_flag,
                   ui_flag},
         .run = eval_list},
        {.names = {"eval status", "eval-status"},
         .usage = "[options] <evaluation>",
         .summary = "Show an evaluation",
         .flags = {{"monitor", false, "wait until the evaluation is complete"},
                   json_flag,
                   template_flag,
                   verbose_flag,
                   ui_flag},
         .run = eval_status},
    };
}

}  // namespace drover::agent::cli
