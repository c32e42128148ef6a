// Keeps the node's driver and device plugins running. The host starts each plugin once and reports
// it. From then on this class checks its health, and restarts it with a backoff when it has ended
// or hangs. A plugin is never given up, because its tasks go on without it.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "engine/client/boundary.hpp"
#include "engine/client/turn.hpp"

namespace drover::client {

class PluginSupervisor {
public:
    void on(const PluginObserved& observed, Turn& turn);
    void advance(Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline() const;

private:
    struct Plugin {
        std::optional<Instant> next_at;  // none while the host works on a SupervisePlugin
        bool must_restart{};
        std::uint32_t missed_checks{};
        std::uint32_t restarts{};  // since it last stayed healthy
        Instant restarted_at{};
        bool is_busy{};
    };

    std::map<std::string, Plugin> plugins_;
};

}  // namespace drover::client
