// `alloc checks`: shows the health check results of an allocation.
#include <algorithm>
#include <iostream>

#include "agent/cli/allocations/allocation.hpp"
#include "agent/cli/command.hpp"
#include "agent/cli/commands/alloc/alloc.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr std::int64_t seconds = 1'000'000'000;

void print_check(const JsonValue& check, bool verbose) {
    const std::string task = text(check, "Task");
    std::vector<std::pair<std::string, std::string>> pairs{
        {"ID", short_id(text(check, "ID"), verbose)},
        {"Name", text(check, "Check")},
        {"Group", text(check, "Group")},
        {"Task", task.empty() ? "(group)" : task},
        {"Service", text(check, "Service")},
        {"Status", text(check, "Status")}};
    if (const auto code = integer(check, "StatusCode"); code != 0)
        pairs.emplace_back("StatusCode", std::to_string(code));
    pairs.emplace_back("Mode", text(check, "Mode"));
    pairs.emplace_back("Timestamp", time_text(integer(check, "Timestamp") * seconds));
    const std::string output = text(check, "Output");
    pairs.emplace_back("Output", output.substr(0, output.find_last_not_of("\r\n") + 1));
    std::cout << "\n" << key_values(pairs);
}

int alloc_checks(const Invocation& invocation) {
    const JsonValue allocation = find_allocation(invocation, invocation.arguments()[0]);
    const Reply reply =
        or_fail(invocation.api->get("/v1/client/allocation/" + text(allocation, "ID") + "/checks"),
                "Error querying the checks");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    const JsonValue::Object* const checks = reply.json.object();
    const std::size_t count = checks == nullptr ? 0 : checks->size();
    std::cout << "Status of " << count << " Nomad Service Checks\n";
    for (std::size_t i = 0; i < count; ++i)
        print_check((*checks)[i].second, invocation.flags.on("verbose"));
    return 0;
}

}  // namespace

void print_check_table(const Invocation& invocation, const JsonValue& allocation) {
    if (text(allocation, "ClientStatus") != "running") return;
    const auto reply =
        invocation.api->get("/v1/client/allocation/" + text(allocation, "ID") + "/checks");
    if (!reply || reply->json.object() == nullptr || reply->json.object()->empty()) return;
    std::vector<Row> rows;
    for (const auto& [id, check] : *reply->json.object()) {
        const std::string task = text(check, "Task");
        rows.push_back({text(check, "Service"), task.empty() ? "(group)" : task,
                        text(check, "Check"), text(check, "Mode"), text(check, "Status")});
    }
    std::ranges::sort(rows);
    rows.insert(rows.begin(), {"Service", "Task", "Name", "Mode", "Status"});
    std::cout << "\nNomad Service Checks:\n" << columns(rows);
}

std::vector<Command> alloc_check_commands() {
    return {
        {.names = {"alloc checks"},
         .usage = "[options] <allocation>",
         .summary = "Show the results of an allocation's health checks",
         .help = "The command fetches the latest result of each check from the allocation's node.",
         .flags = {json_flag, template_flag, verbose_flag},
         .run = alloc_checks}};
}

}  // namespace drover::agent::cli
