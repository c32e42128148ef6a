#include "engine/client/node/plugin_supervisor.hpp"

#include "engine/base/quoted.hpp"
#include "engine/client/instants.hpp"
#include "engine/client/post.hpp"

namespace drover::client {
namespace {

constexpr Duration plugin_check_interval = std::chrono::seconds{5};
constexpr Duration plugin_restart_first = std::chrono::milliseconds{100};
constexpr Duration plugin_restart_max = std::chrono::seconds{30};
constexpr Duration plugin_stable_after = std::chrono::minutes{1};
constexpr std::uint32_t plugin_checks_missed_max = 3;

}  // namespace

void PluginSupervisor::on(const PluginObserved& observed, Turn& turn) {
    using State = PluginObserved::State;
    Plugin& plugin = plugins_[observed.name];
    // A lost connection only brings the next check forward, because it may be that of an earlier
    // process.
    if (observed.state == State::disconnected) {
        if (!plugin.is_busy && !plugin.must_restart) plugin.next_at = turn.now;
        return;
    }
    plugin.is_busy = false;
    plugin.missed_checks = observed.state == State::unresponsive ? plugin.missed_checks + 1 : 0;
    plugin.must_restart =
        observed.state == State::ended || plugin.missed_checks >= plugin_checks_missed_max;
    if (!plugin.must_restart) {
        if (observed.state == State::healthy &&
            turn.now >= after(plugin.restarted_at, plugin_stable_after))
            plugin.restarts = 0;
        plugin.next_at = after(turn.now, plugin_check_interval);
        return;
    }
    turn.report(Severity::warning, "plugin " + drover::quoted(observed.name) +
                                       " will be started again: " + observed.reason);
    plugin.restarted_at = after(turn.now, retry_delay(plugin_restart_first, plugin_restart_max,
                                                      ++plugin.restarts, turn.prng));
    plugin.next_at = plugin.restarted_at;
}

void PluginSupervisor::advance(Turn& turn) {
    for (auto& [name, plugin] : plugins_) {
        if (!plugin.next_at || turn.now < *plugin.next_at) continue;
        plugin.next_at.reset();
        plugin.is_busy = true;
        turn.ask(SupervisePlugin{name, plugin.must_restart});
    }
}

std::optional<Instant> PluginSupervisor::deadline() const {
    std::optional<Instant> next;
    for (const auto& [name, plugin] : plugins_) next = earlier(next, plugin.next_at);
    return next;
}

}  // namespace drover::client
