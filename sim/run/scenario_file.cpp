#include "sim/run/scenario_file.hpp"

#include <fstream>
#include <set>
#include <sstream>

#include "engine/jobspec/jobspec.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/request.pb.h"
#include "sim/scenario/reader/scenario_reader.hpp"
#include "sim/scenario/regions.hpp"
#include "sim/script/draw/draw.hpp"
#include "sim/script/verbs/verbs.hpp"
#include "sim/script/workloads/job_builder.hpp"

namespace drover::sim {

Result<Scenario> read_scenario(std::string_view text, const std::string& file,
                               std::shared_ptr<const ImportedState> state) {
    return read_scenario(all_verbs(), text, file, std::move(state));
}

std::filesystem::path find_scenario_file(const std::filesystem::path& file) {
    namespace fs = std::filesystem;
    std::error_code error;
    if (file.parent_path().filename() != "scenarios" || fs::exists(file, error)) return file;
    std::set<fs::path> found;
    for (fs::directory_iterator subject{file.parent_path(), error};
         !error && subject != fs::directory_iterator{}; subject.increment(error)) {
        std::error_code unreadable;
        const fs::path moved = subject->path() / file.filename();
        if (fs::is_regular_file(moved, unreadable)) found.insert(moved);
    }
    return found.size() == 1 ? *found.begin() : file;
}

Result<void> check_jobs(const Scenario& scenario) {
    std::vector<JobLoad> loads = scenario.jobs;
    if (scenario.regions) {
        for (const SharedJob& job : scenario.regions->jobs) loads.push_back(job.load);
        for (const RegionSpec& region : scenario.regions->regions)
            loads.insert(loads.end(), region.scenario.jobs.begin(), region.scenario.jobs.end());
    }
    for (const JobLoad& load : loads) {
        if (load.is_imported) continue;
        schema::Job job = register_request({}, load, load.count, 1, false)->register_job().job();
        jobspec::canonicalise(job, {.namespace_ = load.namespace_});
        const auto errors = jobspec::validate(job).errors;
        if (errors.empty()) continue;
        std::string text = scenario.file + ":" + std::to_string(load.position.line) + ":" +
                           std::to_string(load.position.column) + ": load.job \"" + load.id +
                           "\" would be refused";
        for (const auto& error : errors) text += "\n  " + error;
        return fail(Errc::invalid_argument, text);
    }
    return {};
}

Result<ScenarioFile> read_scenario_file(const std::string& file) {
    const std::filesystem::path found = find_scenario_file(file);  // its job files lie beside it
    std::ifstream in{found, std::ios::binary};
    std::ostringstream text;
    if (in) text << in.rdbuf();
    if (!in)
        return fail(Errc::not_found, file + ": cannot be read; check the path and its permissions");
    auto scenario = read_scenario(text.str(), found.string());
    if (!scenario) return tl::unexpected{scenario.error()};
    if (const auto sound = check_jobs(*scenario); !sound) return tl::unexpected{sound.error()};
    return ScenarioFile{text.str(), std::move(*scenario)};
}

Result<ScenarioFile> drawn_scenario(const Scenario& swarm, std::uint64_t seed) {
    std::string text = draw_scenario(swarm, seed);
    auto scenario = read_scenario(text, swarm.file);
    if (!scenario)
        return fail(Errc::internal, "the drawn scenario is invalid: " + scenario.error().message);
    scenario->sabotage = swarm.sabotage;
    scenario->expect = swarm.expect;
    scenario->warnings.clear();
    return ScenarioFile{std::move(text), std::move(*scenario)};
}

}  // namespace drover::sim
