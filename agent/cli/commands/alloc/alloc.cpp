// Allocations.
#include <algorithm>
#include <csignal>
#include <iostream>

#include "agent/cli/allocations/allocation.hpp"
#include "agent/cli/command.hpp"
#include "agent/cli/commands/alloc/alloc.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/jobs/narrow_token.hpp"
#include "agent/cli/jobs/preemptions.hpp"
#include "agent/cli/jobs/waits.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/ranges.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

std::string task_addresses(const JsonValue& resources) {
    std::string addresses;
    for (const auto& network : list(resources, "Networks")) {
        for (const char* kind : {"DynamicPorts", "ReservedPorts"}) {
            for (const auto& port : list(network, kind)) {
                addresses += (addresses.empty() ? "" : ", ") + text(port, "Label") + ": " +
                             text(network, "IP") + ":" + std::to_string(integer(port, "Value"));
            }
        }
    }
    return addresses;
}

std::string event_text(const JsonValue& event) {
    std::string shown = text(event, "DisplayMessage");
    if (shown.empty()) shown = text(event, "Message");
    return shown;
}

// "N/A" for what has not happened.
std::string moment_text(const JsonValue& state, std::string_view name) {
    const std::string told = text(state, name);
    if (told.empty() || told.starts_with("0001-")) return "N/A";
    return told.substr(0, told.find('.')) + (told.find('.') == std::string::npos ? "" : "Z");
}

// What the task was given, with what it uses in front where its node tells.
std::string task_resources(const JsonValue& allocation, const std::string& task,
                           const JsonValue& usage) {
    const JsonValue& given = at(at(at(allocation, "AllocatedResources"), "Tasks"), task);
    const JsonValue& used = at(at(at(usage, "Tasks"), task), "ResourceUsage");
    std::string cpu = std::to_string(integer(at(given, "Cpu"), "CpuShares"));
    std::string memory = bytes_text(mebibytes(integer(at(given, "Memory"), "MemoryMB")));
    if (used.object() != nullptr) {
        const auto ticks = static_cast<std::int64_t>(number(at(used, "CpuStats"), "TotalTicks"));
        cpu = std::to_string(ticks) + "/" + cpu;
        memory = bytes_text(integer(at(used, "MemoryStats"), "RSS")) + "/" + memory;
    }
    cpu += " MHz";
    std::vector<std::uint32_t> cores;
    for (const auto& core : list(at(given, "Cpu"), "ReservedCores")) {
        if (const auto id = core.integer()) cores.push_back(static_cast<std::uint32_t>(*id));
    }
    if (!cores.empty()) cpu += " (cores " + ranges_text(cores) + ")";
    const JsonValue& shared = at(at(allocation, "AllocatedResources"), "Shared");
    return columns(
        {{"CPU", "Memory", "Disk", "Addresses"},
         {cpu, memory, bytes_text(mebibytes(integer(shared, "DiskMB"))), task_addresses(given)}});
}

void print_task(const JsonValue& allocation, const std::string& name, const JsonValue& state,
                const JsonValue& usage) {
    std::cout << "\nTask \"" << on_one_line(name) << "\" is \"" << text(state, "State") << "\""
              << "\nTask Resources:\n"
              << task_resources(allocation, name, usage) << "\nTask Events:\n"
              << key_values({{"Started At", moment_text(state, "StartedAt")},
                             {"Finished At", moment_text(state, "FinishedAt")},
                             {"Total Restarts", std::to_string(integer(state, "Restarts"))},
                             {"Last Restart", moment_text(state, "LastRestart")}})
              << "\nRecent Events:\n";
    std::vector<Row> rows{{"Time", "Type", "Description"}};
    const auto& events = list(state, "Events");
    for (auto event = events.rbegin(); event != events.rend(); ++event) {
        rows.push_back(
            {time_text(integer(*event, "Time")), text(*event, "Type"), event_text(*event)});
    }
    std::cout << columns(rows);
}

