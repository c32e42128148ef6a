// Outside Linux, a node offers only the host's network.
#include "agent/client/network/networks.hpp"

#include "agent/client/network/available.hpp"

namespace drover::network {

AvailableNetworks find_available_networks(const NetworkOptions& /*options*/) { return {}; }

PluginVersions ask_plugins(const std::string& /*plugin_path*/,
                           const std::set<std::string>& /*only*/, Duration /*timeout*/) {
    return {};
}

Networks::Networks(NetworkOptions /*options*/, std::string /*folder*/, std::string /*spaces*/) {}

Result<NetworkStatus> Networks::make(const NetworkSpec& spec) const {
    if (spec.mode.empty() || spec.mode == "host") return NetworkStatus{};
    return fail(Errc::unsupported, "network mode \"" + spec.mode +
                                       "\" needs Linux; with mode \"host\" the tasks use the "
                                       "host's network");
}

Result<void> Networks::end(const std::string& /*allocation*/) const { return {}; }

Result<std::size_t> Networks::restore_firewall() const { return 0; }

std::vector<std::string> Networks::left_behind(const std::set<std::string>& /*known*/) const {
    return {};
}

TaskContext Networks::task_context(const std::string& /*allocation*/,
                                   const std::string& /*mode*/) const {
    return {};
}

}  // namespace drover::network
