// Commands that inspect a running agent: `agent-info`, `check`, `monitor`, `event` and `ui`.
#include <algorithm>
#include <iostream>

#include "agent/cli/allocations/streams.hpp"
#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/go_template.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "agent/cli/web_ui.hpp"
#include "engine/base/duration.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

JsonValue::Object by_name(JsonValue::Object members) {
    std::ranges::sort(members, {}, &JsonValue::Member::first);
    return members;
}

int agent_info(const Invocation& invocation) {
    const Reply self = or_fail(invocation.api->get("/v1/agent/self"), "Error querying agent info");
    // Templates written for Nomad use the field names of Nomad's Go client.
    const JsonValue for_templates = JsonValue::Object{{"Config", at(self.json, "config")},
                                                      {"Member", at(self.json, "member")},
                                                      {"Stats", at(self.json, "stats")}};
    const bool is_template = invocation.flags.value("t") != nullptr;
    if (const auto code = print_as_asked(invocation, is_template ? for_templates : self.json))
        return *code;
    for (const auto& [part, facts] : by_name(object(self.json, "stats"))) {
        std::cout << part << "\n";
        if (facts.object() == nullptr) continue;
        for (const auto& [name, value] : by_name(*facts.object())) {
            std::cout << "  " << name << " = "
                      << (value.text() != nullptr ? on_one_line(*value.text())
                                                  : schema::print_json(value))
                      << "\n";
        }
    }
    return 0;
}

constexpr int critical = 2;

int check_client(const JsonValue& client, std::int64_t servers_min) {
    const auto last = parse_duration(text(client, "last_heartbeat"));
    const auto allowed = parse_duration(text(client, "heartbeat_ttl"));
    if (last && allowed && *last > *allowed) {
        return report_error("The last heartbeat was " + text(client, "last_heartbeat") +
                                " ago, and is due every " + text(client, "heartbeat_ttl"),
                            critical);
    }
    const std::string known = text(client, "known_servers");
    const std::int64_t count = known.empty() ? 0 : std::ranges::count(known, ',') + 1;
    if (count >= servers_min) return 0;
    return report_error("The client knows " + std::to_string(count) + " servers, fewer than " +
                            std::to_string(servers_min),
                        critical);
}

int check_agent(const Invocation& invocation) {
    const std::int64_t peers_min = or_fail(invocation.flags.count("min-peers", 0));
    const std::int64_t servers_min = or_fail(invocation.flags.count("min-servers", 1));
    const auto self = invocation.api->get("/v1/agent/self");
    if (!self) return report_error("Error querying agent info: " + self.error().message, critical);
    const JsonValue& stats = at(self->json, "stats");
    if (at(stats, "nomad").is_null()) return check_client(at(stats, "client"), servers_min);
    const auto peers = invocation.api->get("/v1/status/peers", {{"stale", "true"}});
    if (!peers) return report_error("Error querying peers: " + peers.error().message, critical);
    const std::int64_t count = std::max<std::int64_t>(std::ssize(elements(peers->json)) - 1, 0);
    if (count >= peers_min) return 0;
    return report_error("The server has " + std::to_string(count) + " peers, fewer than " +
                            std::to_string(peers_min),
                        critical);
}

// Streams a log to standard output. Each flag in `passed_on` that is set becomes a query parameter
// of the same name, with underscores for dashes.
int print_log(const Invocation& invocation, const std::string& path, Parameters parameters,
              std::initializer_list<const char*> passed_on) {
    const Flags& flags = invocation.flags;
    if (flags.value("node-id") != nullptr && flags.value("server-id") != nullptr)
        return report_error("-node-id and -server-id exclude each other: leave one of them out");
    add_node_parameter(invocation, parameters);
    for (std::string name : passed_on) {
        const std::string* const value = flags.value(name);
        std::ranges::replace(name, '-', '_');
        if (value != nullptr) parameters.emplace_back(name, *value);
    }
    const auto done = stream_objects(*invocation.api, path, parameters, [](const JsonValue& frame) {
        return write_chunk(frame_data(frame));
    });
    return done ? 0 : report_error("Error monitoring logs: " + done.error().message);
}

int monitor_log(const Invocation& invocation) {
    return print_log(invocation, "/v1/agent/monitor",
                     {{"log_json", invocation.flags.on("json") ? "true" : "false"}},
                     {"server-id", "log-level"});
}

int export_log(const Invocation& invocation) {
    return print_log(invocation, "/v1/agent/monitor/export", {},
                     {"server-id", "service-name", "logs-since", "follow", "on-disk"});
}

