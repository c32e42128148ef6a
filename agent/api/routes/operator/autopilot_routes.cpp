// /v1/operator/autopilot: the autopilot configuration and the health of the servers.
#include <utility>

#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/config/release.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/numbers.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

bool is_named(std::string_view key, std::string_view name) {
    const auto lower = [](unsigned char letter) { return std::tolower(letter); };
    return std::ranges::equal(key, name, {}, lower, lower);
}

// Parses a string such as "200ms", or a number of nanoseconds.
std::optional<std::int64_t> nanoseconds_in(const JsonValue& value) {
    if (value.integer() != nullptr) return *value.integer();
    if (value.text() == nullptr) return std::nullopt;
    const auto duration = parse_duration(*value.text());
    return duration ? std::optional{duration->count()} : std::nullopt;
}

Result<void> read_setting(const std::string& key, const JsonValue& value,
                          schema::AutopilotConfiguration& into) {
    const auto wrong = [&](const char* expected) {
        return fail(Errc::invalid_argument,
                    key + " is " + schema::print_json(value) + "; write " + expected);
    };
    const bool is_threshold = is_named(key, "LastContactThreshold");
    const bool is_quorum = is_named(key, "MinQuorum");
    if (is_named(key, "CleanupDeadServers")) {
        if (value.boolean() == nullptr) return wrong("true or false");
        into.set_cleanup_dead_servers(*value.boolean());
    } else if (is_threshold || is_named(key, "ServerStabilizationTime")) {
        const auto time = nanoseconds_in(value);
        if (!time) return wrong("a duration such as \"10s\"");
        if (is_threshold) into.set_last_contact_threshold_ns(*time);
        if (!is_threshold) into.set_server_stabilization_time_ns(*time);
    } else if (is_quorum || is_named(key, "MaxTrailingLogs")) {
        const std::int64_t* const count = value.integer();
        if (count == nullptr || !std::in_range<std::uint32_t>(*count)) return wrong("a count");
        if (is_quorum) into.set_min_quorum(static_cast<std::uint32_t>(*count));
        if (!is_quorum) into.set_max_trailing_logs(static_cast<std::uint64_t>(*count));
    } else if (is_named(key, "EnableRedundancyZones") || is_named(key, "EnableCustomUpgrades") ||
               is_named(key, "DisableUpgradeMigration")) {
        if (value == JsonValue{true}) return wrong("false: only Nomad Enterprise has it");
    } else if (!is_named(key, "CreateIndex") && !is_named(key, "ModifyIndex")) {
        return fail(Errc::invalid_argument,
                    key + " is not an autopilot setting; a GET of this path shows them all");
    }
    return {};
}

void answer_autopilot(Exchange& one, const schema::Response& response) {
    const schema::AutopilotConfiguration& settings = response.autopilot_configuration();
    one.answer(JsonValue::Object{{"CleanupDeadServers", settings.cleanup_dead_servers()},
                                 {"LastContactThreshold",
                                  duration_text(Duration{settings.last_contact_threshold_ns()})},
                                 {"MaxTrailingLogs", settings.max_trailing_logs()},
                                 {"MinQuorum", std::uint64_t{settings.min_quorum()}},
                                 {"ServerStabilizationTime",
                                  duration_text(Duration{settings.server_stabilization_time_ns()})},
                                 {"EnableRedundancyZones", false},
                                 {"DisableUpgradeMigration", false},
                                 {"EnableCustomUpgrades", false},
                                 {"CreateIndex", settings.create_index()},
                                 {"ModifyIndex", settings.modify_index()}},
               &response);
}

