#include "sim/tools/real/real_operator.hpp"

#include "engine/base/strings.hpp"
#include "engine/jobspec/jobspec.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/request.pb.h"
#include "sim/script/workloads/job_builder.hpp"

namespace drover::sim {
namespace {

// As in Nomad, some refusals have the status 500, which otherwise asks for a retry.
bool is_decision(const io::HttpResponse& response) {
    if (response.status == 500) return !response.body.contains("leader");
    return response.status != 0 && response.status != 429 && response.status <= 501;
}

}  // namespace

void RealOperator::start() {
    for (const JobLoad& load : world_.scenario.jobs) {
        jobs_[load.id].load = load;
        if (load.spec && load.namespace_ != "default")
            enqueue(name_call("namespace", load.namespace_, "PUT"), "write.acknowledged");
        if (load.spec && load.pool != "default" && load.pool != "all")
            enqueue(name_call("node/pool", load.pool, "PUT"), "write.acknowledged");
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
                                          ++job.revision - job.in_place - job.files, job.is_broken),
                         job.in_place);
    schema::Job spec = with_real_tasks(request->register_job().job());
    jobspec::canonicalise(spec, {.namespace_ = job.load.namespace_});
    replace_registration(
        {{job_path(world_, job.load.id, ""), {{"Job", schema::to_json_value(spec)}}},
         "job.registered",
         job.load.id});
}

void RealOperator::replace_registration(Waiting request) {
    std::erase_if(waiting_, [&](const Waiting& one) { return one.job == request.job; });
    waiting_.push_back(std::move(request));
}

void RealOperator::register_again(const std::string& id, const JobUpdate& update) {
    JobState& job = jobs_.at(id);
    if (update.file) {
        if (update.file->pool != job.load.pool && !is_one_of(update.file->pool, {"default", "all"}))
            enqueue(name_call("node/pool", update.file->pool, "PUT"), "write.acknowledged");
        job.load.spec = update.file->spec;
        job.load.count = update.file->count;
        job.load.pool = update.file->pool;
        ++job.files;
    }
    job.load.count = update.count.value_or(job.load.count);
    if (!update.pool.empty()) job.load.pool = update.pool;
    if (update.is_in_place) ++job.in_place;
    job.is_broken = update.is_broken || update.is_unhealthy;  // no real task has checks
    register_job(job);
}

void RealOperator::stop_job(const std::string& id, bool purge) {
    ++jobs_.at(id).revision;
    const std::string path = job_path(world_, id, "") + (purge ? "&purge=true" : "");
    replace_registration({{path, {}, "DELETE"}, "job.stopped", id});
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
