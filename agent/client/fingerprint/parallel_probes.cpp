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

drivers::DriverFingerprint not_asked() {
    return {drivers::DriverFingerprint::Health::undetected, left_out, {}};
}

}  // namespace

ParallelProbes::ParallelProbes(const std::string& plugin_path,
                               const drivers::DriverRegistry& drivers, Which which) {
    if (which != Which::quick) {
        plugins_ = std::async(std::launch::async,
                              [plugin_path] { return network::ask_plugins(plugin_path); });
    }
    for (const auto& name : drivers.names()) {
        if (!drivers.is_offered(name) || (which == Which::slow && !is_slow(name))) continue;
        const bool asks = which != Which::quick || !is_slow(name);
        drivers_.emplace(
            name, asks ? std::async(std::launch::async,
                                    [driver = drivers.find(name)] { return driver->fingerprint(); })
                       : std::async(std::launch::deferred, not_asked));
    }
}

std::map<std::string, drivers::DriverFingerprint> ParallelProbes::drivers() {
    std::map<std::string, drivers::DriverFingerprint> found;
    for (auto& [name, answer] : drivers_) found.emplace(name, answer.get());
    return found;
}

std::map<std::string, std::string> ParallelProbes::plugins() {
    if (!plugins_.valid()) return {};
    network::PluginVersions found = plugins_.get();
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
