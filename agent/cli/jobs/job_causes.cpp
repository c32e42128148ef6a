// See job_causes.hpp.
#include "agent/cli/jobs/job_causes.hpp"

#include "agent/cli/text/text.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/saturating.hpp"
#include "engine/views/words.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::cli {

Result<schema::JsonValue> fetch_causes(ApiClient& api, const schema::JsonValue& job) {
    return api.get("/v1/view/job", {{"id", text(job, "ID")}, {"namespace", text(job, "Namespace")}})
        .map([](const Reply& reply) { return at(reply.json, "Causes"); });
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
