// The verbs with which a user changes a job and steers its deployment.
#include "engine/schema/request.pb.h"
#include "sim/scenario/reader/job_updates.hpp"
#include "sim/script/verbs/real_cluster.hpp"
#include "sim/script/workloads/job_builder.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

using DeploymentUpdate = schema::UpdateDeploymentRequest;

std::string read_changed_attribute(const StepInput& in) {
    const std::vector<std::string> attributes{"cpu",  "memory",   "disk", "port",   "user",
                                              "meta", "artifact", "logs", "action", "constraint"};
    return in.section.choice(in.key, attributes).value_or("");
}

std::string read_updated_job(const StepInput& in) {
    if (in.section.has(in.key) && in.section.child(in.key).IsMap())
        in.refuse("write these keys beside do, as in {do: register-job, file: api.hcl}");
    return read_text(in);
}

constexpr StepKey<read_updated_job> updated_job_key{job_key.name};
constexpr StepKey<read_changed_attribute> change_key{"change"};
constexpr StepKey<read_flag> in_place_key{"in_place"};
constexpr StepKey<read_optional_flag> healthy_key{"healthy"};
constexpr StepKey<read_flag> purge_key{"purge"};
constexpr StepKey<read_number<0, 1'000'000>> version_key{"version"};
constexpr StepKey<read_text> token_key{"token"};
constexpr StepKey<read_text> group_key{"group"};

// Beside a job file, `broken` and `healthy` are a part of what was read from it.
JobUpdate job_update_of(const Invocation& call) {
    const Step& step = call.step;
    JobUpdate update{step[count_key], step[pool_key]};
    if (const auto file = step[file_key]) {
        update.file = {file, &file->load};
        return update;
    }
    const auto& jobs = call.world.scenario.jobs;
    const auto load = std::ranges::find(jobs, step[job_key], &JobLoad::id);
    const bool has_file = load != jobs.end() && load->spec;
    update.change = step[change_key];
    update.is_in_place = step[in_place_key];
    update.is_unhealthy = step[healthy_key] == false && has_file;
    update.is_broken = step[broken_key] || (step[healthy_key] == false && !has_file);
    return update;
}

server::RequestPtr scale_job(Invocation& call) {
    const state::JobPtr job = call.find_job();
    return job ? scale_request(*job, *call.step[count_key]) : nullptr;
}

void scale_real_job(Invocation& call, RealCluster& real) {
    const state::JobPtr job = call.find_job();
    if (!job) return;
    const schema::JsonValue::Object target{{"Group", job->task_groups(0).name()}};
    real.note_count(job->id(), *call.step[count_key]);
    real.send(call, {job_path(call.world, job->id(), "/scale"),
                     {{"Count", std::int64_t{*call.step[count_key]}}, {"Target", target}}});
}

// An operator reads first, and the request is refused if the job has changed since.
server::RequestPtr revert_job(Invocation& call) {
    const state::JobPtr job = call.find_job();
    return job ? revert_request(job->id(), call.step[version_key], job->version()) : nullptr;
}

void revert_real_job(Invocation& call, RealCluster& real) {
    const state::JobPtr job = call.find_job();
    if (!job) return;
    real.send(call,
              {job_path(call.world, job->id(), "/revert"),
               {{"JobID", job->id()}, {"JobVersion", std::uint64_t{call.step[version_key]}}}});
}

server::RequestPtr note_scaling(Invocation& call) {
    const state::JobPtr job = call.find_job();
    return job ? note_scaling_request(*job) : nullptr;
}

server::RequestPtr dispatch_job(Invocation& call) {
    const std::vector<JobLoad>& loads = call.world.scenario.jobs;
    const auto load = std::ranges::find(loads, call.step[job_key], &JobLoad::id);
    if (load == loads.end()) return call.skip("a child job cannot be dispatched; name its parent");
    JobLoad latest = *load;
    if (!load->later_specs.empty()) latest.spec = call.find_job();  // it may require other meta
    return call.is_skipped ? nullptr : dispatch_request(latest, call.step[token_key]);
}

void dispatch_real_job(Invocation& call, RealCluster& real) {
    const state::JobPtr job = call.find_job();
    if (!job) return;
    schema::JsonValue::Object meta;
    for (const auto& name : job->parameterized_job().meta_required()) meta.emplace_back(name, "1");
    const bool needs_payload = job->parameterized_job().payload() == "required";
    const std::string token = "&idempotency_token=" + percent_encoded(call.step[token_key]);
    real.send(call, {job_path(call.world, job->id(), "/dispatch") + token,
                     {{"Meta", meta}, {"Payload", needs_payload ? "aW5wdXQ=" : ""}}});
}