// The ports of the group, which its tasks share.
void print_addresses(const JsonValue& allocation) {
    std::vector<Row> rows{{"Label", "Dynamic", "Address"}};
    const JsonValue& shared = at(at(allocation, "AllocatedResources"), "Shared");
    for (const auto& network : list(shared, "Networks")) {
        for (const auto& [kind, dynamic] :
             {std::pair{"ReservedPorts", ""}, std::pair{"DynamicPorts", "yes"}}) {
            for (const auto& port : list(network, kind)) {
                const std::int64_t to = integer(port, "To");
                rows.push_back({text(port, "Label"), dynamic,
                                text(network, "IP") + ":" + std::to_string(integer(port, "Value")) +
                                    (to > 0 ? " -> " + std::to_string(to) : "")});
            }
        }
    }
    if (rows.size() > 1) std::cout << "\nAllocation Addresses:\n" << columns(rows);
}

void print_tasks(const Invocation& invocation, const JsonValue& allocation) {
    if (invocation.flags.on("short")) {
        std::vector<Row> rows{{"Name", "State", "Last Event", "Time"}};
        for (const auto& [task, state] : object(allocation, "TaskStates")) {
            const auto& events = list(state, "Events");
            const JsonValue last = events.empty() ? JsonValue{} : events.back();
            rows.push_back(
                {task, text(state, "State"), text(last, "Type"), time_text(integer(last, "Time"))});
        }
        std::cout << "\nTasks\n" << columns(rows);
        return;
    }
    print_addresses(allocation);
    print_check_table(invocation, allocation);
    JsonValue usage;
    if (text(allocation, "ClientStatus") == "running") {
        auto reply =
            invocation.api->get("/v1/client/allocation/" + text(allocation, "ID") + "/stats");
        if (reply) usage = std::move(reply->json);
    }
    for (const auto& [task, state] : object(allocation, "TaskStates"))
        print_task(allocation, task, state, usage);
}

void print_allocation_waits(ApiClient& api, const JsonValue& allocation) {
    Parameters scope = job_scope(allocation);
    scope.emplace_back("node", text(allocation, "NodeID"));
    WaitList waits = fetch_waits(api, scope).value_or(WaitList{});
    std::erase_if(waits, [&](const JsonValue& wait) {
        return text(wait, "AllocationID") != text(allocation, "ID");
    });
    print_waits(waits, scope, api.region());
}

int alloc_status(const Invocation& invocation) {
    const bool verbose = invocation.flags.on("verbose");
    if (invocation.arguments().empty()) {
        const Reply reply =
            or_fail(invocation.api->list("/v1/allocations"), "Error querying allocations");
        if (const auto code = print_as_asked(invocation, reply.json)) return *code;
        std::cout << allocation_rows(reply.json, verbose);
        return 0;
    }
    const JsonValue allocation = find_allocation(invocation, invocation.arguments()[0]);
    if (const auto code = print_as_asked(invocation, allocation)) return *code;
    std::vector<std::pair<std::string, std::string>> pairs{
        {"ID", text(allocation, "ID")},
        {"Eval ID", short_id(text(allocation, "EvalID"), verbose)},
        {"Name", text(allocation, "Name")},
        {"Node ID", short_id(text(allocation, "NodeID"), verbose)},
        {"Node Name", text(allocation, "NodeName")},
        {"Job ID", text(allocation, "JobID")},
        {"Job Version", std::to_string(integer(at(allocation, "Job"), "Version"))},
        {"Client Status", text(allocation, "ClientStatus")},
        {"Client Description", text(allocation, "ClientDescription")},
        {"Desired Status", text(allocation, "DesiredStatus")},
        {"Desired Description", text(allocation, "DesiredDescription")},
        {"Created", age_text(integer(allocation, "CreateTime"), verbose)},
        {"Modified", age_text(integer(allocation, "ModifyTime"), verbose)}};
    const std::string deployment = text(allocation, "DeploymentID");
    if (!deployment.empty()) {
        const JsonValue& health = at(at(allocation, "DeploymentStatus"), "Healthy");
        pairs.emplace_back("Deployment ID", short_id(deployment, verbose));
        pairs.emplace_back("Deployment Health", health.boolean() == nullptr ? "unset"
                                                : *health.boolean()         ? "healthy"
                                                                            : "unhealthy");
        if (truth(at(allocation, "DeploymentStatus"), "Canary"))
            pairs.emplace_back("Canary", "true");
    }
    for (const auto& [name, key] : {std::pair{"Replacement Alloc ID", "NextAllocation"},
                                    std::pair{"Surge For Alloc ID", "SurgeFor"},
                                    std::pair{"Previous Alloc ID", "PreviousAllocation"}}) {
        const std::string other = text(allocation, key);
        if (!other.empty()) pairs.emplace_back(name, short_id(other, verbose));
    }
    const JobOf job_of = ask_for_jobs(*invocation.api);
    if (const std::string by = text(allocation, "PreemptedByAllocation"); !by.empty()) {
        pairs.emplace_back("Preempted By", allocation_and_job(by, job_of, verbose));
    }
    std::string preempted;
    for (const auto& id : list(allocation, "PreemptedAllocations")) {
        if (id.text() == nullptr) continue;
        preempted +=
            (preempted.empty() ? "" : ", ") + allocation_and_job(*id.text(), job_of, verbose);
    }
    if (!preempted.empty()) pairs.emplace_back("Preempted Allocs", preempted);
    std::cout << key_values(pairs);
    print_allocation_waits(*invocation.api, allocation);
    print_tasks(invocation, allocation);
    if (verbose)
        std::cout << "\nPlacement Metrics\n"
                  << placement_metrics(at(allocation, "Metrics"), "  * ");
    return 0;
}

