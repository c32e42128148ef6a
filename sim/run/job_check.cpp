#include "sim/run/job_check.hpp"

#include <string>

#include "engine/jobspec/jobspec.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/request.pb.h"
#include "sim/scenario/regions.hpp"
#include "sim/script/workloads/job_builder.hpp"

namespace drover::sim {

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

}  // namespace drover::sim
