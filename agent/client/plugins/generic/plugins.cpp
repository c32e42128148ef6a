// Outside Linux, a node loads no plugins, and says so.
#include "agent/client/plugins/plugins.hpp"

#include "agent/log/log.hpp"
#include "engine/base/quoted.hpp"

namespace drover::agent {

struct Plugins::Plugin {};

Plugins::Plugins() = default;
Plugins::~Plugins() = default;

void Plugins::load(const Config& config, const schema::Node& /*node*/,
                   drivers::DriverRegistry& registry) {
    for (const auto& [name, block] : config.client.plugins) {
        if (registry.find(name) != nullptr) continue;
        log(LogLevel::warn, "client.plugin",
            "plugin " + drover::quoted(name) + " has no effect: Windows has only raw_exec");
    }
}

void Plugins::start(OnObserved /*on_observed*/, std::function<void()> /*on_fingerprint*/) {}

void Plugins::stop(bool /*kills*/) {}

// The engine supervises only the plugins that start() has reported.
client::PluginObserved Plugins::supervise(const client::SupervisePlugin& /*effect*/) { return {}; }

Result<void> Plugins::reserve_devices(const schema::Allocation& /*allocation*/,
                                      bool /*has_own_root*/, drivers::TaskSpec& /*spec*/) const {
    return {};
}

void Plugins::describe(schema::Node& /*node*/) const {}

schema::JsonValue::Array Plugins::device_stats() const { return {}; }

}  // namespace drover::agent
