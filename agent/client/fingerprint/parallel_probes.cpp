#include "agent/client/fingerprint/parallel_probes.hpp"

#include "agent/log/log.hpp"
#include "drivers/shared/plugin/driver_kind.hpp"

namespace drover::agent {
namespace {

constexpr const char* left_out = "it is being looked at";

bool is_slow(const std::string& driver) {
    const drivers::DriverKind* const kind = drivers::find_driver_kind(driver);
    return kind != nullptr && kind->has_slow_fingerprint;
}

}  // namespace

ParallelProbes::ParallelProbes(const std::string& plugin_path,
                               const drivers::DriverRegistry& drivers, Which which) {
    if (which != Which::quick)
        plugins_.emplace([plugin_path] { return network::ask_plugins(plugin_path); });
    for (const auto& name : drivers.names()) {
        if (!drivers.is_offered(name) || (which == Which::slow && !is_slow(name))) continue;
        if (which == Which::quick && is_slow(name)) {
            found_[name] = {drivers::DriverFingerprint::Health::undetected, left_out, {}};
        } else {
            drivers_.try_emplace(name,
                                 [driver = drivers.find(name)] { return driver->fingerprint(); });
        }
    }
}

std::map<std::string, drivers::DriverFingerprint> ParallelProbes::drivers() {
    for (auto& [name, answer] : drivers_) found_.emplace(name, answer.get());
    return std::move(found_);
}

std::map<std::string, std::string> ParallelProbes::plugins() {
    if (!plugins_) return {};
    network::PluginVersions found = plugins_->get();
    for (const auto& [name, error] : found.unanswered) {
        log(LogLevel::warn, "client.network",
            "the version of network plugin \"" + name +
                "\" is unknown, and jobs that need it wait until a retry succeeds: " + error);
        unanswered_.insert(name);
    }
    return std::move(found.attributes);
}

bool ParallelProbes::is_left_out(const std::string& health_description) {
    return health_description == left_out;
}

}  // namespace drover::agent
