// Jobs: listed, registered, parsed, validated.
#include <algorithm>

#include "agent/api/answers/list_answer.hpp"
#include "agent/api/http/body_rules.hpp"
#include "agent/api/http/web_interface.hpp"
#include "agent/api/json/shapes.hpp"
#include "agent/api/json/stubs.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/job_functions/host_inputs.hpp"
#include "engine/base/numbers.hpp"
#include "engine/base/strings.hpp"
#include "engine/jobspec/bounds.hpp"
#include "engine/jobspec/connect/expansion.hpp"
#include "engine/jobspec/consul_vault/clusters.hpp"
#include "engine/jobspec/implied_constraints.hpp"
#include "engine/jobspec/jobspec.hpp"
#include "engine/schema/diff/diff.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/body.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/state/rules/scaling_policies.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

// The body's Job, whatever it lacks; answers the request where there is none.
std::optional<schema::Job> draft_of(Exchange& exchange, const JsonValue& body) {
    const JsonValue* const found = member_of(body, "Job");
    if (found == nullptr || found->object() == nullptr) {
        exchange.fail(400, "Job must be specified");
        return std::nullopt;
    }
    schema::Job job;
    const std::size_t memory_max = job_memory_max(exchange.body_bytes());
    if (auto read = schema::from_json_value(*found, job, memory_max); !read) {
        exchange.fail(400, "Job." + read.error().message);
        return std::nullopt;
    }
    state::remove_scaling_policy_ids(job);
    return job;
}

// The same, where the request cannot be understood without the job's ID.
std::optional<schema::Job> job_of(Exchange& exchange, const JsonValue& body) {
    auto job = draft_of(exchange, body);
    if (!job || !job->id().empty()) return job;
    exchange.fail(400, "Job ID hasn't been provided");
    return std::nullopt;
}

// The query's namespace wins over the body's, and that over the job's own.
void settle_namespace(const Exchange& exchange, const JsonValue& body, schema::Request& request,
                      schema::Job& job) {
    std::string chosen = exchange.text("namespace");
    if (chosen.empty()) chosen = string_of(body, "Namespace");
    if (chosen.empty()) chosen = job.namespace_();
    if (chosen.empty()) chosen = "default";
    request.set_namespace_(chosen);
    job.set_namespace_(chosen);
}

// The region is chosen in the same order. "global" in a job means the region of this agent.
void settle_region(const Exchange& exchange, const JsonValue& body, schema::Request& request,
                   schema::Job& job) {
    std::string chosen = exchange.text("region");
    if (chosen.empty()) chosen = string_of(body, "Region");
    if (chosen.empty()) chosen = job.region();
    if (chosen.empty() || chosen == "global") chosen = exchange.region();
    request.set_region(chosen);
    job.set_region(chosen);
}

void register_job(const ExchangePtr& exchange, const std::string& id) {
    auto body = exchange->body();
    if (!body) return;
    auto job = job_of(*exchange, *body);
    if (!job) return;
    if (!id.empty() && job->id() != id) {
        exchange->fail(400, "Job ID does not match name");
        return;
    }
    auto request = exchange->envelope();
    settle_namespace(*exchange, *body, *request, *job);
    settle_region(*exchange, *body, *request, *job);
    auto& registration = *request->mutable_register_job();
    *registration.mutable_job() = std::move(*job);
    registration.set_enforce_index(truth_of(*body, "EnforceIndex"));
    registration.set_job_modify_index(
        static_cast<std::uint64_t>(integer_of(*body, "JobModifyIndex")));
    registration.set_preserve_counts(truth_of(*body, "PreserveCounts"));
    registration.set_preserve_resources(truth_of(*body, "PreserveResources"));
    registration.set_evaluation_priority(
        static_cast<std::int32_t>(integer_of(*body, "EvalPriority")));
    if (const JsonValue* const source = member_of(*body, "Submission");
        source != nullptr && source->object() != nullptr) {
        auto& submission = *registration.mutable_submission();
        const std::size_t memory_max = job_memory_max(exchange->body_bytes());
        if (auto read = schema::from_json_value(*source, submission, memory_max); !read) {
            return exchange->fail(400, "Submission." + read.error().message);
        }
    }
    body.reset();  // many times the size of the job, which may be placed before ask() returns
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(job_written(response), &response);
    });
}