void write_autopilot(const ExchangePtr& exchange) {
    const auto body = exchange->body();
    if (!body) return;
    const std::string error_prefix = "Error parsing autopilot config: ";
    if (body->object() == nullptr)
        return exchange->fail(400, error_prefix + "it is not a JSON object");
    auto request = exchange->envelope();
    schema::AutopilotChange& change = *request->mutable_change_autopilot();
    for (const auto& [key, value] : *body->object()) {
        const auto read = read_setting(key, value, *change.mutable_configuration());
        if (!read) return exchange->fail(400, error_prefix + read.error().message);
    }
    if (const std::string* const text = exchange->parameter("cas")) {
        const auto index = parse_number<std::uint64_t>(*text);
        if (!index) {
            return exchange->fail(400,
                                  "Error parsing cas value: \"" + *text + "\" is not an index");
        }
        change.set_enforce_index(true);
        change.set_modify_index(*index);
    }
    const bool checks = change.enforce_index();
    exchange->consult(std::move(request),
                      [checks](Exchange& one, const schema::Response& response) {
                          const bool has_lost = has_failed_with(response, Errc::conflict);
                          if (response.has_failure() && !has_lost) return one.fail(response);
                          if (!checks) return one.answer_empty(&response);
                          one.answer(JsonValue{!has_lost}, &response);
                      });
}

// The names are those of /v1/agent/self.
JsonValue settings_json(const schema::ServerSettings& settings) {
    return JsonValue::Object{{"MinHeartbeatTTL", settings.min_heartbeat_ttl()},
                             {"HeartbeatGrace", settings.heartbeat_grace()},
                             {"FailoverHeartbeatTTL", settings.failover_heartbeat_ttl()},
                             {"MaxHeartbeatsPerSecond", settings.max_heartbeats_per_second()},
                             {"JobDefaultPriority", settings.job_default_priority()},
                             {"JobMaxPriority", settings.job_max_priority()},
                             {"JobMaxCount", settings.job_max_count()}};
}

// The status is 429 while any server is unhealthy, so that load balancers can use this route.
void show_autopilot_health(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    request->mutable_autopilot_health();
    (void)exchange->parameter("stale");  // ignored: only the leader has this data
    const auto always_ok = exchange->truth("always_ok");
    if (!always_ok) return;
    exchange->ask(std::move(request),
                  [is_ok = *always_ok](Exchange& one, const schema::Response& response) {
                      const JsonValue json = autopilot_health_json(response.autopilot_health());
                      if (is_ok || response.autopilot_health().healthy())
                          return one.answer(json, &response);
                      one.responder().respond(
                          {429, {{"Content-Type", "application/json"}}, schema::print_json(json)});
                  });
}

}  // namespace

JsonValue autopilot_health_json(const schema::AutopilotHealth& health) {
    JsonValue::Array servers;
    JsonValue::Array voters;
    std::string leader;
    for (const schema::ServerHealth& one : health.servers()) {
        const std::string id = id_text(one.server().id());
        if (one.leader()) leader = id;
        if (one.voter()) voters.emplace_back(id);
        servers.emplace_back(
            JsonValue::Object{{"ID", id},
                              {"Name", one.server().name()},
                              {"Address", one.server().address()},
                              {"SerfStatus", one.alive() ? "alive" : "failed"},
                              {"Version", std::string{claimed_version}},
                              {"Leader", one.leader()},
                              {"LastContact", duration_text(Duration{one.last_contact_ns()})},
                              {"LastTerm", one.last_term()},
                              {"LastIndex", one.last_index()},
                              {"Healthy", one.healthy()},
                              {"Voter", one.voter()},
                              {"StableSince", schema::rfc3339_text(one.stable_since_ns())}});
    }
    return JsonValue::Object{
        {"Healthy", health.healthy()},
        {"FailureTolerance", health.failure_tolerance()},
        {"Leader", leader},
        {"Settings", health.has_settings() ? settings_json(health.settings()) : JsonValue{}},
        {"Voters", std::move(voters)},
        {"Servers", std::move(servers)}};
}

Routes autopilot_routes() {
    return {
        {on_get, "/v1/operator/autopilot/configuration",
         read_all<&schema::Query::mutable_autopilot_configuration, answer_autopilot>,
         "operator:read"},
        {on_write, "/v1/operator/autopilot/configuration", write_autopilot, "operator:write",
         free_form, large_body()},
        {on_get, "/v1/operator/autopilot/health", show_autopilot_health, "operator:read"},
    };
}

}  // namespace drover::agent
