#include "agent/client/plugins/plugins.hpp"

#include <algorithm>
#include <sstream>

#include "agent/client/fingerprint/container_runtimes.hpp"
#include "agent/client/plugins/device_stats.hpp"
#include "agent/config/plugin_programs.hpp"
#include "agent/log/log.hpp"
#include "drivers/external/device_plugin.hpp"
#include "drivers/external/plugin_driver.hpp"
#include "drivers/shared/plugin/devices.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/allocation.pb.h"

namespace drover::agent {
namespace {

// A plugin without devices may never send a fingerprint.
constexpr Duration first_devices_timeout = std::chrono::seconds{5};
constexpr std::size_t devices_bytes_max = std::size_t{256} << 10;

// Plugins in Go log one JSON object per line, at every level.
void log_plugin_output(const std::string& name, const std::string& output) {
    std::istringstream lines{output};
    for (std::string line; std::getline(lines, line);) {
        const bool is_problem = line.contains(R"("@level":"error")") ||
                                line.contains(R"("@level":"warn")") || line.starts_with("panic:");
        log(is_problem ? LogLevel::warn : LogLevel::debug, "client.plugin", name + ": " + line);
    }
}

}  // namespace

struct Plugins::Plugin {
    explicit Plugin(drivers::external::PluginOptions options) : process{std::move(options)} {}

    [[nodiscard]] std::vector<schema::NodeDeviceResource> device_groups() const {
        const plugin::Devices found = devices ? devices->devices() : plugin::Devices{};
        std::vector<schema::NodeDeviceResource> groups;
        for (const std::string& bytes : found.groups()) {
            schema::NodeDeviceResource group;
            if (found.ByteSizeLong() > devices_bytes_max || !group.ParseFromString(bytes)) {
                log(LogLevel::warn, "client.plugin",
                    name +
                        ": its devices are left out, because their list is malformed or larger "
                        "than 256 KiB");
                return {};
            }
            group.DiscardUnknownFields();
            std::sort(group.mutable_attributes()->begin(), group.mutable_attributes()->end(),
                      [](const auto& a, const auto& b) { return a.key() < b.key(); });
            groups.push_back(std::move(group));
        }
        return groups;
    }

