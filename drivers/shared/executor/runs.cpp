// Finds and ends the runs of a task directory. See executor_client.hpp.
#include <charconv>

#include "drivers/shared/executor/executor_client.hpp"
#include "io/os/directory.hpp"

namespace drover::drivers {

std::map<std::uint64_t, RunDirectory> runs_in(const std::string& task_dir) {
    const std::string folder = task_dir + "/executor/";
    std::map<std::uint64_t, RunDirectory> runs;
    for (const std::string& name : os::names_in(folder).value_or(std::vector<std::string>{})) {
        const char* const end = name.data() + name.size();
        std::uint64_t attempt = 0;
        if (std::from_chars(name.data(), end, attempt).ptr == end)
            runs.emplace(attempt, RunDirectory{folder + name});
    }
    return runs;
}

Result<void> end_runs(const std::string& task_dir, const std::string& except) {
    const std::string folder = task_dir + "/executor/";
    for (const std::string& name : os::names_in(folder).value_or(std::vector<std::string>{})) {
        if (!is_plain_name(name) || folder + name == except) continue;
        if (auto ended = end_run(RunDirectory{folder + name}); !ended) return ended;
    }
    return {};
}

}  // namespace drover::drivers
