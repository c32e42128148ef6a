#include "agent/client/fingerprint/container_runtimes.hpp"

#include <algorithm>

#include "agent/client/fingerprint/parallel_probes.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/node_attributes.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

using Health = drivers::DriverFingerprint::Health;

// Replaces the node's attributes for `driver` with those in `found`.
void renew_attributes(schema::Node& node, const std::string& driver,
                      const std::map<std::string, std::string>& found) {
    const std::string name = "driver." + driver;
    auto& reported = *node.mutable_attributes();
    reported.erase(std::remove_if(reported.begin(), reported.end(),
                                  [&](const schema::StringPair& pair) {
                                      return pair.key() == name ||
                                             pair.key().starts_with(name + ".");
                                  }),
                   reported.end());
    schema::set_attributes(node, found);
}

void set_fingerprint(schema::Node& node, schema::DriverInfo& reported,
                     const drivers::DriverFingerprint& now) {
    reported.set_detected(now.health != Health::undetected);
    reported.set_healthy(now.health == Health::healthy);
    reported.set_health_description(now.description);
    reported.set_update_time(io::wall_now().value());
    reported.clear_attributes();
    for (const auto& [key, value] : now.attributes) {
        auto& pair = *reported.add_attributes();
        pair.set_key(key);
        pair.set_value(value);
    }
    renew_attributes(node, reported.name(), now.attributes);
}

}  // namespace

void put_driver(schema::Node& node, const std::string& name,
                const drivers::DriverFingerprint& now) {
    auto& all = *node.mutable_drivers();
    if (std::ranges::count(all, name, &schema::DriverInfo::name) == 0) {
        all.Add()->set_name(name);
        std::sort(all.begin(), all.end(),
                  [](const auto& a, const auto& b) { return a.name() < b.name(); });
    }
    schema::DriverInfo& reported = *std::ranges::find(all, name, &schema::DriverInfo::name);
    const schema::DriverInfo before = reported;
    set_fingerprint(node, reported, now);
    if (before.update_time() != 0 && before.healthy() == reported.healthy())
        reported.set_update_time(before.update_time());
}

RuntimeFingerprints fingerprint_runtimes(const drivers::DriverRegistry& registry) {
    RuntimeFingerprints found;
    for (const auto& name : registry.names()) {
        drivers::Driver& driver = *registry.find(name);
        if (!registry.is_offered(name)) continue;
        if (driver.capabilities().isolation == "image") found[name] = driver.fingerprint();
    }
    return found;
}

bool update_runtimes(schema::Node& node, const RuntimeFingerprints& engines) {
    bool has_changed = false;
    for (auto& reported : *node.mutable_drivers()) {
        const auto engine = engines.find(reported.name());
        if (engine == engines.end()) continue;
        const drivers::DriverFingerprint& now = engine->second;
        const bool detected = now.health != Health::undetected;
        const bool healthy = now.health == Health::healthy;
        const bool was_asked = !ParallelProbes::is_left_out(reported.health_description());
        if (was_asked && reported.detected() == detected && reported.healthy() == healthy) continue;
        has_changed = true;
        set_fingerprint(node, reported, now);
    }
    return has_changed;
}

}  // namespace drover::agent