void launch_real_job(Invocation& call, RealCluster& real) {
    if (const state::JobPtr job = call.find_job())
        real.send(call, {job_path(call.world, job->id(), "/periodic/force")});
}

server::RequestPtr promote_canaries(Invocation& call) {
    const auto id = call.find_deployment();
    return id ? promote_request(*id, call.step[group_key]) : nullptr;
}

void promote_real_canaries(Invocation& call, RealCluster& real) {
    using Json = schema::JsonValue;
    const auto id = call.find_deployment();
    if (!id) return;
    const std::string group = call.step[group_key];
    const auto groups =
        group.empty() ? Json::Member{"All", true} : Json::Member{"Groups", Json::Array{group}};
    real.send(call,
              {"/v1/deployment/promote/" + id->text(), {{"DeploymentID", id->text()}, groups}});
}

template <DeploymentUpdate::Action action>
server::RequestPtr update_deployment(Invocation& call) {
    const auto id = call.find_deployment();
    return id ? deployment_request(*id, action) : nullptr;
}

void fail_real_deployment(Invocation& call, RealCluster& real) {
    if (const auto id = call.find_deployment())
        real.send(call, {"/v1/deployment/fail/" + id->text()});
}

template <bool is_paused>
void pause_real_deployment(Invocation& call, RealCluster& real) {
    const auto id = call.find_deployment();
    if (!id) return;
    real.send(call, {"/v1/deployment/pause/" + id->text(),
                     {{"DeploymentID", id->text()}, {"Pause", is_paused}}});
}

// Any running allocation may be marked as unhealthy, but only one without a verdict as healthy.
template <bool is_healthy>
server::RequestPtr mark_health(Invocation& call) {
    const auto id = call.find_deployment();
    if (!id) return nullptr;
    std::vector<Uuid> chosen;
    for (const auto& row : call.view->allocations_by_deployment(*id)) {
        if (row->terminal() || row->client_status != state::ClientStatus::running) continue;
        if (is_healthy && row->body.deployment_status().has_healthy()) continue;
        if (call.step[count_key] == chosen.size()) break;
        chosen.push_back(row->id);
    }
    if (chosen.empty()) return call.skip("the deployment had no running allocation left to mark");
    return health_request(*id, chosen, is_healthy);
}

