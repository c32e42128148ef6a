// Generates the /etc/hosts and /etc/resolv.conf files for the tasks of an allocation.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace drover::network {

struct Dns {
    std::vector<std::string> servers, searches, options;
    [[nodiscard]] bool empty() const {
        return servers.empty() && searches.empty() && options.empty();
    }
};

// Settings that are empty in `requested` are taken from the host's resolv.conf.
[[nodiscard]] std::string resolv_conf(const Dns& requested, std::string_view of_host);
// Returns the host's resolv.conf. If that lists only loopback resolvers, which are unreachable from
// a network namespace, systemd-resolved's upstream file is preferred.
[[nodiscard]] std::string resolv_conf_of_host();
[[nodiscard]] std::string hosts_file(const std::vector<std::string>& addresses,
                                     const std::string& hostname);

}  // namespace drover::network
