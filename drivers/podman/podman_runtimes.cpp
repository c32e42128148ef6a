#include "drivers/podman/podman_runtimes.hpp"

#include <algorithm>

namespace drover::drivers {

PodmanRuntimes::PodmanRuntimes(std::vector<PluginOptions> engines) {
    for (PluginOptions& options : engines) {
        std::string name = options.containers.runtime_name;
        const auto place = name == default_podman_runtime ? runtimes_.begin() : runtimes_.end();
        runtimes_.emplace(place, std::move(name), std::make_unique<Podman>(std::move(options)));
    }
}

Result<Podman*> PodmanRuntimes::named(const std::string& name) const {
    if (name.empty() || name == default_podman_runtime) return runtimes_.front().second.get();
    std::string known;
    for (const auto& [own, engine] : runtimes_) {
        if (own == name) return engine.get();
        known += (known.empty() ? "" : ", ") + own;
    }
    return fail(Errc::invalid_argument, "this node's plugin \"podman\" has no socket \"" + name +
                                            "\"; its sockets are: " + known);
}

Result<Podman*> PodmanRuntimes::runtime_of(const TaskSpec& spec) const {
    return named(ConfigReader{"", spec.config}.text("socket").value_or(""));
}

Result<Podman*> PodmanRuntimes::runtime_of(const TaskHandle& handle) const {
    return named(ContainerDriver::runtime_name_of(handle));
}

Result<StartedTask> PodmanRuntimes::start(const TaskSpec& spec, ExitCallback on_exit) {
    return runtime_of(spec).and_then([&](Podman* one) { return one->start(spec, on_exit); });
}

Result<std::optional<StartedTask>> PodmanRuntimes::attach(const TaskSpec& spec,
                                                          ExitCallback on_exit) {
    return runtime_of(spec).and_then([&](Podman* one) { return one->attach(spec, on_exit); });
}

Result<Recovered> PodmanRuntimes::recover(const TaskHandle& handle, ExitCallback on_exit) {
    return runtime_of(handle).and_then([&](Podman* one) { return one->recover(handle, on_exit); });
}

Result<void> PodmanRuntimes::stop(const TaskHandle& handle, const std::string& signal,
                                  Duration kill_timeout) {
    return runtime_of(handle).and_then(
        [&](Podman* one) { return one->stop(handle, signal, kill_timeout); });
}

Result<void> PodmanRuntimes::signal(const TaskHandle& handle, const std::string& name) {
    return runtime_of(handle).and_then([&](Podman* one) { return one->signal(handle, name); });
}

Result<void> PodmanRuntimes::destroy(const TaskHandle& handle) {
    return runtime_of(handle).and_then([&](Podman* one) { return one->destroy(handle); });
}

Result<TaskStatus> PodmanRuntimes::inspect(const TaskHandle& handle) {
    return runtime_of(handle).and_then([&](Podman* one) { return one->inspect(handle); });
}

Result<std::unique_ptr<ExecSession>> PodmanRuntimes::exec(const TaskHandle& handle,
                                                          const ExecCommand& command,
                                                          ExecReceiver receiver) {
    const auto engine = runtime_of(handle);
    if (!engine) return tl::unexpected{engine.error()};
    return (*engine)->exec(handle, command, std::move(receiver));
}

Result<void> PodmanRuntimes::validate(const TaskSpec& spec) const {
    return runtime_of(spec).and_then([&](Podman* one) { return one->validate(spec); });
}

DriverFingerprint PodmanRuntimes::fingerprint() {
    if (runtimes_.size() == 1) return runtimes_.front().second->fingerprint();
    const std::string prefix = "driver.podman";
    DriverFingerprint all;
    for (const auto& [name, engine] : runtimes_) {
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

void PodmanRuntimes::serve_node(const std::string& id) {
    for (const auto& [name, engine] : runtimes_) engine->serve_node(id);
}

DriverCapabilities PodmanRuntimes::capabilities() const {
    return runtimes_.front().second->capabilities();
}

}  // namespace drover::drivers
