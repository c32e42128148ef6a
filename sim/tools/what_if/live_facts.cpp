#include "sim/tools/what_if/live_facts.hpp"

#include "engine/consul_vault/json.hpp"
#include "engine/schema/json/json_members.hpp"
#include "engine/schema/server.pb.h"

namespace drover::sim {

void LiveFacts::configure(server::Config& config) const {
    constexpr std::int64_t year_ns = std::int64_t{365} * 24 * 3600 * 1'000'000'000;
    const auto read = [&]<class Value>(const char* key, Value& target, std::int64_t least,
                                       std::int64_t most) {
        if (const auto value = schema::integer_member(settings, key))
            target = static_cast<Value>(std::clamp(*value, least, most));
    };
    read("MinHeartbeatTTL", config.control.heartbeat_ttl_min, 1'000'000, year_ns);
    read("HeartbeatGrace", config.control.heartbeat_grace, 0, year_ns);
    read("FailoverHeartbeatTTL", config.control.heartbeat_failover_ttl, 1'000'000, year_ns);
    read("MaxHeartbeatsPerSecond", config.control.heartbeat_rate_max, 1, INT32_MAX);
    read("JobDefaultPriority", config.job_bounds.default_priority, 1, INT16_MAX);
    read("JobMaxPriority", config.job_bounds.priority_max, 1, INT16_MAX);
    if (schema::integer_member(settings, "JobMaxCount") > 0)
        read("JobMaxCount", config.job_max_count, 1, INT32_MAX);
    config.control.zones = zones;
}

state::ServerPtr LiveFacts::located(const state::ServerPtr& server) const {
    for (const schema::JsonValue& one : consul_vault::items_of(members)) {
        const schema::JsonValue& tags = consul_vault::member(one, "Tags");
        if (!server->datacenter().empty() ||
            text_member(tags, "id") != state::to_uuid(server->id()).text())
            continue;
        auto copy = std::make_shared<schema::ServerInfo>(*server);
        copy->set_name(text_member(one, "Name"));
        copy->set_datacenter(text_member(tags, "dc"));
        return copy;
    }
    return server;
}

Result<LiveFacts> parse_live_facts(std::string_view json) {
    const auto all = schema::parse_json(json);
    if (!all) return tl::unexpected{all.error()};
    LiveFacts facts;
    facts.members = consul_vault::member(*all, "Members");
    if (const auto* const servers = all->find("Servers");
        servers != nullptr && servers->array() != nullptr) {
        facts.leader = schema::text_member(*all, "Leader");
        for (const schema::JsonValue& one : *servers->array()) {
            const auto* const healthy = one.find("Healthy");
            if (healthy == nullptr || schema::print_json(*healthy) != "true")
                facts.dead_servers.insert(schema::text_member(one, "ID"));
        }
    }
    if (const auto* const settings = all->find("Settings")) facts.settings = *settings;
    if (const auto regions = schema::integer_member(*all, "Regions"))
        facts.is_federated = *regions > 1;
    if (const auto time = schema::integer_member(*all, "Time")) facts.time = WallTime{*time};
    return facts;
}

}  // namespace drover::sim
