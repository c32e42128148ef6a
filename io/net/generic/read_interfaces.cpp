// Lists the interfaces from the adapters. An adapter with a gateway has a default route.
#include <algorithm>
#include <tuple>

#include "io/net/interfaces.hpp"
#include "io/os/generic/adapters.hpp"

namespace drover::io {

Result<Interfaces> read_interfaces() {
    const auto adapters = os::list_adapters();
    if (!adapters) return tl::unexpected{adapters.error()};
    Interfaces found;
    for (const os::Adapter& adapter : *adapters) {
        for (const auto& one : adapter.addresses) {
            found.addresses.push_back({adapter.name,
                                       adapter.flags,
                                       {one.v6, one.bytes},
                                       one.prefix_length,
                                       one.is_passing});
        }
        for (const auto& gateway : adapter.gateways)
            found.default_routes.push_back({adapter.name, gateway.v6, gateway.metric, {}});
    }
    std::ranges::stable_sort(found.default_routes, {},
                             [](const DefaultRoute& one) { return std::tie(one.v6, one.metric); });
    return found;
}

}  // namespace drover::io