void list_jobs(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    request->mutable_query()->mutable_list_jobs();
    query_jobs(exchange, std::move(request));
}

// Nomad's parser fills in these few defaults, and programs in Go dereference them unchecked.
void add_parser_defaults(schema::Job& job) {
    if (job.has_periodic()) job.mutable_periodic()->set_spec_type("cron");
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        for (schema::Task& task : *group.mutable_tasks()) {
            for (schema::Template& one : *task.mutable_templates()) {
                if (!one.has_change_mode()) one.set_change_mode("restart");
                if (!one.has_perms()) one.set_perms("0644");
                if (!one.has_splay()) one.set_splay(Duration{std::chrono::seconds{5}}.count());
                if (!one.has_err_missing_key()) one.set_err_missing_key(false);
            }
        }
    }
}

constexpr std::string_view unsettable_members =
    "Stop ParentID DispatchIdempotencyToken ConsulNamespace VaultNamespace NomadTokenID Status "
    "StatusDescription Stable Version SubmitTime CreateIndex ModifyIndex JobModifyIndex";

// What a job file cannot set is null.
JsonValue uncanonical_job_json(schema::Job job) {
    add_parser_defaults(job);
    JsonValue json = schema::to_json_value(job);
    for (const std::string_view name : split(unsettable_members, ' ')) json.set(name, JsonValue{});
    for (const char* name : {"Reschedule", "Migrate"}) {
        if (json.find(name) == nullptr) json.set(name, JsonValue{});
    }
    return json;
}

void parse_job(const ExchangePtr& exchange) {
    const auto body = exchange->body();
    if (!body) return;
    const JsonValue* const text = member_of(*body, "JobHCL");
    if (text == nullptr || text->text() == nullptr || text->text()->empty()) {
        return exchange->fail(400, "Job spec is empty");
    }
    jobspec::VariableInputs variables;
    const JsonValue* const assignments = member_of(*body, "Variables");
    if (assignments != nullptr && assignments->text() != nullptr)
        variables.api_text = *assignments->text();
    jobspec::FileInputs files = host_inputs();
    files.files_disabled = "filesystem function disabled";
    files.cancelled = [&exchange] { return exchange->has_caller_left(); };
    auto parsed = jobspec::parse_hcl({"input.hcl", *text->text()}, variables, files);
    if (!parsed) return exchange->fail(400, "Failed to parse job: " + hcl::to_text(parsed.error()));
    if (!parsed->job.has_name()) parsed->job.set_name(parsed->job.id());
    if (const auto within = jobspec::check_bounds(parsed->job); !within)
        return exchange->fail(400, "Failed to parse job: " + within.error().message);
    if (!truth_of(*body, "Canonicalize"))
        return exchange->answer(uncanonical_job_json(std::move(parsed->job)));
    jobspec::canonicalise(parsed->job, {.node_pool = ""});  // the namespace chooses the default
    exchange->answer(schema::to_json_value(parsed->job));
}

void validate(const Exchange& exchange, schema::Job job) {
    const auto within = jobspec::check_bounds(job).and_then([&job] {
        jobspec::canonicalise(job);
        return jobspec::expand_connect(job).and_then([&] { return jobspec::check_workload(job); });
    });
    if (!within) return exchange.fail(400, within.error().message);
    jobspec::ValidationLimits limits = host_rules();
    limits.priority_max = exchange.backend().config().server.job_max_priority;
    const jobspec::Validation validation = jobspec::review(job, limits);
    JsonValue::Array errors(validation.errors.begin(), validation.errors.end());
    exchange.answer(JsonValue::Object{
        {"DriverConfigValidated", true},
        {"ValidationErrors", null_if_empty(std::move(errors))},
        {"Error",
         validation.errors.empty() ? std::string{} : jobspec::error_text(validation.errors)},
        {"Warnings", jobspec::warning_text(validation.warnings)},
        {"Index", 0},
        {"LastContact", 0},
        {"KnownLeader", false}});
}

