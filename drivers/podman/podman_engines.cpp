#include "drivers/podman/podman_engines.hpp"

#include <algorithm>

namespace drover::drivers {

PodmanEngines::PodmanEngines(std::vector<PluginOptions> engines) {
    for (PluginOptions& options : engines) {
        std::string name = options.containers.engine_name;
        const auto place = name == default_podman_engine ? engines_.begin() : engines_.end();
        engines_.emplace(place, std::move(name), std::make_unique<Podman>(std::move(options)));
    }
}

Result<Podman*> PodmanEngines::named(const std::string& name) const {
    if (name.empty() || name == default_podman_engine) return engines_.front().second.get();
    std::string known;
    for (const auto& [own, engine] : engines_) {
        if (own == name) return engine.get();
        known += (known.empty() ? "" : ", ") + own;
    }
    return fail(Errc::invalid_argument, "this node's plugin \"podman\" has no socket \"" + name +
                                            "\"; its sockets are: " + known);
}

Result<Podman*> PodmanEngines::engine_of(const TaskSpec& spec) const {
    return named(ConfigReader{"", spec.config}.text("socket").value_or(""));
}

Result<Podman*> PodmanEngines::engine_of(const TaskHandle& handle) const {
    return named(ContainerDriver::engine_name_of(handle));
}

Result<StartedTask> PodmanEngines::start(const TaskSpec& spec, ExitCallback on_exit) {
    return engine_of(spec).and_then([&](Podman* one) { return one->start(spec, on_exit); });
}

Result<std::optional<StartedTask>> PodmanEngines::attach(const TaskSpec& spec,
                                                         ExitCallback on_exit) {
    return engine_of(spec).and_then([&](Podman* one) { return one->attach(spec, on_exit); });
}

Result<Recovered> PodmanEngines::recover(const TaskHandle& handle, ExitCallback on_exit) {
    return engine_of(handle).and_then([&](Podman* one) { return one->recover(handle, on_exit); });
}

Result<void> PodmanEngines::stop(const TaskHandle& handle, const std::string& signal,
                                 Duration kill_timeout) {
    return engine_of(handle).and_then(
        [&](Podman* one) { return one->stop(handle, signal, kill_timeout); });
}

Result<void> PodmanEngines::signal(const TaskHandle& handle, const std::string& name) {
    return engine_of(handle).and_then([&](Podman* one) { return one->signal(handle, name); });
}

Result<void> PodmanEngines::destroy(const TaskHandle& handle) {
    return engine_of(handle).and_then([&](Podman* one) { return one->destroy(handle); });
}

Result<TaskStatus> PodmanEngines::inspect(const TaskHandle& handle) {
    return engine_of(handle).and_then([&](Podman* one) { return one->inspect(handle); });
}

Result<std::unique_ptr<ExecSession>> PodmanEngines::exec(const TaskHandle& handle,
                                                         const ExecCommand& command,
                                                         ExecReceiver receiver) {
    const auto engine = engine_of(handle);
    if (!engine) return tl::unexpected{engine.error()};
    return (*engine)->exec(handle, command, std::move(receiver));
}

Result<void> PodmanEngines::validate(const TaskSpec& spec) const {
    return engine_of(spec).and_then([&](Podman* one) { return one->validate(spec); });
}

DriverFingerprint PodmanEngines::fingerprint() {
    if (engines_.size() == 1) return engines_.front().second->fingerprint();
    const std::string prefix = "driver.podman";
    DriverFingerprint all;
    for (const auto& [name, engine] : engines_) {
        const DriverFingerprint one = engine->fingerprint();
        all.health = std::max(all.health, one.health);
        all.description += (all.description.empty() ? "" : "; ") + name + ": " + one.description;
        for (const auto& [key, value] : one.attributes) {
            all.attributes.emplace(key, value);
            all.attributes.emplace(prefix + "." + name + key.substr(prefix.size()), value);
        }
    }
    return all;
}

void PodmanEngines::serve_node(const std::string& id) {
    for (const auto& [name, engine] : engines_) engine->serve_node(id);
}

DriverCapabilities PodmanEngines::capabilities() const {
    return engines_.front().second->capabilities();
}

}  // namespace drover::drivers
