#include "drivers/registry.hpp"

#include <algorithm>

#include "drivers/shared/plugin/driver_kind.hpp"

namespace drover::drivers {

const DriverKind* find_driver_kind(std::string_view name) {
    const auto found = std::ranges::find(driver_kinds(), name, &DriverKind::name);
    return found == driver_kinds().end() ? nullptr : &*found;
}

DriverRegistry DriverRegistry::with_builtin(const std::map<std::string, Config>& options) {
    DriverRegistry registry;
    for (const DriverKind& kind : driver_kinds()) {
        const std::string name{kind.name};
        const auto told = options.find(name);
        registry.add(name, kind.make(told == options.end() ? Config{} : told->second));
        for (const auto alias : kind.aliases) registry.add_alias(std::string{alias}, name);
    }
    return registry;
}

void DriverRegistry::add(std::string name, std::unique_ptr<Driver> driver) {
    drivers_[std::move(name)] = std::move(driver);
}

void DriverRegistry::add_plugin(const std::string& name, std::unique_ptr<Driver> driver) {
    aliases_.erase(name);
    replaced_[name] = std::exchange(drivers_[name], std::move(driver));
}

Driver* DriverRegistry::owner_of(const TaskHandle& handle) const {
    if (handle.opaque.starts_with(adopted_handle_prefix)) return adopted_.get();
    const auto replaced = replaced_.find(handle.driver);
    const bool has_plugin = replaced != replaced_.end();
    if (has_plugin == handle.opaque.starts_with(plugin_handle_prefix)) return find(handle.driver);
    return has_plugin ? replaced->second.get() : nullptr;
}

void DriverRegistry::add_alias(std::string alias, std::string name) {
    aliases_[std::move(alias)] = std::move(name);
}

Driver* DriverRegistry::find(std::string_view name) const {
    if (const auto alias = aliases_.find(name); alias != aliases_.end()) name = alias->second;
    const auto found = drivers_.find(name);
    return found == drivers_.end() ? nullptr : found->second.get();
}

std::vector<std::string> DriverRegistry::names() const {
    std::vector<std::string> names;
    for (const auto& [name, driver] : drivers_) names.push_back(name);
    return names;
}

}  // namespace drover::drivers