void parse_job_if_allowed(const ExchangePtr& exchange) {
    exchange->work_if_allowed(exchange->access_check("parse-job"), Exchange::Effort::parsing,
                              parse_job);
}

void validate_job(const ExchangePtr& exchange) {
    const auto body = exchange->body();
    if (!body) return;
    auto job = draft_of(*exchange, *body);
    if (!job) return;
    auto check = exchange->access_check("read-job");
    settle_namespace(*exchange, *body, *check, *job);
    const auto draft = std::make_shared<schema::Job>(std::move(*job));
    exchange->work_if_allowed(
        std::move(check), Exchange::Effort::parsing,
        [draft](const ExchangePtr& one) { validate(*one, std::move(*draft)); });
}

// ---- one job; its id may hold slashes, so what is asked of it is the last segment

void whole_job(const ExchangePtr& exchange, const std::string& id) {
    auto request = exchange->envelope();
    request->mutable_query()->set_job(id);
    answer_cached_object(exchange, std::move(request), [](const schema::Response& response) {
        return stored_job_text(response.job());
    });
}

void deregister_job(const ExchangePtr& exchange, const std::string& id) {
    const auto purge = exchange->truth("purge");
    const auto priority = exchange->integer("eval_priority", 0);
    const auto no_delay = exchange->truth("no_shutdown_delay");
    const auto global = exchange->truth("global");
    if (!purge || !priority || !no_delay || !global) return;
    auto request = exchange->envelope();
    auto& deregister = *request->mutable_deregister_job();
    deregister.set_job_id(id);
    deregister.set_purge(*purge);
    deregister.set_global(*global);
    deregister.set_evaluation_priority(static_cast<std::int32_t>(*priority));
    deregister.set_no_shutdown_delay(*no_delay);
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        JsonValue json = job_written(response);
        json.remove("Warnings");
        json.set("VolumeEvalID", "");
        json.set("VolumeEvalIndex", 0);
        one.answer(json, &response);
    });
}

void evaluate_job(const ExchangePtr& exchange, const std::string& id) {
    auto request = exchange->envelope();
    request->mutable_evaluate_job()->set_job_id(id);
    if (!exchange->request().body.empty()) {
        const auto body = exchange->body();
        if (!body) return;
        const JsonValue* const named = member_of(*body, "JobID");
        if (named == nullptr || named->text() == nullptr || named->text()->empty()) {
            return exchange->fail(400, "Job ID must be specified");
        }
        if (*named->text() != id) return exchange->fail(400, "JobID not same as job name");
        const JsonValue* const options = member_of(*body, "EvalOptions");
        if (options != nullptr) {
            request->mutable_evaluate_job()->set_force_reschedule(
                truth_of(*options, "ForceReschedule"));
        }
    }
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(job_written(response), &response);
    });
}

JsonValue planned_json(const schema::Response& response, bool diff, const schema::Job& planned);

