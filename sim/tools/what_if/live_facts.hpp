// What a running cluster tells about itself, and a snapshot does not hold.
#pragma once

#include <optional>
#include <set>

#include "engine/base/time_zone.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/server/server.hpp"

namespace drover::sim {

struct LiveFacts {
    std::optional<std::string> leader{};   // its ID; without it, no server's health is known
    std::set<std::string> dead_servers{};  // their IDs
    schema::JsonValue settings{};          // null if they are unknown
    std::optional<bool> is_federated{};
    std::optional<WallTime> time{};
    std::shared_ptr<const TimeZones> zones{};
    schema::JsonValue members{};

    void configure(server::Config& config) const;
    // Adds the name and the datacenter, which a snapshot of Nomad lacks.
    [[nodiscard]] state::ServerPtr located(const state::ServerPtr& server) const;
};

// Reads the response of /v1/operator/autopilot/health, to which `Regions` and `Time` may be added.
[[nodiscard]] Result<LiveFacts> parse_live_facts(std::string_view json);

}  // namespace drover::sim