constexpr Verb job_rows[]{
    {.form = {"register-job",
              Actors::nobody,
              {updated_job_key, file_key, "hcl", "vars", "var_files", healthy_key, broken_key,
               "run_for", "exit_code", "ready_after", "hangs_after", "stop_time", "needs_variable",
               "tasks", "may_wait", pool_key, count_key, in_place_key, change_key}},
     .summary = "Registers [a new version](#updates) of the job",
     .check =
         [](const StepInput& in) {
             in.need(!in.step[job_key].empty(),
                     "the key \"job\", the id of a job under load, or the key \"file\"");
         },
     .action =
         [](Invocation& call) {
             call.world.part<Workload>().register_again(call.world, call.step[job_key],
                                                        job_update_of(call));
         },
     .real =
         [](Invocation& call, RealCluster& real) {
             real.register_again(call.step[job_key], job_update_of(call));
         },
     .draws = {{6, "", "register-job, job: <@job>", 42},
               {2, "", "register-job, job: <@job>, in_place: true", 43},
               {25, "",
                "register-job, job: <@job>, change: "
                "<cpu|memory|disk|port|user|meta|artifact|logs|action|constraint>",
                44},
               {3, "counted",
                "register-job, job: <@job>, count: <0|1|2|3|4|5>, in_place: <true|true|false>",
                45}},
     .trials = {{Trial::job, "register-job", 1},
                {Trial::job, "register-job, in_place: true", 2},
                {Trial::job, "register-job, broken: true", 3, 30s, "register-job"}}},
    {.form = {"stop-job", Actors::nobody, {required(job_key), purge_key}},
     .summary = "Stops the job",
     .action =
         [](Invocation& call) {
             call.world.part<Workload>().stop_job(call.world, call.step[job_key],
                                                  call.step[purge_key]);
         },
     .real = [](Invocation& call,
                RealCluster& real) { real.stop_job(call.step[job_key], call.step[purge_key]); },
     .trials = {{Trial::job, "stop-job", 4, 40s, "register-job"},
                {Trial::job, "stop-job, purge: true", 5, 40s, "register-job"}}},
    {.form = {"scale-job", Actors::nobody, {required(job_key), required(count_key)}},
     .summary = "Changes the job's count",
     .decision = MarkName{"job.scaled"},
     .request = scale_job,
     .real = scale_real_job,
     .draws = {{3, "service", "scale-job, job: <@job>, count: <0|1|2|3|4|5>", 48}}},
    {.form = {"revert-job", Actors::nobody, {required(job_key), version_key}},
     .summary = "Reverts the job to an older version",
     .decision = MarkName{"job.reverted"},
     .request = revert_job,
     .real = revert_real_job,
     .draws = {{2, "", "revert-job, job: <@job>, version: <0..3>", 50}}},
    {.form = {"note-scaling", Actors::nobody, {required(job_key)}},
     .summary = "Records a scaling event without changing the count",
     .decision = MarkName{"scaling.noted"},
     .request = note_scaling,
     .draws = {{1, "service,level 2", "note-scaling, job: <@job>", 49}}},
    {.form = {"dispatch", Actors::nobody, {required(job_key), token_key}},
     .summary = "Dispatches a parameterized job once",
     .decision = MarkName{"job.dispatched"},
     .request = dispatch_job,
     .real = dispatch_real_job,
     .draws = {{20, "parameterized", "dispatch, job: <@job>, token: t<1..9>", 54}}},
    {.form = {"restart-job", Actors::nobody, {required(job_key)}},
     .summary = "Starts a rolling restart of the job",
     .impact = Impact::rolling_restart,
     .decision = MarkName{"job.restarted"},
     .request = [](Invocation& call) { return restart_request(call.step[job_key], false); },
     .trials = {{Trial::job, "restart-job", 6}}},
    {.form = {"cancel-restart", Actors::nobody, {required(job_key)}},
     .summary = "Cancels the rolling restart of the job",
     .decision = MarkName{"job.restart.cancelled"},
     .request = [](Invocation& call) { return restart_request(call.step[job_key], true); },
     .trials = {{Trial::job, "cancel-restart", 7}}},
    {.form = {"force-launch", Actors::nobody, {required(job_key)}},
     .summary = "Launches a periodic job immediately",
     .decision = MarkName{"job.launched"},
     .request = [](Invocation& call) { return force_launch_request(call.step[job_key]); },
     .real = launch_real_job,
     .draws = {{4, "periodic", "force-launch, job: <@job>", 55}}},
    {.form = {"promote", Actors::nobody, {required(job_key), group_key}},
     .summary = "Promotes the canaries of the latest deployment",
     .decision = MarkName{"deployment.promoted"},
     .request = promote_canaries,
     .real = promote_real_canaries,
     .trials = {{Trial::deployment, "promote", 1}}},
    {.form = {"fail-deployment", Actors::nobody, {required(job_key)}},
     .summary = "Marks the latest deployment as failed",
     .decision = MarkName{"deployment.failed"},
     .request = update_deployment<DeploymentUpdate::FAIL>,
     .real = fail_real_deployment,
     .trials = {{Trial::deployment, "fail-deployment", 2, 40s, "register-job"}}},
    {.form = {"pause-deployment", Actors::nobody, {required(job_key)}},
     .summary = "Pauses the latest deployment",
     .decision = MarkName{"deployment.paused"},
     .request = update_deployment<DeploymentUpdate::PAUSE>,
     .real = pause_real_deployment<true>,
     .trials = {{Trial::deployment, "pause-deployment", 3, 20s, "resume-deployment"}}},
    {.form = {"resume-deployment", Actors::nobody, {required(job_key)}},
     .summary = "Resumes the latest deployment",
     .decision = MarkName{"deployment.resumed"},
     .request = update_deployment<DeploymentUpdate::RESUME>,
     .real = pause_real_deployment<false>},
    {.form = {"mark-healthy", Actors::nobody, {required(job_key), count_key}},
     .summary = "Marks running allocations of the latest deployment as healthy",
     .decision = MarkName{"allocations.marked.healthy"},
     .request = mark_health<true>,
     .trials = {{Trial::deployment, "mark-healthy", 4}}},
    {.form = {"mark-unhealthy", Actors::nobody, {required(job_key), count_key}},
     .summary = "Marks running allocations of the latest deployment as unhealthy",
     .decision = MarkName{"allocations.marked.unhealthy"},
     .request = mark_health<false>,
     .trials = {{Trial::deployment, "mark-unhealthy", 5, 40s, "register-job"}}},
};

}  // namespace

std::span<const Verb> job_verbs() { return job_rows; }

}  // namespace drover::sim
