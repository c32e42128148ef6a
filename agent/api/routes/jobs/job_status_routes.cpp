// /v1/jobs/statuses: all the data for an overview of jobs, in one response.
#include <algorithm>

#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/body.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

JsonValue allocation_overview(const schema::Allocation& allocation) {
    const auto& health = allocation.deployment_status();
    return JsonValue::Object{
        {"ID", id_text(allocation.id())},
        {"Group", allocation.task_group()},
        {"ClientStatus", allocation.client_status()},
        {"NodeID", id_text(allocation.node_id())},
        {"DeploymentStatus",
         JsonValue::Object{
             {"Canary", health.canary()},
             {"Healthy", health.has_healthy() ? JsonValue{health.healthy()} : JsonValue{}}}},
        {"JobVersion", allocation.job_version()},
        {"FollowupEvalID", id_text(allocation.followup_eval_id())},
        {"HasPausedTask", std::ranges::any_of(allocation.task_states(), [](const auto& task) {
             return task.paused().ends_with("pause");
         })}};
}

JsonValue deployment_overview(const schema::Deployment& deployment) {
    const std::string& status = deployment.status();
    bool all_promote_themselves = true, awaits_promotion = false;
    for (const auto& group : deployment.task_groups()) {
        if (group.desired_canaries() == 0) continue;
        all_promote_themselves = all_promote_themselves && group.auto_promote();
        awaits_promotion = awaits_promotion || !group.promoted();
    }
    const bool runs = status == "running" && !deployment.task_groups().empty();
    return JsonValue::Object{
        {"ID", id_text(deployment.id())},
        {"IsActive", status != "successful" && status != "failed" && status != "cancelled"},
        {"JobVersion", deployment.job_version()},
        {"Status", status},
        {"StatusDescription", deployment.status_description()},
        {"AllAutoPromote", runs && all_promote_themselves},
        {"RequiresPromotion", runs && awaits_promotion}};
}

JsonValue job_overview(const schema::JobStatus& status) {
    const schema::Job& job = status.job();
    std::int64_t count_sum = 0;
    for (const auto& group : job.task_groups()) count_sum += group.count();
    JsonValue children;
    if (job.has_periodic() || job.has_parameterized_job())
        children = JsonValue::Array(status.child_statuses().begin(), status.child_statuses().end());
    return JsonValue::Object{
        {"ID", job.id()},
        {"Namespace", job.namespace_()},
        {"Name", job.name()},
        {"Type", job.type()},
        {"NodePool", job.node_pool()},
        {"Datacenters", schema::to_json_member(job, "Datacenters")},
        {"Priority", job.priority()},
        {"Version", job.version()},
        {"SubmitTime", job.submit_time()},
        {"ModifyIndex", job.modify_index()},
        {"Allocs", null_if_empty(json_list(status.allocations(), allocation_overview))},
        {"GroupCountSum", count_sum},
        {"ChildStatuses", std::move(children)},
        {"ParentID", job.parent_id()},
        {"LatestDeployment", status.has_latest_deployment()
                                 ? deployment_overview(status.latest_deployment())
                                 : JsonValue{}},
        {"Stop", job.stop()},
        {"IsPack", !job.meta().empty()},
        {"Status", job.status()}};
}

// Reads the jobs listed in the body, each with its own namespace. Returns false after sending an
// error response.
bool read_named_jobs(Exchange& exchange, schema::Request& request) {
    const auto body = exchange.body();
    if (!body) return false;
    const JsonValue* const jobs = member_of(*body, "Jobs");
    if (jobs == nullptr || jobs->array() == nullptr || jobs->array()->empty()) {
        exchange.fail(400, "no jobs in request");
        return false;
    }
    auto& selection = *request.mutable_query()->mutable_job_statuses();
    if (truth_of(*body, "IncludeChildren")) selection.set_include_children(true);
    for (const JsonValue& job : *jobs->array()) {
        const std::string namespace_ = string_of(job, "Namespace");
        auto& name = *selection.add_jobs();
        name.set_id(string_of(job, "ID"));
        name.set_namespace_(namespace_.empty() ? "default" : namespace_);
    }
    const std::string& first = selection.jobs(0).namespace_();
    if (std::ranges::all_of(selection.jobs(),
                            [&](const auto& name) { return name.namespace_() == first; })) {
        request.set_namespace_(first);
    } else if (request.namespace_() == "default") {
        request.set_namespace_("*");
    }
    return true;
}

void list_job_statuses(const ExchangePtr& exchange) {
    const auto children = exchange->truth("include_children");
    if (!children) return;
    auto request = exchange->envelope();
    request->mutable_query()->mutable_job_statuses()->set_include_children(*children);
    if (!exchange->request().body.empty() && !read_named_jobs(*exchange, *request)) return;
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(json_list(response.job_statuses().statuses(), job_overview), &response);
    });
}

}  // namespace

Routes job_status_routes() {
    return {
        {on_get | on_post, "/v1/jobs/statuses", list_job_statuses, "read-job", free_form,
         small_body()},
    };
}

}  // namespace drover::agent
