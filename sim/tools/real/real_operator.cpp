#include "sim/tools/real/real_operator.hpp"

#include "engine/base/percent_encoding.hpp"
#include "engine/jobspec/jobspec.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/request.pb.h"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/script/workloads/rollouts.hpp"

namespace drover::sim {
namespace {

using Json = schema::JsonValue;

HttpCall call_about_name(Verb verb, const std::string& name) {
    const bool is_pool = verb == Verb::create_pool || verb == Verb::delete_pool;
    const bool creates = verb == Verb::create_pool || verb == Verb::create_namespace;
    return {(is_pool ? "/v1/node/pool/" : "/v1/namespace/") + percent_encoded(name),
            {{"Name", name}},
            creates ? "PUT" : "DELETE"};
}

HttpCall call_about_scheduler(Verb verb) {
    return {"/v1/operator/scheduler/configuration",
            {{"PauseEvalBroker", verb == Verb::pause_evaluations},
             {"RejectJobRegistration", verb == Verb::reject_jobs},
             {"PreemptionConfig", Json::Object{{"SystemSchedulerEnabled", true}}}}};
}

// As in Nomad, some refusals have the status 500, which otherwise asks for a retry.
bool is_decision(const io::HttpResponse& response) {
    if (response.status == 500) return response.body.find("leader") == std::string::npos;
    return response.status != 0 && response.status != 429 && response.status <= 501;
}

}  // namespace

void RealOperator::start() {
    for (const JobLoad& load : world_.scenario.jobs) {
        jobs_[load.id].load = load;
        if (load.spec && load.namespace_ != "default")
            waiting_.push_back(
                {call_about_name(Verb::create_namespace, load.namespace_), "write.acknowledged"});
        if (load.spec && load.pool != "default" && load.pool != "all")
            waiting_.push_back(
                {call_about_name(Verb::create_pool, load.pool), "write.acknowledged"});
        world_.after(load.at, [this, &load](World&) { register_periodically(load.id); });
    }
}

void RealOperator::register_periodically(const std::string& id) {
    if (is_stopped_) return;
    JobState& job = jobs_.at(id);
    register_job(job);
    if (job.load.every)
        world_.after(*job.load.every, [this, id](World&) { register_periodically(id); });
}

void RealOperator::register_job(JobState& job) {
    const auto request =
        changed_in_place(register_request({}, job.load, job.load.count,
                                          ++job.revision - job.in_place, job.is_broken),
                         job.in_place);
    schema::Job spec = with_real_tasks(request->register_job().job());
    jobspec::canonicalise(spec, {.namespace_ = job.load.namespace_});
    replace_registration({{job_path(job.load.id, ""), {{"Job", schema::to_json_value(spec)}}},
                          "job.registered",
                          job.load.id});
}

void RealOperator::replace_registration(Waiting request) {
    std::erase_if(waiting_, [&](const Waiting& one) { return one.job == request.job; });
    waiting_.push_back(std::move(request));
}

std::string RealOperator::job_path(const std::string& id, const char* action) const {
    return "/v1/job/" + percent_encoded(id) + action +
           "?namespace=" + percent_encoded(world_.key_of(id).namespace_);
}

std::optional<HttpCall> RealOperator::call_about_job(const Step& step) const {
    const state::JobKey key = world_.key_of(step.job);
    const state::JobPtr job = world_.view().job(key);
    if (!job) return std::nullopt;
    if (step.verb == Verb::force_launch) return HttpCall{job_path(step.job, "/periodic/force")};
    if (step.verb == Verb::revert_job)
        return HttpCall{job_path(step.job, "/revert"),
                        {{"JobID", step.job}, {"JobVersion", step.version}}};
    if (step.verb == Verb::scale_job) {
        return HttpCall{job_path(step.job, "/scale"),
                        {{"Count", std::int64_t{step.count.value_or(0)}},
                         {"Target", Json::Object{{"Group", job->task_groups(0).name()}}}}};
    }
    if (step.verb == Verb::dispatch) {
        Json::Object meta;
        for (const auto& name : job->parameterized_job().meta_required())
            meta.emplace_back(name, "1");
        const bool needs_payload = job->parameterized_job().payload() == "required";
        return HttpCall{
            job_path(step.job, "/dispatch") + "&idempotency_token=" + percent_encoded(step.content),
            {{"Meta", meta}, {"Payload", needs_payload ? "aW5wdXQ=" : ""}}};
    }
    const state::DeploymentPtr deployment = world_.view().latest_deployment(key);
    if (!deployment) return std::nullopt;
    const std::string id = state::to_uuid(deployment->id()).text();
    if (step.verb == Verb::fail_deployment) return HttpCall{"/v1/deployment/fail/" + id};
    if (step.verb == Verb::promote) {
        return HttpCall{"/v1/deployment/promote/" + id,
                        {{"DeploymentID", id},
                         step.group.empty() ? Json::Member{"All", true}
                                            : Json::Member{"Groups", Json::Array{step.group}}}};
    }
    return HttpCall{"/v1/deployment/pause/" + id,
                    {{"DeploymentID", id}, {"Pause", step.verb == Verb::pause_deployment}}};
}

bool RealOperator::perform(const Step& step) {
    const Verb verb = step.verb;
    if (verb == Verb::register_job) {
        JobState& job = jobs_.at(step.job);
        job.load.count = step.count.value_or(job.load.count);
        if (!step.pool.empty()) job.load.pool = step.pool;
        if (step.in_place) ++job.in_place;
        job.is_broken = step.broken;
        register_job(job);
    } else if (verb == Verb::stop_job) {
        ++jobs_.at(step.job).revision;
        const std::string path = job_path(step.job, "") + (step.purge ? "&purge=true" : "");
        replace_registration({{path, {}, "DELETE"}, "job.stopped", step.job});
    } else if (verb == Verb::finalize) {
        waiting_.push_back({{"/v1/operator/upgrade/finalize"}, "upgrade.finalized"});
    } else if (verb == Verb::pause_evaluations) {
        waiting_.push_back({call_about_scheduler(verb), "evaluations.paused"});
    } else if (verb == Verb::resume_evaluations) {
        waiting_.push_back({call_about_scheduler(verb), "evaluations.resumed"});
    } else {
        const auto call = verb == Verb::collect_garbage ? HttpCall{"/v1/system/gc"}
                          : !step.name.empty()          ? call_about_name(verb, step.name)
                          : step.job.empty()            ? call_about_scheduler(verb)
                                                        : call_about_job(step);
        if (!call) return false;
        if (verb == Verb::scale_job) jobs_[step.job].load.count = step.count.value_or(0);
        waiting_.push_back({*call, mark_of(verb)});
    }
    return true;
}

void RealOperator::perform_on_node(const Step& step, std::uint32_t node) {
    const std::string path = "/v1/node/" + world_.nodes[node].id().text();
    if (step.verb == Verb::drain) {
        const Duration deadline =
            step.deadline == Duration{} ? Duration{-1} : step.deadline.value_or(Duration{});
        const Json::Object spec{{"Deadline", deadline.count()},
                                {"IgnoreSystemJobs", step.ignore_system}};
        waiting_.push_back({{path + "/drain", {{"DrainSpec", spec}}}, "node.drained"});
    } else if (step.verb == Verb::undrain) {
        waiting_.push_back({{path + "/drain", {{"MarkEligible", true}}}, "node.undrained"});
    } else if (step.verb == Verb::make_eligible) {
        waiting_.push_back(
            {{path + "/eligibility", {{"Eligibility", "eligible"}}}, "node.eligible"});
    } else {
        waiting_.push_back(
            {{path + "/eligibility", {{"Eligibility", "ineligible"}}}, "node.ineligible"});
    }
    if (!step.lasting) return;
    Step undo;
    undo.verb = step.verb == Verb::drain ? Verb::undrain : Verb::make_eligible;
    world_.after(*step.lasting, [this, undo, node](World&) { perform_on_node(undo, node); });
}

void RealOperator::send() {
    const auto leader = world_.roles().leader;
    for (auto next = waiting_.begin(); leader && next != waiting_.end();) {
        const io::HttpResponse response = world_.site.call(*leader, next->call);
        if (!is_decision(response)) return;
        // As in the simulator, registrations and drains are repeated until they are accepted.
        if (response.status != 200 && !next->mark.form().decided) {
            last_refusal_ = next++->call.path + ": " + response.body;
            continue;
        }
        world_.marks.add_decision(next->mark, response.status != 200);
        next = waiting_.erase(next);
    }
}

}  // namespace drover::sim
