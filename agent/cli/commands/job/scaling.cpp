// What became of the counts of a job's groups, and the policies that say how far these may go.
#include <algorithm>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/narrow_token.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

// Nothing where somebody only had something to say.
std::string count_text(const JsonValue& event) {
    const JsonValue& count = at(event, "Count");
    return count.integer() == nullptr ? std::string{"-"} : std::to_string(*count.integer());
}

Row event_row(const std::string& group, const JsonValue& event, bool verbose) {
    Row row{group, count_text(event), std::to_string(integer(event, "PreviousCount"))};
    if (verbose) {
        row.push_back(truth(event, "Error") ? "true" : "false");
        row.push_back(text(event, "Message"));
        row.push_back(text(event, "EvalID"));
    }
    row.push_back(time_text(integer(event, "Time")));
    return row;
}

// "Group:cache,Job:web,Namespace:default"
std::string target_text(const JsonValue& policy) {
    std::string text;
    for (const auto& [key, value] : object(policy, "Target")) {
        if (value.text() == nullptr) continue;
        text += (text.empty() ? "" : ",") + key + ":" + *value.text();
    }
    return text;
}

}  // namespace

std::string scaling_event_rows(const JsonValue& status, bool verbose) {
    struct Event {
        const std::string* group;
        const JsonValue* event;
    };
    std::vector<Event> events;
    for (const auto& [group, scaled] : object(status, "TaskGroups")) {
        for (const auto& event : list(scaled, "Events")) events.push_back({&group, &event});
    }
    if (events.empty()) return "No events found\n";
    std::stable_sort(events.begin(), events.end(), [](const Event& a, const Event& b) {
        return integer(*a.event, "CreateIndex") > integer(*b.event, "CreateIndex");
    });
    std::vector<Row> rows{{"Task Group", "Count", "PrevCount", "Date"}};
    if (verbose) {
        rows[0] = {"Task Group", "Count", "PrevCount", "Error", "Message", "Eval ID", "Date"};
    }
    for (const Event& one : events) rows.push_back(event_row(*one.group, *one.event, verbose));
    return columns(rows);
}

namespace {

int job_scaling_events(const Invocation& invocation) {
    const JsonValue job = job_to_act_on(invocation, invocation.arguments()[0]);
    const Reply reply = or_fail(invocation.api->get(job_path(text(job, "ID")) + "/scale"),
                                "Error listing scaling events");
    std::cout << scaling_event_rows(reply.json, invocation.flags.on("verbose"));
    return 0;
}

int scaling_policy_list(const Invocation& invocation) {
    const Parameters wanted = invocation.flags.renamed({{"job", "job"}, {"type", "type"}});
    const Reply reply = or_fail(invocation.api->get("/v1/scaling/policies", wanted),
                                "Error listing scaling policies");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    if (reply.json.array() == nullptr || reply.json.array()->empty()) {
        std::cout << "No policies found\n";
        return 0;
    }
    std::vector<Row> rows{{"ID", "Enabled", "Type", "Target"}};
    for (const auto& policy : *reply.json.array()) {
        rows.push_back({short_id(text(policy, "ID"), invocation.flags.on("verbose")),
                        truth_text(policy, "Enabled"), text(policy, "Type"), target_text(policy)});
    }
    std::cout << columns(rows);
    return 0;
}

int scaling_policy_info(const Invocation& invocation) {
    const JsonValue policy =
        find_by_prefix(invocation, "/v1/scaling/policies", "/v1/scaling/policy/", "scaling policy",
                       invocation.arguments()[0]);
    if (const auto code = print_as_asked(invocation, policy)) return *code;
    std::cout << key_values({{"ID", short_id(text(policy, "ID"), invocation.flags.on("verbose"))},
                             {"Enabled", truth_text(policy, "Enabled")},
                             {"Type", text(policy, "Type")},
                             {"Target", target_text(policy)},
                             {"Min", std::to_string(integer(policy, "Min"))},
                             {"Max", std::to_string(integer(policy, "Max"))}});
    std::cout << "\nPolicy:\n";
    return print(at(policy, "Policy"));
}

}  // namespace

std::vector<Command> scaling_commands() {
    return {
        {.names = {"job scaling-events"},
         .usage = "[options] <job>",
         .summary = "List a job's scaling events",
         .topic = "Inspect",
         .help = "The servers keep the latest 20 scaling events of each group.",
         .flags = {verbose_flag},
         .run = job_scaling_events},
        {.names = {"scaling policy list"},
         .summary = "List scaling policies",
         .flags = {{"job", true, "list only the policies of this job"},
                   {"type", true, "list only policies of this type, such as horizontal"},
                   json_flag,
                   template_flag,
                   verbose_flag},
         .run = scaling_policy_list},
        {.names = {"scaling policy info"},
         .usage = "[options] <policy>",
         .summary = "Show a scaling policy",
         .help = "You can give a prefix of the policy's ID.",
         .flags = {json_flag, template_flag, verbose_flag},
         .run = scaling_policy_info},
    };
}

}  // namespace drover::agent::cli
