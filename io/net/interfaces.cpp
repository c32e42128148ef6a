// Chooses among the interfaces. Each system's read_interfaces.cpp lists them.
#include "io/net/interfaces.hpp"

#include <algorithm>
#include <tuple>

#include "io/os/socket.hpp"

namespace drover::io {

bool has_ipv6() { return os::has_ipv6(); }

std::optional<ChosenAddress> choose_address(const Interfaces& interfaces, Families families) {
    std::vector<InterfaceAddress> fit;
    for (const auto& one : interfaces.addresses) {
        const bool dialable = !one.ip.is_loopback() && !one.ip.is_unspecified() &&
                              !(one.ip.v6 && one.ip.is_link_local());
        const bool is_up = (one.flags & os::interface_up) != 0;
        if (dialable && is_up && !(families == Families::ipv4 && one.ip.v6)) fit.push_back(one);
    }
    const bool v6_first = families == Families::ipv6_first;
    std::stable_sort(fit.begin(), fit.end(), [&](const auto& a, const auto& b) {
        const auto rank = [&](const InterfaceAddress& one) {
            return std::tuple{one.ip.is_link_local(), (one.flags & os::interface_running) == 0,
                              one.ip.v6 != v6_first, one.passing};
        };
        return rank(a) < rank(b);
    });
    if (fit.empty()) return std::nullopt;
    auto routes = interfaces.default_routes;
    if (v6_first) {
        std::stable_partition(routes.begin(), routes.end(),
                              [](const DefaultRoute& route) { return route.v6; });
    }
    for (const auto& route : routes) {
        const auto best = std::find_if(fit.begin(), fit.end(), [&](const InterfaceAddress& one) {
            return one.device == route.device;
        });
        if (best == fit.end()) continue;
        const bool has_source = std::any_of(best, fit.end(), [&](const InterfaceAddress& one) {
            return one.ip == route.source && one.ip.v6 == best->ip.v6;
        });
        return ChosenAddress{has_source ? *route.source : best->ip, best->device, {}};
    }
    ChosenAddress chosen{fit.front().ip, fit.front().device, {}};
    for (std::size_t i = 1; i < fit.size(); ++i) {
        if (!fit[i].ip.is_link_local()) chosen.others.push_back(fit[i].ip);
    }
    return chosen;
}

std::optional<Interfaces> settled(const Interfaces& before, Interfaces now) {
    if (now.default_routes.empty()) now.default_routes = before.default_routes;
    const auto chosen = choose_address(now, Families::both);
    const auto leads = [&](const DefaultRoute& route) { return route.device == chosen->device; };
    if (!chosen) return std::nullopt;
    if (!now.default_routes.empty() && std::ranges::none_of(now.default_routes, leads))
        return std::nullopt;
    return now;
}

}  // namespace drover::io
