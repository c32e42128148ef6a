// `operator migrate ...`: the steps of a move from Nomad.
#include <algorithm>
#include <array>
#include <iostream>

#include "agent/cli/commands/agent_files.hpp"
#include "agent/cli/commands/operator/migration_review.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/migration/systemd_units.hpp"
#include "agent/migration/undo.hpp"

namespace drover::agent::cli {
namespace {

using migration::Finding;
using schema::JsonValue;

constexpr int blocked_code = 2;
constexpr const char* scheduler_path = "/v1/operator/scheduler/configuration";

bool is_blocked(const migration::Findings& all) {
    return !all.empty() && all.begin()->kind == Finding::Kind::blocks;
}

// The verdict names what the simulation cannot know.
std::string simulated_result(const migration::Findings& all) {
    const bool has_orders = std::ranges::count(all, Finding::Kind::ordered, &Finding::kind) != 0;
    return std::string{has_orders ? "In the simulator, the move itself stops no allocation; what "
                                    "is listed as ordered would happen under Nomad too."
                                  : "In the simulator, it stops no allocation."} +
           " Tasks are assumed to behave as they do now, and the data in Consul and Vault is not "
           "judged.";
}

int print_findings(const Invocation& invocation, const migration::Findings& all,
                   const std::string& result) {
    JsonValue::Object json{{"Blocks", JsonValue::Array{}},
                           {"Differs", JsonValue::Array{}},
                           {"Ordered", JsonValue::Array{}},
                           {"Moves", JsonValue::Array{}},
                           {"Result", result}};
    std::string text;
    std::set<std::string> named;
    for (const Finding& one : all) {
        if (!named.insert(one.subject).second && one.kind == Finding::Kind::moves) continue;
        auto& [title, list] = json.at(static_cast<std::size_t>(one.kind));
        if (list.array()->empty()) text += (text.empty() ? "" : "\n") + title + "\n";
        list.array()->emplace_back(JsonValue::Object{{"Subject", one.subject}, {"Text", one.text}});
        text += "  " + on_one_line(one.subject) + (one.text.empty() ? "" : ": ") + one.text + "\n";
    }
    if (invocation.flags.on("json")) {
        print(json);
    } else {
        std::cout << text << (text.empty() ? "" : "\n") << result << "\n";
    }
    return is_blocked(all) ? blocked_code : 0;
}

int migrate_check(const Invocation& invocation) {
    const auto all = or_fail(review_before_move(invocation), "Error checking the cluster");
    return print_findings(invocation, all,
                          is_blocked(all) ? "The cluster cannot move yet."
                                          : "The cluster can move. " + simulated_result(all));
}

int review_held_cluster(const Invocation& invocation, bool releases) {
    const Reply stored = or_fail(invocation.api->get(scheduler_path), "Error");
    JsonValue settings = migration::member(stored.json, "SchedulerConfig");
    if (!migration::truth_in(settings, "Held"))
        return print_findings(invocation, {}, "The cluster is not held.");
    const auto all =
        or_fail(releases && invocation.flags.on("force") ? migration::Findings{}
                                                         : review_before_release(*invocation.api),
                "Error");
    if (is_blocked(all))
        return print_findings(
            invocation, all,
            "The cluster stays held. `operator migrate release -force` releases it anyway.");
    if (!releases)
        return print_findings(invocation, all,
                              "The cluster is held, and can be released. " + simulated_result(all));
    settings.set("Held", false);
    const Reply written =
        or_fail(invocation.api->put(
                    scheduler_path, settings,
                    {{"cas", std::to_string(migration::number_in(settings, "ModifyIndex"))}}),
                "Error");
    if (!migration::truth_in(written.json, "Updated"))
        return report_error("Error: the scheduler's configuration has just changed; try again");
    migration::Findings effects = all;
    std::erase_if(effects, [](const Finding& one) { return one.kind == Finding::Kind::moves; });
    return print_findings(invocation, effects, "The cluster is released.");
}

int migrate_undo(const Invocation& invocation) {
    const Config config = or_fail(config_of_stopped_agent(invocation), "Error");
    const auto folder = or_fail(undo_takeover(config, invocation.flags.on("force")), "Error");
    std::cout << "Nomad can start again. Drover's state is now in " << folder << ".\n";
    if (or_fail(boot_with_nomad(config), "Error"))
        std::cout << "The service nomad is enabled, and drover is disabled.\n";
    return 0;
}

}  // namespace

std::vector<Command> operator_migrate_commands() {
    constexpr const char* exits = "0 nothing blocks, 1 error, 2 something blocks";
    return {
        {.names = {"operator migrate check"},
         .usage = "[options] [configuration...]",
         .summary = "Check whether a Nomad cluster can move to Drover",
         .help = "The command reads a running Nomad with a management token, and writes nothing. "
                 "It lists what blocks, what differs and what moves as it is, and simulates the "
                 "imported cluster. Each argument is the file or folder of one agent's "
                 "configuration; join several with commas. This machine's nomad.service, or an "
                 "argument that ends in .service, is compared with Drover's unit.",
         .exits = exits,
         .flags = {{"snapshot", true, "read this file instead of the running cluster"}, json_flag},
         .run = migrate_check},
        {.names = {"operator migrate status"},
         .summary = "Show whether a cluster that has moved can be released",
         .help = "The command simulates the release. It names each allocation that will stop, "
                 "restart, run again or wait, and lists under Ordered what would happen without "
                 "the move too.",
         .exits = exits,
         .flags = {json_flag},
         .run = [](const Invocation& one) { return review_held_cluster(one, false); }},
        {.names = {"operator migrate release"},
         .summary = "Let a cluster that has moved from Nomad schedule",
         .help = "The command refuses while a node has not been taken over, or if a simulation of "
                 "the release stops or repeats work that nothing has ordered. There is no way back "
                 "to Nomad afterwards.",
         .exits = exits,
         .flags = {{"force", false, "release the cluster without these checks"}, json_flag},
         .run = [](const Invocation& one) { return review_held_cluster(one, true); }},
        {.names = {"operator migrate undo"},
         .summary = "Give this machine back to Nomad",
         .help = "Run it before the release, with the agent stopped. It sets Drover's state aside, "
                 "and ends the processes that Drover has started. Adopted tasks keep running. "
                 "Under systemd, it disables the service drover and enables nomad.",
         .flags = {{"config", true, "configuration of the agent; repeatable"},
                   {"data-dir", true, "data directory of the agent"},
                   {"force", false, "go back even after the release"}},
         .run = migrate_undo,
         .uses_api = false}};
}

}  // namespace drover::agent::cli
