// Implements `sim state`.
#include <iostream>

#include "engine/base/text.hpp"
#include "engine/schema/json_value.hpp"
#include "sim/cli/commands.hpp"
#include "sim/cli/shared.hpp"
#include "sim/run/narration/descriptions.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::array state_tables{"servers",     "agents",      "nodes", "jobs",   "deployments",
                                  "evaluations", "allocations", "tasks", "claims", "variables"};

std::vector<StateLine> lines_of_world(const World& world, const Arguments& arguments) {
    const ServerProcess* const server =
        arguments.server == 0 ? world.most_advanced() : &world.servers[arguments.server - 1];
    const bool has_state = server != nullptr && server->runs();
    if (!has_state)
        std::cerr << "sim: the server is down at that time, so it has no state to show\n";
    std::vector<StateLine> lines =
        has_state ? state_lines(server->view(), 0) : std::vector<StateLine>{};
    for (Endpoint machine = 0; machine < world.hardware.size(); ++machine) {
        std::string& text = lines.emplace_back(machine_line(world, machine)).text;
        if (const Duration error = world.wall(machine) - world.wall(); error != Duration{})
            text += ", clock off by " + seconds(error);
        if (machine < world.servers.size()) {
            if (world.servers[machine].runs())
                text += ", applied index " +
                        std::to_string(world.servers[machine].view().applied_index());
            continue;
        }
        for (const auto& task : world.nodes[machine - world.servers.size()].tasks.running()) {
            const Uuid& id = task.key.allocation;
            lines.push_back({"tasks", id.text(),
                             task.key.task + " of " +
                                 (has_state ? allocation_label(server->view(), id) : task.job),
                             task.job,
                             "running on " + world.machine_name(machine) + ", attempt " +
                                 std::to_string(task.key.attempt)});
        }
    }
    std::erase_if(lines, [&](const StateLine& line) {
        return !arguments.job.empty() && line.job != arguments.job &&
               !line.job.starts_with(arguments.job + "/");
    });
    return lines;
}

void print_state(const World& world, const Arguments& arguments) {
    using schema::JsonValue;
    const std::vector<StateLine> lines = lines_of_world(world, arguments);
    JsonValue::Object json{{"at_ns", world.now().time_since_epoch().count()}};
    std::string text = "State at " + seconds(world.now().time_since_epoch()) + "\n";
    for (const std::string table : state_tables) {
        std::size_t width = 0;
        for (const StateLine& line : lines)
            width = std::max(width, line.table == table ? line.name.size() : 0);
        if (width > 0) text += "\n" + table + "\n";
        JsonValue::Array rows;
        for (const StateLine& line : lines) {
            if (line.table != table) continue;
            text +=
                escaped_for_terminal("  " + line.name +
                                     std::string(width + 2 - line.name.size(), ' ') + line.text) +
                "\n";
            rows.emplace_back(JsonValue::Object{
                {"id", line.id}, {"name", line.name}, {"job", line.job}, {"state", line.text}});
        }
        json.emplace_back(table, std::move(rows));
    }
    std::cout << (arguments.json ? schema::print_json(json, true) : text);
}

}  // namespace

int state_command(const Arguments& arguments) {
    const auto one = read_one_run(arguments);
    if (!one) return exit_usage;
    const Scenario& scenario = one->file.scenario;
    if (arguments.server > scenario.cluster.servers)
        return usage_error("--server: the last server is " +
                           std::to_string(scenario.cluster.servers));
    if (!arguments.job.empty() &&
        std::ranges::count(scenario.jobs, arguments.job, &JobLoad::id) == 0)
        return usage_error("--job " + arguments.job + ": no job under load has this id");
    RunOptions options{.at_end = [&](World& world) { print_state(world, arguments); }};
    if (!arguments.at.empty()) {
        const auto at = sim::parse_duration(arguments.at);
        if (!at) return usage_error("--at: " + at.error().message);
        options.until = *at;
    }
    const RunReport report = run(scenario, one->seed, options);
    if (options.until && report.simulated < *options.until)
        std::cerr << "sim: the run "
                  << (report.check.empty() ? "ends" : "fails the check " + report.check) << " at "
                  << seconds(report.simulated) << ", before --at; this is its last state\n";
    return 0;
}

}  // namespace drover::sim
