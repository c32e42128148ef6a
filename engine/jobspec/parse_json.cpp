// Job JSON goes through the schema's own codec; only the wrapper around the job is ours.
#include "engine/base/strings.hpp"
#include "engine/hcl/encoding.hpp"
#include "engine/jobspec/jobspec.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/json_unknown.hpp"

namespace drover::jobspec {
namespace {

// {"job": {"web": {"group": ...}}}: the language of job files, written as JSON.
bool is_hcl_in_json(const schema::JsonValue& job) {
    const schema::JsonValue::Object* members = job.object();
    if (members == nullptr || members->size() != 1) return false;
    const schema::JsonValue& only = members->begin()->second;
    return only.find("group") != nullptr || only.find("task") != nullptr;
}

}  // namespace

Result<Parsed> parse_json(std::string_view text) {
    const Result<schema::JsonValue> json =
        schema::parse_json(hcl::without_byte_order_mark(text), {.rejects_invalid_text = true});
    if (!json) return tl::unexpected{json.error()};
    const schema::JsonValue::Object* object = json->object();
    if (object == nullptr) {
        return fail(Errc::invalid_argument,
                    std::string{"a job is a JSON object, not "} + json->kind());
    }
    const schema::JsonValue* job = &*json;
    for (const auto& [name, value] : *object) {
        if (equal_ignoring_case(name, "job") && value.object() != nullptr) job = &value;
    }
    if (is_hcl_in_json(*job)) {
        return fail(Errc::invalid_argument,
                    "this is HCL in JSON notation: write it as HCL, or as the API has jobs, "
                    "{\"Job\": {\"ID\": \"web\", \"TaskGroups\": [...]}}");
    }
    Parsed result;
    if (const Result<void> read = schema::from_json_value(*job, result.job); !read) {
        return tl::unexpected{read.error()};
    }
    for (const std::string& path : schema::unknown_members(*job, *schema::Job::descriptor())) {
        result.warnings.push_back(path + " is not known and has no effect");
    }
    return result;
}

}  // namespace drover::jobspec
