#include "drivers/shared/container/container_address.hpp"

#include "drivers/shared/container/runtime/json.hpp"

namespace drover::drivers {

// Other machines cannot reach the runtime's default network, so services on it advertise the
// published host port. A network that the job names is assumed to be reachable, as in Nomad.
TaskAddress address_of_container(const ConfigValue& container, const ContainerSpec& order) {
    TaskAddress found{{}, false, order.inner_ports};
    for (const auto& [name, network] : object_in(container, {"NetworkSettings", "Networks"})) {
        const std::string ipv6 = text_in(network, {"GlobalIPv6Address"});
        const std::string ipv4 = text_in(network, {"IPAddress"});
        const bool takes_ipv6 = !ipv6.empty() && (order.advertises_ipv6 || ipv4.empty());
        found.address = takes_ipv6 ? ipv6 : ipv4;
        if (found.address.empty()) continue;
        found.is_advertised =
            (takes_ipv6 && order.advertises_ipv6) || (name != "bridge" && name != "podman");
        return found;
    }
    found.address = text_in(container, {"NetworkSettings", "IPAddress"});
    return found;
}

}  // namespace drover::drivers
