#include "tests/e2e/cluster/changing_jobs.hpp"

namespace drover::agent::cluster {
namespace {

constexpr std::uint64_t jobs = 4, tasks_max = 4;

// Returns the NOMAD_JOB_ID of a task's process, or an empty string if the process is not a task.
std::string job_of(const hosts::Host& host, pid_t process) {
    const std::string directory = "/proc/" + std::to_string(process);
    // Every task in these tests runs `sleep`, so this check excludes executors.
    if (!content_of(host.first_process().host_path(directory + "/cmdline")).starts_with("sleep"))
        return {};
    const std::string environment =
        '\0' + content_of(host.first_process().host_path(directory + "/environ"));
    const std::string variable = std::string{'\0'} + "NOMAD_JOB_ID=";
    const auto at = environment.find(variable);
    if (at == std::string::npos) return {};
    return environment.c_str() + at + variable.size();
}

}  // namespace

void ChangingJobs::change_one() {
    const std::string id = "changing-" + std::to_string(prng_.below(jobs));
    jobs_.insert(id);
    Api api = cluster_.server(prng_.below(cluster_.server_count())).api(std::chrono::seconds{1});
    (void)api.register_job(job(id, static_cast<int>(prng_.below(tasks_max + 1))));
}

std::optional<ChangingJobs::Processes> ChangingJobs::desired() {
    Processes processes;
    Api api = cluster_.server(0).api();
    for (const auto& id : jobs_) {
        const auto stored = api.look_up("/v1/job/" + id + "?consistent");
        if (!stored) return std::nullopt;
        const auto& groups = items(at(*stored, {"TaskGroups"}));
        const std::uint64_t count = groups.empty() ? 0 : number(groups.front(), {"Count"});
        if (count > 0) processes[id] = count;
    }
    return processes;
}

ChangingJobs::Processes ChangingJobs::running() {
    Processes processes;
    for (std::size_t i = 0; i < cluster_.client_count(); ++i) {
        const hosts::Host& host = cluster_.host_of(cluster_.client(i));
        for (const pid_t process : host.processes()) {
            const std::string job = job_of(host, process);
            if (!job.empty()) ++processes[job];
        }
    }
    return processes;
}

}  // namespace drover::agent::cluster
