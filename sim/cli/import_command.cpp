// Implements `sim import`.
#include <filesystem>
#include <iostream>

#include "engine/base/quoted.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/node.pb.h"
#include "engine/state/rules/group_index.hpp"
#include "engine/views/causes/words.hpp"
#include "sim/cli/commands.hpp"
#include "sim/cli/shared.hpp"
#include "sim/scenario/reader/imported_cluster.hpp"
#include "sim/tools/what_if/outcome.hpp"

namespace drover::sim {
namespace {

void warn_of_running_hooks(const ImportedState& imported) {
    constexpr std::size_t lines_max = 20;
    std::map<std::string, Duration> hooks;
    for (const auto& row : imported.view.allocations()) {
        if (row->client_terminal() && row->client_status != state::ClientStatus::failed) continue;
        const auto& tasks = state::indexed_group(row->job, row->body.task_group())->tasks();
        if (std::ranges::none_of(tasks, is_hook)) continue;
        for (const schema::TaskState& one : row->body.task_states()) {
            const auto task = std::ranges::find(tasks, one.task(), &schema::Task::name);
            if (one.state() != "running" || task == tasks.end() || !is_hook(*task)) continue;
            Duration& age =
                hooks["the " + task->lifecycle().hook() + " task " + drover::quoted(one.task()) +
                      " of job " + job_label(state::job_of(*row))];
            age = std::max(age, time_between(one.started_at(), imported.time.value()));
        }
    }
    for (std::size_t lines = 0; const auto& [hook, age] : hooks) {
        if (++lines > lines_max) break;
        // A snapshot shows the time only until its last write.
        std::cerr << "sim: warning: " << escaped_for_terminal(hook) << " has run for at least "
                  << whole_seconds(age) << " in the snapshot, but a simulated one ends after 2s\n";
    }
    if (hooks.size() > lines_max)
        std::cerr << "sim: warning: the same holds for "
                  << views::counted(static_cast<std::int64_t>(hooks.size() - lines_max),
                                    "more hook")
                  << "\n";
}

}  // namespace

int import_command(const Arguments& arguments) {
    namespace fs = std::filesystem;
    const fs::path scenario = arguments.output;
    const fs::path state_file = fs::path{scenario}.replace_extension(".state");
    if (scenario == state_file || !scenario.has_stem())
        return usage_error("-o " + arguments.output + ": name a scenario, such as mine.yaml");
    for (const fs::path& file : {scenario, state_file}) {
        std::error_code ignored;
        if (fs::equivalent(file, arguments.files.front(), ignored))
            return usage_error(file.string() + " is the snapshot itself; choose another -o");
        if (!arguments.force && fs::exists(file, ignored))
            return usage_error(file.string() + " exists; add --force to replace it");
    }
    const auto backup = read_backup_argument(arguments);
    if (!backup) return exit_usage;
    std::set<std::string> known_keys;
    for (const auto& node : backup->view.nodes()) {
        for (const auto& pair : node->meta()) known_keys.insert(pair.key());
    }
    Scrubber scrubber;
    for (const std::string& key : arguments.kept_meta) {
        if (!known_keys.contains(key))
            return usage_error("--keep-meta " + key + ": no node has this metadata key");
        scrubber.keep_meta(key);
    }
    const ImportedStatePtr imported = import_state(*backup, std::move(scrubber));
    if (!write_file(state_file.string(), state_file_bytes(*imported)) ||
        !write_file(scenario.string(), imported_scenario_text(*imported, scenario.stem().string(),
                                                              state_file.filename().string())))
        return exit_usage;
    warn_of_running_hooks(*imported);
    const state::Tables& tables = imported->view.tables();
    std::cout << "wrote " << scenario.string() << " and " << state_file.string() << " with "
              << views::counted(std::ssize(imported->nodes), "node") << ", "
              << views::counted(std::ssize(tables.of<state::Jobs>()), "job") << " and "
              << views::counted(std::ssize(tables.of<state::Allocations>()), "allocation") << "\n";
    return 0;
}

}  // namespace drover::sim
