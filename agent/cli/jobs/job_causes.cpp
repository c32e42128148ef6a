// See job_causes.hpp.
#include "agent/cli/jobs/job_causes.hpp"

#include "agent/cli/text/text.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/saturating.hpp"
#include "engine/base/text.hpp"
#include "engine/views/words.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::cli {
namespace {

constexpr std::size_t check_output_bytes_max = 200;

// Only the allocation's node has the output of a check. Returns nothing if it does not answer.
std::string failing_check_text(ApiClient& api, const std::string& allocation) {
    const auto reply = api.get("/v1/client/allocation/" + allocation + "/checks");
    if (!reply || reply->json.object() == nullptr) return {};
    for (const auto& [id, check] : *reply->json.object()) {
        if (text(check, "Status") == "failure")
            return "; its last output: " +
                   clean_text(text(check, "Output"), check_output_bytes_max);
    }
    return {};
}

}  // namespace

Result<schema::JsonValue> fetch_causes(ApiClient& api, const schema::JsonValue& job) {
    const auto reply =
        api.get("/v1/view/job", {{"id", text(job, "ID")}, {"namespace", text(job, "Namespace")}});
    if (!reply) return tl::unexpected{reply.error()};
    schema::JsonValue::Array causes = list(reply->json, "Causes");
    for (schema::JsonValue& cause : causes) {
        if (text(cause, "Kind") != "CHECK_FAILED") continue;
        cause.set("Text",
                  text(cause, "Text") + failing_check_text(api, text(cause, "AllocationID")));
    }
    return schema::JsonValue{std::move(causes)};
}

std::string cause_line(const schema::JsonValue& cause) {
    std::string line = text(cause, "Text");
    if (!text(cause, "Task").empty()) {
        line = "task " + drover::quoted(text(cause, "Task")) + ": " + line;
    } else if (!text(cause, "Group").empty()) {
        line = "group " + drover::quoted(text(cause, "Group")) + ": " + line;
    }
    if (const std::int64_t retry_at = integer(cause, "RetryAt"); retry_at != 0)
        line +=
            ", " + views::retry_text(Duration{saturating_sub(retry_at, io::wall_now().value())});
    if (const std::int64_t count = integer(cause, "Allocations"); count > 1)
        line += " (" + views::counted(count, "allocation") + ")";
    return line;
}

}  // namespace drover::agent::cli