    drivers::external::PluginProcess process;
    std::string name;                           // as the plugin calls itself
    drivers::external::PluginDriver* driver{};  // the registry owns it
    bool is_offered{};
    std::unique_ptr<drivers::external::DevicePlugin> devices;
};

Plugins::Plugins() = default;
Plugins::~Plugins() = default;

void Plugins::load(const Config& config, const schema::Node& node,
                   drivers::DriverRegistry& registry) {
    const schema::NodeResources& resources = node.node_resources();
    built_in_devices_.assign(resources.devices().begin(), resources.devices().end());
    const PluginPrograms programs = find_plugin_programs(config);
    for (const std::string& warning : programs.warnings)
        log(LogLevel::warn, "client.plugin", warning);
    for (const auto& [file, path] : programs.paths) {
        const PluginBlock& block = config.client.plugins.at(file);
        std::vector<std::string> command = block.args;
        command.insert(command.begin(), path);
        auto plugin = std::make_unique<Plugin>(drivers::external::PluginOptions{
            command, block.config_json, config.client_dir() + "/plugins/" + file,
            resources.cpu().cpu_shares(), std::bind_front(log_plugin_output, file),
            [this, name = file] {
                const std::lock_guard lock{mutex_};
                if (on_observed_) on_observed_({name, client::PluginObserved::State::disconnected});
            },
            [this] {
                const std::lock_guard lock{mutex_};
                if (on_fingerprint_) on_fingerprint_();
            }});
        if (const auto opened = open(*plugin, config, registry)) {
            plugins_[file] = std::move(plugin);
        } else {
            log(LogLevel::error, "client.plugin",
                "plugin " + drover::quoted(file) +
                    " is left out until the agent restarts: " + opened.error().message);
        }
    }
}

Result<void> Plugins::open(Plugin& plugin, const Config& config,
                           drivers::DriverRegistry& registry) const {
    const auto info = plugin.process.start();
    if (!info) return tl::unexpected{info.error()};
    const std::string& name = plugin.name = info->name();
    const std::string title = drover::quoted(name) + " " + info->version();
    if (info->type() == drover::plugin::Info::DEVICE) {
        plugin.devices = std::make_unique<drivers::external::DevicePlugin>(plugin.process);
        plugin.devices->resume();
        (void)plugin.devices->devices(first_devices_timeout);
        log(LogLevel::info, "client.plugin", "loaded the device plugin " + title);
        return {};
    }
    if (info->type() != drover::plugin::Info::DRIVER || name.empty())
        return fail(Errc::unsupported, "it is neither a driver with a name nor a device plugin");
    for (const auto& [file, other] : plugins_) {
        if (other->driver != nullptr && other->name == name)
            return fail(Errc::conflict,
                        file + " already provides the driver " + drover::quoted(name));
    }
    auto driver = std::make_unique<drivers::external::PluginDriver>(plugin.process, name);
    if (auto opened = driver->open(); !opened) return opened;
    log(LogLevel::info, "client.plugin",
        "loaded the driver plugin " + title +
            (registry.find(name) != nullptr ? ", which replaces the built-in driver for new tasks"
                                            : ""));
    for (const std::string& warning : driver->warnings())
        log(LogLevel::warn, "client.plugin", name + ": " + warning);
    plugin.driver = driver.get();
    plugin.is_offered = config.client.offers_driver(name);
    registry.add_plugin(name, std::move(driver));
    if (!plugin.is_offered) registry.withhold(name);
    return {};
}

void Plugins::start(OnObserved on_observed, std::function<void()> on_fingerprint) {
    const std::lock_guard lock{mutex_};
    on_observed_ = std::move(on_observed);
    on_fingerprint_ = std::move(on_fingerprint);
    for (const auto& [file, plugin] : plugins_)
        on_observed_({file, client::PluginObserved::State::healthy});
}

void Plugins::stop(bool kills) {
    const std::lock_guard lock{mutex_};
    on_observed_ = nullptr;
    on_fingerprint_ = nullptr;
    if (!kills) return;
    for (const auto& [file, plugin] : plugins_) plugin->process.interrupt();
}

client::PluginObserved Plugins::supervise(const client::SupervisePlugin& effect) {
    using State = client::PluginObserved::State;
    Plugin& plugin = *plugins_.at(effect.name);
    const Result<void> outcome =
        effect.restarts ? plugin.process.start().map([](const auto&) {}) : plugin.process.check();
    if (outcome) {
        plugin.driver != nullptr ? plugin.driver->resume() : plugin.devices->resume();
        return {effect.name, State::healthy};
    }
    if (effect.restarts && plugin.driver != nullptr)
        plugin.driver->suspend("the plugin cannot be started: " + outcome.error().message);
    return {effect.name,
            effect.restarts || outcome.error().code == Errc::not_found ? State::ended
                                                                       : State::unresponsive,
            outcome.error().message};
}

// An empty model matches any.
const Plugins::Plugin* Plugins::provider_of(const std::string& vendor, const std::string& type,
                                            const std::string& model) const {
    for (const auto& [file, plugin] : plugins_) {
        for (const auto& group : plugin->device_groups()) {
            if (group.vendor() == vendor && group.type() == type &&
                (model.empty() || group.name() == model))
                return plugin.get();
        }
    }
    return nullptr;
}

Result<void> Plugins::reserve_devices(const schema::Allocation& allocation, bool has_own_root,
                                      drivers::TaskSpec& spec) const {
    const auto& tasks = allocation.allocated_resources().tasks();
    const auto task = std::ranges::find(tasks, spec.task, &schema::AllocatedTaskResources::task);
    if (task == tasks.end()) return {};
    std::map<const Plugin*, plugin::Reserve> requests;
    for (const auto& given : task->devices()) {
        const std::string kind = given.vendor() + "/" + given.type();
        if (const Plugin* const provider =
                provider_of(given.vendor(), given.type(), given.name())) {
            requests[provider].mutable_ids()->MergeFrom(given.device_ids());
        } else if (!drivers::device_finders().contains(kind)) {
            return fail(Errc::overloaded,
                        "no plugin of this node reports the device " + kind + "/" + given.name());
        }
    }
    for (const auto& [provider, request] : requests) {
        if (auto reserved = provider->devices->reserve(request, has_own_root, spec); !reserved)
            return fail(reserved.error().code,
                        "device plugin " + provider->name + ": " + reserved.error().message);
    }
    return {};
}

void Plugins::describe(schema::Node& node) const {
    if (plugins_.empty()) return;
    auto& devices = *node.mutable_node_resources()->mutable_devices();
    devices.Clear();
    for (const auto& group : built_in_devices_) {
        if (provider_of(group.vendor(), group.type(), "") == nullptr) *devices.Add() = group;
    }
    for (const auto& [file, plugin] : plugins_) {
        for (const auto& group : plugin->device_groups()) *devices.Add() = group;
        if (plugin->is_offered) put_driver(node, plugin->name, plugin->driver->fingerprint());
    }
}

schema::JsonValue::Array Plugins::device_stats() const {
    schema::JsonValue::Array groups;
    for (const auto& [file, plugin] : plugins_) {
        if (plugin->devices) add_device_stats(plugin->devices->stats(), groups);
    }
    return groups;
}

}  // namespace drover::agent