int alloc_stop(const Invocation& invocation) {
    const JsonValue allocation = find_allocation(invocation, invocation.arguments()[0]);
    Parameters parameters;
    if (invocation.flags.on("no-shutdown-delay"))
        parameters.emplace_back("no_shutdown_delay", "true");
    if (invocation.flags.on("reschedule")) parameters.emplace_back("reschedule", "true");
    if (invocation.flags.on("force")) parameters.emplace_back("force", "true");
    const Reply reply =
        or_fail(invocation.api->put("/v1/allocation/" + text(allocation, "ID") + "/stop",
                                    JsonValue{}, parameters),
                "Error stopping allocation");
    // An agent that does not know the parameter passes an ordinary stop on.
    if (invocation.flags.on("force") && !truth(reply.json, "IsForced")) {
        return report_error(
            "Error stopping allocation: the agent at " + invocation.api->address() +
            " cannot force a stop, and has ordered an ordinary one. Ask an agent of Drover 0.6.0 "
            "or later, or use `alloc stop -no-shutdown-delay` and `alloc signal -s SIGKILL`");
    }
    if (const std::string warning = text(reply.json, "Warning"); !warning.empty())
        std::cerr << "Warning: " << on_one_line(warning) << "\n";
    const std::string evaluation = text(reply.json, "EvalID");
    if (invocation.flags.on("detach")) {
        std::cout << evaluation << "\n";
        return 0;
    }
    return monitor_if_allowed(*invocation.api, evaluation,
                              {invocation.flags.on("verbose"), false, text(allocation, "ID")});
}

}  // namespace

std::vector<Command> alloc_commands() {
    std::vector<Command> all{
        {.names = {"alloc status", "alloc-status"},
         .usage = "[options] [allocation]",
         .summary = "List allocations, or show one",
         .flags = {{"short", false, "show only the states of the tasks"},
                   {"stats", false, "show resource usage (always on)"},
                   json_flag,
                   template_flag,
                   verbose_flag,
                   ui_flag},
         .run = alloc_status},
        alloc_logs_command(),
        {.names = {"alloc stop"},
         .usage = "[options] <allocation>",
         .summary = "Stop an allocation and replace it",
         .help = "-force also hurries an allocation that is already stopping, even one of a "
                 "purged job. Volumes are still unmounted, and a successor starts only after the "
                 "node has reported the end.",
         .flags = {detach_flag,
                   {"force", false, "kill the tasks at once, and skip delays and poststop tasks"},
                   no_shutdown_delay_flag,
                   verbose_flag,
                   {"reschedule", false,
                    "reschedule the allocation as if it had failed, even in a batch job"}},
         .run = alloc_stop},
    };
    for (auto* const part :
         {alloc_fs_commands, alloc_task_commands, alloc_exec_commands, alloc_check_commands}) {
        for (auto& command : part()) all.push_back(std::move(command));
    }
    return all;
}

}  // namespace drover::agent::cli
