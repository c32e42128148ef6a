// Counts of groups: changed, spoken of, and the policies that say how far they may go.
#include <utility>

#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/body.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

std::string target_text(const JsonValue& body, std::string_view name) {
    const JsonValue* const target = member_of(body, "Target");
    return target == nullptr ? std::string{} : string_of(*target, name);
}

// What the body names beside the path must be the same. Answers the request where it is not.
bool means_the_same(Exchange& exchange, const JsonValue& body, const std::string& what,
                    const char* known_as, const std::string& path) {
    const std::string told = target_text(body, what);
    if (told.empty() || told == path) return true;
    exchange.fail(400, std::string{known_as} + ": Target." + what + " is \"" + told +
                           "\", and the request is about \"" + path +
                           "\"; leave it out, or ask for the one that you mean");
    return false;
}

void scale(const ExchangePtr& exchange, const std::string& id) {
    const auto body = exchange->body();
    if (!body) return;
    auto request = exchange->envelope();
    if (!means_the_same(*exchange, *body, "Job", "job ID in payload did not match URL", id) ||
        !means_the_same(*exchange, *body, "Namespace", "namespace in payload did not match request",
                        request->namespace_())) {
        return;
    }
    // A request names what is said of the count as an event shows it.
    schema::ScalingEvent said;
    if (auto read = schema::from_json_value(*body, said); !read) {
        return exchange->fail(400, read.error().message);
    }
    auto& scale = *request->mutable_scale_job();
    scale.set_job_id(id);
    scale.set_group(target_text(*body, "Group"));
    if (scale.group().empty()) {
        return exchange->fail(400, "Target.Group is missing: name the task group to scale");
    }
    scale.set_count(said.count());
    scale.set_only_note(!said.has_count());
    scale.set_error(said.error());
    scale.set_message(said.message());
    *scale.mutable_meta() = said.meta();
    scale.set_policy_override(truth_of(*body, "PolicyOverride"));
    const std::int64_t index = integer_of(*body, "JobModifyIndex");
    if (index < 0) return exchange->fail(400, "JobModifyIndex must be a whole number, 0 or more");
    scale.set_enforce_index(index != 0);
    scale.set_job_modify_index(static_cast<std::uint64_t>(index));
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(job_written(response), &response);
    });
}

void answer_scale(Exchange& one, const schema::Response& response) {
    one.answer(schema::to_json_value(response.job_scale()), &response);
}

// ---- policies

JsonValue policy_stub(const schema::ScalingPolicy& policy) {
    JsonValue::Object stub;
    for (const char* name : {"ID", "Enabled", "Type", "Target", "CreateIndex", "ModifyIndex"}) {
        stub.emplace_back(name, schema::to_json_member(policy, name));
    }
    return stub;
}

void list_policies(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    auto& wanted = *request->mutable_query()->mutable_list_scaling_policies();
    wanted.set_job_id(exchange->text("job"));
    wanted.set_type(exchange->text("type"));
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(json_list(response.scaling_policies().policies(), policy_stub), &response);
    });
}

void show_policy(const ExchangePtr& exchange, const std::string& text) {
    const auto id = raw_id(text);
    if (!id) return exchange->fail(404, "policy not found");
    auto request = exchange->envelope();
    request->mutable_query()->set_scaling_policy(*id);
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        JsonValue json = schema::to_json_value(response.scaling_policy());
        json.remove("Namespace");  // it is in the target
        one.answer(json, &response);
    });
}

}  // namespace

Routes scaling_routes() {
    return {
        {on_get, "/v1/job/{id+}/scale", read_one<&schema::Query::mutable_job_scale, answer_scale>,
         "read-job-scaling", object_of<schema::JobScaleStatus>()},
        {on_write, "/v1/job/{id+}/scale", scale, "scale-job", free_form, job_write_body()},
        {on_get, "/v1/scaling/policies", list_policies, "list-scaling-policies",
         array_of<schema::ScalingPolicy>()},
        {on_get, "/v1/scaling/policy/{id}", show_policy, "read-scaling-policy",
         object_of<schema::ScalingPolicy>()},
    };
}

}  // namespace drover::agent
