// `operator autopilot`: reads and changes the autopilot configuration, and shows server health.
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/duration.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr const char* autopilot_path = "/v1/operator/autopilot/configuration";

enum class SettingKind : std::uint8_t { truth, count, duration };
struct AutopilotSetting {
    std::string_view flag, name;
    SettingKind kind;
    std::string_view help;
};
constexpr std::string_view only_false =
    "must be false; this Nomad Enterprise feature is not supported";
constexpr AutopilotSetting autopilot_settings[]{
    {"cleanup-dead-servers", "CleanupDeadServers", SettingKind::truth,
     "whether to remove failed servers from the Raft configuration: true or false"},
    {"last-contact-threshold", "LastContactThreshold", SettingKind::duration,
     "maximum time without contact to the leader before a server counts as unhealthy"},
    {"max-trailing-logs", "MaxTrailingLogs", SettingKind::count,
     "maximum number of log entries that a healthy server may be behind the leader"},
    {"min-quorum", "MinQuorum", SettingKind::count,
     "minimum number of servers that autopilot keeps when it removes failed servers"},
    {"server-stabilization-time", "ServerStabilizationTime", SettingKind::duration,
     "how long a new server must be healthy before it becomes a voter"},
    {"enable-redundancy-zones", "EnableRedundancyZones", SettingKind::truth, only_false},
    {"disable-upgrade-migration", "DisableUpgradeMigration", SettingKind::truth, only_false},
    {"enable-custom-upgrades", "EnableCustomUpgrades", SettingKind::truth, only_false}};

int autopilot_get_config(const Invocation& invocation) {
    const Reply reply =
        or_fail(invocation.api->get(autopilot_path), "Error querying Autopilot configuration");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    for (const AutopilotSetting& one : autopilot_settings)
        std::cout << one.name << " = " << scalar_text(reply.json, one.name) << "\n";
    return 0;
}

JsonValue setting_value(const Flags& flags, const AutopilotSetting& setting) {
    if (setting.kind == SettingKind::truth) return JsonValue{flags.on(setting.flag)};
    if (setting.kind == SettingKind::count) return JsonValue{or_fail(flags.count(setting.flag, 0))};
    return JsonValue{drover::duration_text(or_fail(flags.duration(setting.flag, {})))};
}

int autopilot_set_config(const Invocation& invocation) {
    Reply standing =
        or_fail(invocation.api->get(autopilot_path), "Error querying Autopilot configuration");
    JsonValue& wanted = standing.json;
    if (wanted.object() == nullptr) return report_error("The agent answered with no configuration");
    for (const AutopilotSetting& one : autopilot_settings) {
        if (invocation.flags.value(one.flag) == nullptr) continue;
        wanted.set(one.name, setting_value(invocation.flags, one));
    }
    const Reply reply =
        or_fail(invocation.api->put(autopilot_path, wanted,
                                    {{"cas", std::to_string(integer(wanted, "ModifyIndex"))}}),
                "Error setting Autopilot configuration");
    if (reply.json != JsonValue{true})
        return report_error("Another user has changed the configuration meanwhile; try again");
    std::cout << "Configuration updated!\n";
    return 0;
}

int autopilot_health(const Invocation& invocation) {
    // The API returns status 429, with the usual body, if the cluster is unhealthy.
    const Reply reply = or_fail(invocation.api->get_despite(429, "/v1/operator/autopilot/health"),
                                "Error querying Autopilot health");
    const JsonValue& health = reply.json;
    if (const auto code = print_as_asked(invocation, health)) return *code;
    std::cout << "Healthy: " << scalar_text(health, "Healthy")
              << "\nFailureTolerance: " << integer(health, "FailureTolerance")
              << "\nLeader: " << text(health, "Leader") << "\nVoters:\n";
    for (const JsonValue& voter : list(health, "Voters")) {
        if (voter.text() != nullptr) std::cout << "\t" << on_one_line(*voter.text()) << "\n";
    }
    const Row heads{"ID",    "Name",    "Address",     "SerfStatus", "Version",   "Leader",
                    "Voter", "Healthy", "LastContact", "LastTerm",   "LastIndex", "StableSince"};
    std::vector<Row> rows{heads};
    for (const JsonValue& server : list(health, "Servers")) {
        Row& row = rows.emplace_back();
        for (const std::string& head : heads) row.push_back(scalar_text(server, head));
    }
    std::cout << "Servers:\n" << columns(rows);
    return 0;
}

std::vector<FlagSpec> autopilot_flags() {
    std::vector<FlagSpec> flags;
    for (const AutopilotSetting& one : autopilot_settings)
        flags.push_back({one.flag, one.kind != SettingKind::truth, one.help});
    return flags;
}

}  // namespace

std::vector<Command> operator_autopilot_commands() {
    return {{.names = {"operator autopilot get-config"},
             .summary = "Show the autopilot configuration",
             .flags = {json_flag, template_flag},
             .run = autopilot_get_config},
            {.names = {"operator autopilot set-config"},
             .summary = "Change the autopilot configuration",
             .help = "Only the settings that you pass as options change.",
             .flags = autopilot_flags(),
             .run = autopilot_set_config},
            {.names = {"operator autopilot health"},
             .summary = "Show the health of each server",
             .flags = {json_flag, template_flag},
             .run = autopilot_health}};
}

}  // namespace drover::agent::cli
