// Jobs made out of jobs: dispatches of parameterised ones and launches of periodic ones; and the
// tags of versions, which live under the same path.
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/base/base64.hpp"
#include "engine/schema/json/body.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

JsonValue dispatched_json(const schema::Response& response) {
    const auto& written = response.job_dispatched();
    JsonValue json = JsonValue::Object{{"DispatchedJobID", written.job_id()},
                                       {"EvalID", id_text(written.evaluation_id())},
                                       {"EvalCreateIndex", written.evaluation_create_index()},
                                       {"JobCreateIndex", written.job_create_index()}};
    add_query_meta(json, response);
    return json;
}

void answer_dispatched(Exchange& one, const schema::Response& response) {
    one.answer(dispatched_json(response), &response);
}

// Meta's values are text; the request is answered where one is not.
bool read_meta(Exchange& exchange, const JsonValue& body, schema::DispatchJobRequest& request) {
    const JsonValue* const meta = member_of(body, "Meta");
    if (meta == nullptr || meta->is_null()) return true;
    if (meta->object() == nullptr) {
        exchange.fail(400, "Meta must be an object with string values");
        return false;
    }
    for (const auto& [key, value] : *meta->object()) {
        if (value.text() == nullptr) {
            exchange.fail(400, "Meta." + key + " must be a string");
            return false;
        }
        auto& pair = *request.add_meta();
        pair.set_key(key);
        pair.set_value(*value.text());
    }
    return true;
}

void dispatch(const ExchangePtr& exchange, const std::string& id) {
    const auto body = exchange->body();
    if (!body) return;
    const std::string named = string_of(*body, "JobID");
    if (!named.empty() && named != id) {
        return exchange->fail(400, "JobID is \"" + named + "\", but the path names \"" + id +
                                       "\"; use the path of the job that you mean");
    }
    auto request = exchange->envelope();
    auto& dispatch = *request->mutable_dispatch_job();
    dispatch.set_job_id(id);
    const auto payload = base64_decoded(string_of(*body, "Payload"), LineBreaks::refused);
    if (!payload) return exchange->fail(400, "Payload must be base64");
    dispatch.set_payload(*payload);
    if (!read_meta(*exchange, *body, dispatch)) return;
    dispatch.set_id_prefix_template(string_of(*body, "IdPrefixTemplate"));
    dispatch.set_idempotency_token(exchange->text("idempotency_token"));
    dispatch.set_priority(static_cast<std::int32_t>(integer_of(*body, "Priority")));
    exchange->ask(std::move(request), answer_dispatched);
}

// The body is the payload, as it is.
void dispatch_payload(const ExchangePtr& exchange, const std::string& id) {
    auto request = exchange->envelope();
    auto& dispatch = *request->mutable_dispatch_job();
    dispatch.set_job_id(id);
    dispatch.set_payload(exchange->request().body);
    dispatch.set_idempotency_token(exchange->text("idempotency_token"));
    exchange->ask(std::move(request), answer_dispatched);
}

void force_periodic(const ExchangePtr& exchange, const std::string& id) {
    auto request = exchange->envelope();
    request->mutable_force_periodic_job()->set_job_id(id);
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        JsonValue json = job_written(response);
        json.remove("Warnings");
        json.remove("JobModifyIndex");
        one.answer(json, &response);
    });
}

void answer_tagged(Exchange& one, const schema::Response& response) {
    const auto& written = response.job_version_tagged();
    one.answer(JsonValue::Object{{"Name", written.name()},
                                 {"Description", written.description()},
                                 {"TaggedTime", written.tagged_time()},
                                 {"Index", response.index()}},
               &response);
}

void tag_version(const ExchangePtr& exchange, const std::string& id, const std::string& name) {
    auto request = exchange->envelope();
    auto& tag = *request->mutable_tag_job_version();
    tag.set_job_id(id);
    tag.set_name(name);
    tag.set_remove(exchange->is_delete());
    if (!exchange->is_delete() && !exchange->request().body.empty()) {
        const auto body = exchange->body();
        if (!body) return;
        tag.set_description(string_of(*body, "Description"));
        const JsonValue* const version = member_of(*body, "Version");
        if (version != nullptr && !version->is_null()) {
            if (version->integer() == nullptr || *version->integer() < 0) {
                return exchange->fail(400, "Version must be a whole number, 0 or more");
            }
            tag.set_version(static_cast<std::uint64_t>(*version->integer()));
        }
    }
    exchange->ask(std::move(request), answer_tagged);
}

void answer_null(Exchange& one, const schema::Response& response) {
    one.answer(JsonValue{}, &response);
}

}  // namespace

Routes launch_routes() {
    return {
        {on_write, "/v1/job/{id+}/dispatch", dispatch, "dispatch-job", free_form, job_write_body()},
        {on_write, "/v1/job/{id+}/dispatch/payload", dispatch_payload, "dispatch-job", free_form,
         job_write_body(raw_bytes)},
        {on_write, "/v1/job/{id+}/periodic/force", force_periodic, "force-periodic-job", free_form,
         job_write_body(no_content)},
        // With another method, these words are part of a job's ID.
        {on_any, "/v1/job/{id+}/dispatch", NextPattern{}},
        {on_any, "/v1/job/{id+}/dispatch/payload", NextPattern{}},
        {on_any, "/v1/job/{id+}/periodic/force", NextPattern{}},
        {on_write, "/v1/job/{id+}/versions/{name}/tag", tag_version, "tag-job-version", free_form,
         job_write_body()},
        {on_delete, "/v1/job/{id+}/versions/{name}/tag", tag_version, "tag-job-version"},
        {on_write, "/v1/system/gc",
         write_all<&schema::Request::mutable_collect_garbage, answer_null>, "management"},
        {on_write, "/v1/system/reconcile/summaries",
         write_all<&schema::Request::mutable_reconcile_summaries, answer_null>, "management"},
    };
}

}  // namespace drover::agent
