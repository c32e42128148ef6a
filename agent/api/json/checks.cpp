// Converts health check results to JSON. See checks.hpp.
#include "agent/api/json/checks.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

// Nomad has no warning status, so a warning is reported as "failure".
const char* check_status_word(client::CheckStatus status) {
    using enum client::CheckStatus;
    if (status == passing) return "success";
    return status == pending || status == unknown ? "pending" : "failure";
}

JsonValue check_json(const client::CheckSummary& check) {
    const client::CheckTarget& target = *check.target;
    const std::string status = check_status_word(check.status);
    const bool waits = status == "pending" && check.latest.output.empty();
    JsonValue json{JsonValue::Object{
        {"Check", target.check.name()},
        {"Group", target.group},
        {"ID", target.id},
        {"Mode", target.check.on_update() == "ignore" ? "readiness" : "healthiness"},
        {"Output", waits ? "nomad: waiting to run" : check.latest.output},
        {"Service", target.service},
        {"Status", status}}};
    if (check.latest.status_code != 0) json.set("StatusCode", check.latest.status_code);
    if (!target.task.empty()) json.set("Task", target.task);
    json.set("Timestamp", std::int64_t{Duration{check.at.value()} / std::chrono::seconds{1}});
    return json;
}

}  // namespace

JsonValue checks_json(const std::vector<client::CheckSummary>& checks) {
    JsonValue::Object all;
    for (const client::CheckSummary& one : checks)
        all.emplace_back(one.target->id, check_json(one));
    return all;
}

}  // namespace drover::agent
