// The files by which the tasks of an allocation find names: /etc/hosts and /etc/resolv.conf.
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

// What is not given is taken from the host's own file.
[[nodiscard]] std::string resolv_conf(const Dns& wanted, std::string_view of_host);
// The host's, as it holds outside of the host: not one that names a resolver on its loopback.
[[nodiscard]] std::string resolv_conf_of_host();
[[nodiscard]] std::string hosts_file(const std::vector<std::string>& addresses,
                                     const std::string& hostname);

}  // namespace drover::network
