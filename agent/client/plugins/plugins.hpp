// The driver and device plugins of a node. The set is fixed at the agent's start.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "agent/config/config.hpp"
#include "drivers/registry.hpp"
#include "engine/client/boundary.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/schema/node.pb.h"

namespace drover::agent {

class Plugins {
public:
    using OnObserved = std::function<void(client::PluginObserved)>;

    Plugins();
    ~Plugins();
    Plugins(const Plugins&) = delete;
    Plugins& operator=(const Plugins&) = delete;

    // Starts each program in plugin_dir that has a `plugin` block. One that fails is logged and
    // left out. The registry's drivers must be destroyed before this object.
    void load(const Config& config, const schema::Node& node, drivers::DriverRegistry& registry);
    // Reports every plugin. From now until stop(), any thread may call the two functions.
    void start(OnObserved on_observed, std::function<void()> on_fingerprint);
    // With `kills`, the processes end, and with them every call that still waits.
    void stop(bool kills);

    // The rest is thread-safe, and the next two block.
    [[nodiscard]] client::PluginObserved supervise(const client::SupervisePlugin& effect);
    [[nodiscard]] Result<void> reserve_devices(const schema::Allocation& allocation,
                                               bool has_own_root, drivers::TaskSpec& spec) const;
    // Replaces what the node says about the plugins' drivers and devices.
    void describe(schema::Node& node) const;
    [[nodiscard]] schema::JsonValue::Array device_stats() const;

private:
    struct Plugin;
    [[nodiscard]] Result<void> open(Plugin& plugin, const Config& config,
                                    drivers::DriverRegistry& registry) const;
    [[nodiscard]] const Plugin* provider_of(const std::string& vendor, const std::string& type,
                                            const std::string& model) const;

    std::mutex mutex_;  // guards the two functions
    OnObserved on_observed_;
    std::function<void()> on_fingerprint_;
    std::vector<schema::NodeDeviceResource> built_in_devices_;
    std::map<std::string, std::unique_ptr<Plugin>> plugins_;  // by file name
};

}  // namespace drover::agent