Result<std::string> event_line(const Flags& flags, const JsonValue& event) {
    if (const std::string* const form = flags.value("t")) return render_template(*form, event);
    if (flags.on("json")) return json_for_terminal(schema::print_json(event));
    const std::string space = text(event, "Namespace");
    return on_one_line(std::to_string(integer(event, "Index")) + "  " + text(event, "Topic") +
                       "  " + text(event, "Type") + "  " + (space.empty() ? "" : space + "/") +
                       text(event, "Key"));
}

int follow_events(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    if (flags.on("json") && flags.value("t") != nullptr)
        return report_error("-json and -t exclude each other; leave one of them out");
    const std::int64_t index = or_fail(flags.count("index", 0));
    std::int64_t left = or_fail(flags.count("n", INT64_MAX));
    Parameters parameters{{"index", std::to_string(index)}};
    for (const std::string& topic : flags.values("topic")) parameters.emplace_back("topic", topic);
    std::string problem;
    const auto done = stream_objects(*invocation.api, "/v1/event/stream", parameters,
                                     [&](const JsonValue& message) {
                                         if (!at(message, "Error").is_null())
                                             problem = schema::print_json(at(message, "Error"));
                                         for (const JsonValue& event : list(message, "Events")) {
                                             if (left == 0 || !problem.empty()) break;
                                             const auto line = event_line(flags, event);
                                             if (line) raw_output() << *line << std::endl;
                                             if (!line) problem = "-t: " + line.error().message;
                                             --left;
                                         }
                                         return left > 0 && problem.empty() && raw_output().good();
                                     });
    if (problem.empty() && !done) problem = done.error().message;
    if (problem.empty() && left > 0 && raw_output().good())
        problem = "the agent has ended the stream";
    return problem.empty() ? 0 : report_error("Error following events: " + problem);
}

constexpr FlagSpec log_of_node_flag{"node-id", true, "read the log of this node"};
constexpr FlagSpec log_of_server_flag{
    "server-id", true, "read the log of this server, or \"leader\" for the current leader"};

}  // namespace

std::vector<Command> agent_look_commands() {
    return {
        {.names = {"agent-info"},
         .summary = "Show the state of an agent",
         .flags = {json_flag, template_flag},
         .run = agent_info},
        {.names = {"check"},
         .summary = "Check an agent's health, with Nagios-compatible exit codes",
         .exits = "0 healthy, 1 invalid options, 2 critical",
         .flags = {{"min-peers", true,
                    "minimum number of peers that a server must have (default 0)"},
                   {"min-servers", true,
                    "minimum number of servers that a client must know (default 1)"}},
         .run = check_agent},
        {.names = {"monitor"},
         .summary = "Stream the log of an agent",
         .help = "The -log-level may be more verbose than the agent's own log level. Use `monitor "
                 "export` to print earlier log lines.",
         .flags = {{"log-level", true,
                    "log level to stream: trace, debug, info (default), warn or error"},
                   {"log-include-location", false, ""},
                   log_of_node_flag,
                   log_of_server_flag,
                   {"json", false, "print the lines as JSON"}},
         .run = monitor_log},
        {.names = {"monitor export"},
         .summary = "Print the earlier log lines of an agent",
         .flags = {{"on-disk", false, "read the agent's log_file"},
                   {"service-name", true, "not supported: use journalctl on the agent's machine"},
                   {"logs-since", true, ""},
                   {"follow", false, "not supported: use `monitor`"},
                   log_of_node_flag,
                   log_of_server_flag},
         .run = export_log},
        {.names = {"event", "event stream"},
         .summary = "Stream the events of the cluster",
         .help = "Each output line shows the index, topic, type and key of one event.",
         .flags = {{"topic", true, "stream only this topic, such as Job or Job:web; repeatable"},
                   {"index", true, "start at this index, if the server still has its events"},
                   {"n", true, "exit after this many events"},
                   {"json", false, "print each full event as one line of JSON"},
                   {"t", true, "format each event with this Go template"}},
         .run = follow_events},
        {.names = {"ui"},
         .usage = "[options] [id]",
         .summary = "Open the web UI in a browser",
         .help = "With the ID or ID prefix of a job, allocation, node, deployment or evaluation, "
                 "the command opens that object's page. It prints the address, and starts the "
                 "program in the variable BROWSER, or else xdg-open.",
         .flags = {{"show-url", false, "only print the address"},
                   {"authenticate", false,
                    "sign the page in with your token, through a one-time token"}},
         .run = open_web_ui}};
}

}  // namespace drover::agent::cli
