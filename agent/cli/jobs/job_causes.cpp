#include "agent/cli/jobs/job_causes.hpp"

#include <algorithm>

#include "agent/cli/jobs/waits.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/saturating.hpp"
#include "engine/base/text.hpp"
#include "engine/views/causes/words.hpp"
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

// The view has only the oldest waits, so that of a cause may be missing from them.
WaitList waits_in(const schema::JsonValue::Array& causes, const schema::JsonValue& view) {
    WaitList waits = list(view, "Waits");
    for (const schema::JsonValue& cause : causes) {
        const schema::JsonValue& own = at(cause, "Wait");
        const auto is_same = [&](const auto& one) { return text(one, "ID") == text(own, "ID"); };
        if (!own.is_null() && std::ranges::none_of(waits, is_same)) waits.push_back(own);
    }
    return waits;
}

bool repeats_cause(const schema::JsonValue& wait, const schema::JsonValue& cause) {
    const schema::JsonValue& own = at(cause, "Wait");
    const std::string reason = text(wait, "Reason"), said = text(cause, "Text");
    const bool is_its_wait =
        text(wait, "ID") == text(own, "ID") ||
        (text(wait, "Kind") == text(own, "Kind") && reason == text(own, "Reason"));
    return is_its_wait && (reason.contains(said) || said.contains(reason));
}

}  // namespace

Result<Reply> fetch_job_view(ApiClient& api, const schema::JsonValue& job) {
    return api.get("/v1/view/job",
                   {{"id", text(job, "ID")}, {"namespace", text(job, "Namespace")}});
}

schema::JsonValue::Array causes_in(ApiClient& api, const schema::JsonValue& view) {
    schema::JsonValue::Array causes = list(view, "Causes");
    for (schema::JsonValue& cause : causes) {
        if (text(cause, "Kind") != "CHECK_FAILED") continue;
        cause.set("Text",
                  text(cause, "Text") + failing_check_text(api, text(cause, "AllocationID")));
    }
    return causes;
}

Result<schema::JsonValue> fetch_causes(ApiClient& api, const schema::JsonValue& job) {
    return fetch_job_view(api, job).map(
        [&](const Reply& view) { return schema::JsonValue{causes_in(api, view.json)}; });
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

std::string causes_and_waits(const schema::JsonValue::Array& causes, const schema::JsonValue& view,
                             const std::string& region) {
    const WaitList all = waits_in(causes, view);
    WaitList waits = screenful_of(all);
    const bool has_more = waits.size() < all.size();
    std::string out = causes.empty() ? "" : "\nCauses\n";
    for (const schema::JsonValue& cause : causes) {
        out += "  * " + on_one_line(cause_line(cause)) + "\n";
        const auto is_repeated = [&](const auto& wait) { return repeats_cause(wait, cause); };
        for (const schema::JsonValue& wait : waits) {
            if (is_repeated(wait)) out += wait_details(wait, region, text(wait, "Subject"));
        }
        std::erase_if(waits, is_repeated);
    }
    if (!waits.empty()) out += "\nWaits\n";
    for (const schema::JsonValue& wait : waits) out += wait_item(wait, region);
    const schema::JsonValue& row = at(view, "Row");
    if (has_more)
        out += more_waits_line({{"namespace", text(row, "Namespace")}, {"job", text(row, "ID")}});
    return out;
}

}  // namespace drover::agent::cli