void plan_job(const ExchangePtr& exchange, const std::string& id) {
    const auto body = exchange->body();
    if (!body) return;
    auto job = job_of(*exchange, *body);
    if (!job) return;
    if (job->id() != id) return exchange->fail(400, "Job ID does not match");
    auto request = exchange->envelope();
    settle_namespace(*exchange, *body, *request, *job);
    settle_region(*exchange, *body, *request, *job);
    const bool diff = truth_of(*body, "Diff");
    auto planned = std::make_shared<schema::Job>(*job);
    request->mutable_plan_job()->set_diff(diff);
    *request->mutable_plan_job()->mutable_job() = std::move(*job);
    exchange->ask(
        std::move(request), [diff, planned](Exchange& one, const schema::Response& response) {
            // The response comes on the engine's thread, which cannot wait for a large difference.
            constexpr std::size_t quick_bytes_max = std::size_t{64} << 10;
            if (planned->ByteSizeLong() + response.ByteSizeLong() <= quick_bytes_max)
                return one.answer(planned_json(response, diff, *planned), &response);
            one.run_in_background(
                Exchange::Effort::parsing, [diff, planned, response](const ExchangePtr& same) {
                    same->answer(planned_json(response, diff, *planned), &response);
                });
        });
}

// Who would give way is shown as lists show allocations.
JsonValue annotations_json(const schema::PlanAnnotations& annotations) {
    JsonValue::Array stubs;
    for (const auto& allocation : annotations.preempted_allocs()) {
        stubs.push_back(allocation_stub(allocation, false));
    }
    return JsonValue::Object{
        {"DesiredTGUpdates", schema::to_json_member(annotations, "DesiredTGUpdates")},
        {"PreemptedAllocs", null_if_empty(std::move(stubs))}};
}

// Go's zero time where there is none.
std::string next_launch_text(std::int64_t unix_ns) {
    return unix_ns == 0 ? "0001-01-01T00:00:00Z" : schema::rfc3339_text(unix_ns);
}

// Only the leader knows which parts of a stored job count as unchanged.
schema::Job admitted_form(const schema::JobPlanned& plan, const schema::Job& written) {
    if (plan.has_planned()) return plan.planned();
    schema::Job canonical = plan.has_regional_job() ? plan.regional_job() : written;
    jobspec::use_default_clusters(canonical, plan.vault_cluster(), plan.consul_cluster());
    if (canonical.node_pool().empty()) canonical.set_node_pool(plan.node_pool());
    jobspec::canonicalise(canonical);
    (void)jobspec::expand_connect(canonical);  // the servers have accepted it
    jobspec::add_implied_constraints(canonical);
    return canonical;
}

JsonValue planned_json(const schema::Response& response, bool diff, const schema::Job& planned) {
    const auto& plan = response.job_planned();
    const JsonValue evaluation = schema::to_json_value(plan.evaluation());
    JsonValue json =
        JsonValue::Object{{"Annotations", annotations_json(plan.annotations())},
                          {"FailedTGAllocs", *evaluation.find("FailedTGAllocs")},
                          {"JobModifyIndex", plan.job_modify_index()},
                          {"CreatedEvals", null_if_empty(json_list(plan.created()))},
                          {"Diff", JsonValue{}},
                          {"NextPeriodicLaunch", next_launch_text(plan.next_periodic_launch_ns())},
                          {"Warnings", plan.warnings()}};
    if (diff) {
        const schema::Job canonical = admitted_form(plan, planned);
        schema::JobDiff difference =
            schema::diff_jobs(plan.has_previous() ? &plan.previous() : nullptr, &canonical);
        schema::annotate(difference, plan.annotations());
        json.set("Diff", schema::to_json_value(difference));
    }
    add_query_meta(json, response);
    return json;
}

void job_allocations(const ExchangePtr& exchange, const std::string& id) {
    const auto all = exchange->truth("all");
    if (!all) return;
    auto request = exchange->envelope();
    request->mutable_query()->mutable_job_allocations()->set_job_id(id);
    request->mutable_query()->mutable_job_allocations()->set_all(*all);
    query_allocations(exchange, std::move(request));
}

void job_evaluations(const ExchangePtr& exchange, const std::string& id) {
    if (!exchange->truth("all")) return;  // it is checked, and changes nothing
    auto request = exchange->envelope();
    request->mutable_query()->set_job_evaluations(id);
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        JsonValue::Array list;
        for (const auto& evaluation : response.evaluations().evaluations())
            list.push_back(evaluation_for(one.request(), evaluation));
        one.answer(std::move(list), &response);
    });
}

