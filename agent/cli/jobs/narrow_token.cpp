// Implements narrow_token.hpp.
#include "agent/cli/jobs/narrow_token.hpp"

#include <iostream>

#include "agent/cli/allocations/allocation.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent::cli {

using schema::JsonValue;

bool is_refusal(const Error& error) {
    return error.message.starts_with("Unexpected response code: 403 ");
}

JsonValue job_to_act_on(const Invocation& invocation, const std::string& id) {
    auto reply = invocation.api->get(job_path(id));
    if (reply) return std::move(reply->json);
    if (is_refusal(reply.error())) return JsonValue{JsonValue::Object{{"ID", id}}};
    return find_job(invocation, id);
}

JsonValue allocation_to_act_on(const Invocation& invocation, const std::string& command) {
    const std::string& id = invocation.arguments()[0];
    const bool is_whole_id = !invocation.flags.on("job") &&
                             invocation.flags.value("group") == nullptr && Uuid::from_text(id);
    if (is_whole_id) {
        auto reply = invocation.api->get("/v1/allocation/" + id);
        if (reply) return std::move(reply->json);
        if (is_refusal(reply.error())) return JsonValue{JsonValue::Object{{"ID", id}}};
    }
    return meant_allocation(invocation, command);
}

std::string task_to_act_on(const std::string& named, const JsonValue& allocation) {
    if (!named.empty() || allocation.find("JobID") != nullptr) return meant_task(named, allocation);
    throw CommandError{
        "This token may not read the allocation, so its tasks are unknown; use -task"};
}

int monitor_if_allowed(ApiClient& api, const std::string& id, const MonitorOptions& options) {
    const auto reply = api.get("/v1/evaluation/" + id);
    if (reply || !is_refusal(reply.error())) return monitor_evaluation(api, id, options);
    std::cout << "Evaluation ID: " << id << "\n";
    std::cerr << "The change was made. Monitoring its evaluation needs the capability read-job.\n";
    return 0;
}

int follow_evaluation(const Invocation& invocation, const std::string& id) {
    if (id.empty() || invocation.flags.on("detach")) return 0;
    std::cout << "\n";
    return monitor_if_allowed(*invocation.api, id, {invocation.flags.on("verbose"), false});
}

}  // namespace drover::agent::cli
