// Runs the fingerprints that depend on other processes: drivers query container runtimes or run
// programs, and each CNI plugin is run for its version. All probes run concurrently, while the
// agent continues to start.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "agent/client/network/available.hpp"
#include "drivers/registry.hpp"
#include "io/runtime/background.hpp"

namespace drover::agent {

class ParallelProbes {
public:
    // The slow probes run programs, which takes longer than the whole rest of the agent's startup.
    enum class Which : std::uint8_t { all, quick, slow };

    // `drivers` must outlive this object.
    ParallelProbes(const std::string& plugin_path, const drivers::DriverRegistry& drivers,
                   Which which);

    // drivers() and plugins() block until their probes finish, and each may be called once. A
    // driver that was not probed is reported as undetected; is_left_out() recognizes that case.
    [[nodiscard]] std::map<std::string, drivers::DriverFingerprint> drivers();
    [[nodiscard]] std::map<std::string, std::string> plugins();  // node attributes
    // Returns the plugins that did not answer in time. Call this after plugins(), which logs them.
    [[nodiscard]] const std::set<std::string>& unanswered_plugins() const { return unanswered_; }

    [[nodiscard]] static bool is_left_out(const std::string& health_description);

private:
    std::map<std::string, io::BackgroundCall<drivers::DriverFingerprint>> drivers_;
    std::map<std::string, drivers::DriverFingerprint> found_;
    std::optional<io::BackgroundCall<network::PluginVersions>> plugins_;
    std::set<std::string> unanswered_;
};

}  // namespace drover::agent