void job_deployments(const ExchangePtr& exchange, const std::string& id) {
    const auto all = exchange->truth("all");
    if (!all) return;
    auto request = exchange->envelope();
    request->mutable_query()->mutable_job_deployments()->set_job_id(id);
    request->mutable_query()->mutable_job_deployments()->set_all(*all);
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(json_list(response.deployments().deployments()), &response);
    });
}

void answer_latest_deployment(Exchange& one, const schema::Response& response) {
    one.answer(
        response.has_deployment() ? schema::to_json_value(response.deployment()) : JsonValue{},
        &response);
}

void job_submission(const ExchangePtr& exchange, const std::string& id) {
    const std::string told = exchange->text("version");
    const auto version = parse_number<std::uint64_t>(told);
    if (!version) {
        return exchange->fail(400, "version=\"" + told + "\": give a version of the job");
    }
    auto request = exchange->envelope();
    auto& asked = *request->mutable_query()->mutable_job_submission();
    asked.set_job_id(id);
    asked.set_version(*version);
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(schema::to_json_value(response.job_submission()), &response);
    });
}

void answer_job_summary(Exchange& one, const schema::Response& response) {
    schema::JsonPrinter out;
    print_summary(response.job_summary(), out);
    one.answer_printed(out.take(), response);
}

}  // namespace

void query_jobs(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request) {
    const auto meta = exchange->truth("meta");
    if (!meta) return;
    request->mutable_query()->mutable_job_stubs()->set_meta(*meta);
    answer_list_by_row(
        exchange, std::move(request),
        {[](const schema::Response& response) { return response.jobs().jobs_size(); },
         [meta = *meta](const schema::Response& response, int row, schema::JsonPrinter& out) {
             print_listed_job(response.jobs(), row, meta, out);
         }});
}

Routes job_routes() {
    const Content with_job = in_member("Job", object_of<schema::Job>());
    return {
        {on_get, "/v1/jobs", list_jobs, "list-jobs"},
        {on_write, "/v1/jobs", register_job, "register-job", free_form, large_body(with_job)},
        {on_write, "/v1/jobs/parse", parse_job_if_allowed, "parse-job",
         object_of<schema::Job>(unsettable_members), large_body()},
        {on_write, "/v1/validate/job", validate_job, "read-job", free_form, large_body(with_job)},
        {on_get, "/v1/job/{id+}", whole_job, "read-job", object_of<schema::Job>()},
        {on_write, "/v1/job/{id+}", register_job, "register-job", free_form,
         job_write_body(with_job)},
        {on_delete, "/v1/job/{id+}", deregister_job, "deregister-job"},
        {on_write, "/v1/job/{id+}/plan", plan_job, "plan-job",
         in_member("Diff", object_of<schema::JobDiff>()), job_write_body(with_job)},
        {on_write, "/v1/job/{id+}/evaluate", evaluate_job, "evaluate-job", free_form,
         job_write_body()},
        {on_get, "/v1/job/{id+}/allocations", job_allocations, "read-job"},
        {on_get, "/v1/job/{id+}/evaluations", job_evaluations, "read-job",
         array_of<schema::Evaluation>()},
        {on_get, "/v1/job/{id+}/deployments", job_deployments, "read-job",
         array_of<schema::Deployment>()},
        {on_get, "/v1/job/{id+}/deployment",
         read_one<&schema::Query::mutable_job_latest_deployment, answer_latest_deployment>,
         "read-job", object_of<schema::Deployment>()},
        {on_get, "/v1/job/{id+}/submission", job_submission, "read-job",
         object_of<schema::JobSubmission>()},
        {on_get, "/v1/job/{id+}/summary",
         read_one<&schema::Query::mutable_job_summary, answer_job_summary>, "read-job",
         object_of<schema::JobSummary>()},
    };
}

}  // namespace drover::agent
