// Draws the tenants' writes of jobs. See drawn_requests.hpp.
#include "sim/script/workloads/tenants/drawn_requests.hpp"

namespace drover::sim {
namespace {

// Only this job is dispatched. Its count is always 0, so that its children place nothing.
constexpr const char* dispatched_id = "tenant-form";
constexpr const char* scaled_id = "tenant-job";

void add_drawn_meta(schema::StringPair& pair, const char* key, const Chooser& choose) {
    pair.set_key(key);
    pair.set_value(choose.word("a b c"));
}

void draw_registration(const Chooser& choose, const std::string& id, const schema::Job* stored,
                       schema::RegisterJobRequest& body) {
    *body.mutable_job() =
        stored != nullptr && choose.percent(15) ? *stored : draw_tenant_job(choose, id);
    body.set_enforce_index(choose.percent(50));
    body.set_job_modify_index(choose.around(stored != nullptr ? stored->job_modify_index() : 0));
    body.set_preserve_counts(choose.percent(30));
    body.set_preserve_resources(choose.percent(30));
    body.mutable_submission()->set_source("job {}");
}

void draw_dispatch(const Chooser& choose, schema::DispatchJobRequest& body) {
    body.set_job_id(dispatched_id);
    if (choose.percent(85)) body.set_idempotency_token(choose.word("first second"));
    if (choose.percent(50))
        body.set_payload(std::string(choose.percent(15) ? choose.around(16384) : 1, 'x'));
    if (choose.percent(90)) add_drawn_meta(*body.add_meta(), "needed", choose);
    if (choose.percent(30)) add_drawn_meta(*body.add_meta(), "optional", choose);
    if (choose.percent(10)) add_drawn_meta(*body.add_meta(), "unknown", choose);
    if (choose.percent(30)) body.set_priority(70);
}

void draw_scaling(const Chooser& choose, const schema::Job& job, schema::ScaleJobRequest& body) {
    body.set_job_id(job.id());
    body.set_group(choose.percent(95) ? "main" : "unknown");
    body.set_count(static_cast<std::int64_t>(choose.prng.below(5)));
    body.set_policy_override(choose.percent(30));
    body.set_only_note(choose.percent(10));
    body.set_enforce_index(choose.percent(40));
    body.set_job_modify_index(choose.around(job.job_modify_index()));
}

void draw_version_write(const Chooser& choose, const schema::Job& job, schema::Request& request) {
    const std::uint64_t version = choose.prng.below(job.version() + 2);
    if (choose.percent(50)) {
        auto& revert = *request.mutable_revert_job();
        revert.set_job_id(job.id());
        revert.set_version(version);
        revert.set_enforce_prior_version(choose.percent(60));
        revert.set_prior_version(choose.around(job.version()));
    } else if (choose.percent(60)) {
        auto& tag = *request.mutable_tag_job_version();
        tag.set_job_id(job.id());
        tag.set_version(version);
        tag.set_name(choose.word("good good best"));
        tag.set_remove(choose.percent(25));
    } else {
        request.mutable_set_job_stability()->set_job_id(job.id());
        request.mutable_set_job_stability()->set_version(version);
        request.mutable_set_job_stability()->set_stable(choose.percent(80));
    }
}

}  // namespace

// A parameterized job has versions and counts, but no allocations.
schema::Job draw_tenant_job(const Chooser& choose, const std::string& id) {
    schema::Job job;
    job.set_id(id);
    job.set_type("batch");
    if (choose.percent(30)) job.set_node_pool(choose.word(tenant_pools));
    add_drawn_meta(*job.add_meta(), "optional", choose);
    job.mutable_parameterized_job()->set_payload(
        choose.word("optional optional required forbidden"));
    job.mutable_parameterized_job()->add_meta_required("needed");
    job.mutable_parameterized_job()->add_meta_optional("optional");
    schema::TaskGroup& group = *job.add_task_groups();
    group.set_name("main");
    group.set_count(0);
    schema::Task& task = *group.add_tasks();
    task.set_name("app");
    task.set_driver("mock_driver");
    task.mutable_resources()->set_memory_mb(choose.percent(50) ? 32 : 64);
    if (choose.has_cluster_rules && choose.percent(30))
        group.mutable_consul()->set_cluster(choose.word("east west"));
    if (id == dispatched_id) return job;
    group.set_count(static_cast<std::int32_t>(choose.prng.between(1, 3)));
    group.mutable_scaling()->set_min(1);
    group.mutable_scaling()->set_max(3);
    if (choose.percent(50)) {
        schema::VolumeRequest& volume = *group.add_volumes();
        volume.set_name("data");
        volume.set_type("host");
        volume.set_source(choose.word("disk-a disk-b"));
        volume.set_read_only(choose.percent(50));
    }
    return job;
}

schema::Request draw_job_write(const Chooser& choose) {
    schema::Request request;
    request.set_namespace_(choose.percent(40) ? "default" : choose.word(tenant_spaces));
    const std::string id = choose.percent(30) ? dispatched_id : scaled_id;
    const auto* const job = choose.store.find<schema::Job>("jobs", id, request.namespace_());
    if (job == nullptr || choose.percent(id == scaled_id || job->stop() ? 35 : 10)) {
        draw_registration(choose, id, job, *request.mutable_register_job());
    } else if (choose.percent(10)) {
        request.mutable_deregister_job()->set_job_id(id);
        request.mutable_deregister_job()->set_purge(choose.percent(40));
    } else if (id == dispatched_id) {
        draw_dispatch(choose, *request.mutable_dispatch_job());
    } else if (choose.percent(45)) {
        draw_scaling(choose, *job, *request.mutable_scale_job());
    } else {
        draw_version_write(choose, *job, request);
    }
    return request;
}

}  // namespace drover::sim
