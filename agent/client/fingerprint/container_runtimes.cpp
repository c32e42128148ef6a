#include "agent/client/fingerprint/container_runtimes.hpp"

#include <algorithm>

#include "agent/client/fingerprint/parallel_probes.hpp"
#include "engine/schema/node.pb.h"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

using Health = drivers::DriverFingerprint::Health;

// What the node tells of the driver, replaced by what was found of it now.
void renew_attributes(schema::Node& node, const std::string& driver,
                      const std::map<std::string, std::string>& found) {
    const std::string name = "driver." + driver;
    auto& told = *node.mutable_attributes();
    told.erase(std::remove_if(told.begin(), told.end(),
                              [&](const schema::StringPair& pair) {
                                  return pair.key() == name || pair.key().starts_with(name + ".");
                              }),
               told.end());
    set_attributes(node, found);
}

}  // namespace

void set_attributes(schema::Node& node, const std::map<std::string, std::string>& attributes) {
    std::map<std::string, std::string> all = attributes;
    for (const auto& pair : node.attributes()) all.emplace(pair.key(), pair.value());
    node.clear_attributes();
    for (const auto& [key, value] : all) {
        auto& pair = *node.add_attributes();
        pair.set_key(key);
        pair.set_value(value);
    }
}

EngineFacts look_at_engines(const drivers::DriverRegistry& registry) {
    EngineFacts found;
    for (const auto& name : registry.names()) {
        drivers::Driver& driver = *registry.find(name);
        if (!registry.is_offered(name)) continue;
        if (driver.capabilities().isolation == "image") found[name] = driver.fingerprint();
    }
    return found;
}

bool renew_engines(schema::Node& node, const EngineFacts& engines) {
    bool news = false;
    for (auto& told : *node.mutable_drivers()) {
        const auto engine = engines.find(told.name());
        if (engine == engines.end()) continue;
        const drivers::DriverFingerprint& now = engine->second;
        const bool detected = now.health != Health::undetected;
        const bool healthy = now.health == Health::healthy;
        const bool was_asked = !NodeQuestions::is_left_out(told.health_description());
        if (was_asked && told.detected() == detected && told.healthy() == healthy) continue;
        news = true;
        told.set_detected(detected);
        told.set_healthy(healthy);
        told.set_health_description(now.description);
        told.set_update_time(io::wall_now().value());
        told.clear_attributes();
        for (const auto& [key, value] : now.attributes) {
            auto& pair = *told.add_attributes();
            pair.set_key(key);
            pair.set_value(value);
        }
        renew_attributes(node, told.name(), now.attributes);
    }
    return news;
}

}  // namespace drover::agent
