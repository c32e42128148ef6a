#include "engine/scheduler/feasible/ports.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "engine/base/numbers.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/network.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/wire/wire_fields.hpp"

namespace drover::scheduler {
namespace {

constexpr std::int32_t port_max = 65536;
constexpr std::int32_t dynamic_default_min = 20000;
constexpr std::int32_t dynamic_default_max = 32000;
constexpr int draws_max = 20;

std::optional<std::int32_t> to_port(std::string_view text) {
    const std::int32_t port = parse_number<std::int32_t>(trimmed(text)).value_or(-1);
    return port >= 0 && port < port_max ? std::optional{port} : std::nullopt;
}

bool is_default(const std::string& host_network) {
    return host_network.empty() || host_network == "default";
}

schema::PortMapping mapping(const std::string& label, std::int32_t value, std::int32_t to,
                            const std::string& ip, bool shared) {
    schema::PortMapping port;
    port.set_label(label);
    port.set_value(value);
    port.set_to(to == -1 ? value : to);
    port.set_host_ip(ip);
    port.set_ignore_collision(shared);
    return port;
}

bool is_same_family(const std::string& one, const std::string& other) {
    return (one.find(':') == one.npos) == (other.find(':') == other.npos);
}

}  // namespace

std::vector<std::int32_t> parse_port_list(std::string_view list) {
    std::vector<std::pair<std::int32_t, std::int32_t>> ranges;
    for (const auto part : split(list, ',')) {
        const auto dash = part.find('-');
        const auto first = to_port(part.substr(0, dash));
        const auto last = dash == part.npos ? first : to_port(part.substr(dash + 1));
        if (first && last) ranges.emplace_back(*first, *last);
    }
    // Each port is visited once, however many of the ranges overlap.
    std::ranges::sort(ranges);
    std::vector<std::int32_t> ports;
    for (const auto& [first, last] : ranges) {
        const std::int32_t from = ports.empty() ? first : std::max(first, ports.back() + 1);
        for (std::int32_t port = from; port <= last; ++port) ports.push_back(port);
    }
    return ports;
}

bool holds_ports(const schema::AllocatedResources& resources) {
    return !resources.shared().ports().empty() || !resources.shared().networks().empty() ||
           std::any_of(resources.tasks().begin(), resources.tasks().end(),
                       [](const auto& task) { return !task.networks().empty(); });
}

NodePorts::NodePorts(const schema::Node& node) {
    const auto& resources = node.node_resources();
    for (const auto& network : resources.node_networks()) {
        for (const auto& address : network.addresses()) {
            addresses_.push_back({address.address(), address.alias()});
        }
    }
    if (addresses_.empty()) {
        for (const auto& network : resources.networks()) {
            if (!network.ip().empty()) addresses_.push_back({network.ip(), "default"});
        }
    }
    // A node that reports no network still has one host, and ports on it cannot be shared.
    if (addresses_.empty()) addresses_.push_back({"", "default"});

    for (const auto& address : addresses_) {
        reserve(address.ip, node.reserved_resources().networks().reserved_host_ports());
    }
    for (const auto& network : resources.node_networks()) {
        for (const auto& address : network.addresses()) {
            reserve(address.address(), address.reserved_ports());
        }
    }
    const auto or_default = [](std::int32_t value, std::int32_t otherwise) {
        return value > 0 && value < port_max ? value : otherwise;
    };
    dynamic_min_ = or_default(resources.min_dynamic_port(), dynamic_default_min);
    dynamic_max_ = or_default(resources.max_dynamic_port(), dynamic_default_max);
}

const std::string& NodePorts::default_ip() const {
    for (const auto& address : addresses_) {
        if (is_default(address.alias)) return address.ip;
    }
    return addresses_.front().ip;
}

void NodePorts::reserve(const std::string& ip, std::string_view list) {
    if (list.empty()) return;
    for (const std::int32_t port : parse_port_list(list)) taken_[ip].insert({port, {1, 1}});
}

bool NodePorts::is_free(const std::string& ip, std::int32_t port) const {
    const auto of_ip = taken_.find(ip);
    return of_ip == taken_.end() || !of_ip->second.contains(port);
}

// Most tasks listen on all addresses, so a port on one address is taken on the others of its host
// network. Only a named network with several addresses of one family has the port once on each.
bool NodePorts::can_offer(const Address& address, std::int32_t port) const {
    const auto blocks = [&](const Address& other) {
        if (other.alias != address.alias || is_free(other.ip, port)) return false;
        if (!is_default(address.alias) && is_same_family(address.ip, other.ip)) return false;
        return !belongs_elsewhere(other);
    };
    return is_free(address.ip, port) && std::ranges::none_of(addresses_, blocks);
}

// An address may be in several host networks. Its ports count for those that prefer it.
bool NodePorts::belongs_elsewhere(const Address& address) const {
    const auto prefers_it = [&](const Address& member) {
        return addresses_of(member.alias).front()->ip == address.ip;
    };
    return !prefers_it(address) && std::ranges::any_of(addresses_, prefers_it);
}

template <class Visit>
void NodePorts::each_port(const schema::AllocatedResources& resources, Visit visit) const {
    for (const auto& port : resources.shared().ports()) {
        visit(port.host_ip(), port.value(), port.ignore_collision());
    }
    const auto visit_network = [&](const schema::NetworkResource& network) {
        const std::string& ip = network.ip().empty() ? default_ip() : network.ip();
        for (const auto& port : network.reserved_ports()) {
            visit(ip, port.value(), port.ignore_collision());
        }
        for (const auto& port : network.dynamic_ports()) visit(ip, port.value(), false);
    };
    // The group's networks repeat the shared ports; only allocations of old lack the latter.
    if (resources.shared().ports().empty()) {
        for (const auto& network : resources.shared().networks()) visit_network(network);
    }
    for (const auto& task : resources.tasks()) {
        for (const auto& network : task.networks()) visit_network(network);
    }
}

bool NodePorts::add(const HeldPort& port) {
    if (port.value <= 0) return true;
    auto of_ip = taken_.find(port.ip);
    if (of_ip == taken_.end()) of_ip = taken_.emplace(port.ip, Taken{}).first;
    Holders& holders = of_ip->second[port.value];
    ++holders.all;
    if (port.is_shared || ++holders.exclusive == 1) return true;
    ++collisions_;
    return false;
}

bool NodePorts::add(const schema::AllocatedResources& resources) {
    bool free = true;
    each_port(resources, [&](const std::string& ip, std::int32_t port, bool shared) {
        free = add(HeldPort{ip, port, shared}) && free;
    });
    return free;
}

// A plan reads the ports of all allocations on each of its nodes, so it parses only the rare ones
// whose ports are not all among the group's mappings.
bool NodePorts::add(const state::PackedAllocation& allocation) {
    using Shared = schema::AllocatedSharedResources;
    using Mapping = schema::PortMapping;
    std::string_view shared;
    for (schema::WireFields fields{allocation.encoded_resources()};
         const auto one = fields.next();) {
        if (one->number == schema::AllocatedResources::kSharedFieldNumber) shared = one->bytes;
        if (one->number == schema::AllocatedResources::kTasksFieldNumber &&
            schema::find_field(one->bytes, schema::AllocatedTaskResources::kNetworksFieldNumber))
            return add(allocation.allocated_resources());
    }
    if (!schema::find_field(shared, Shared::kPortsFieldNumber))
        return !schema::find_field(shared, Shared::kNetworksFieldNumber) ||
               add(allocation.allocated_resources());
    bool free = true;
    for (schema::WireFields fields{shared}; const auto mapping = fields.next();) {
        if (mapping->number != Shared::kPortsFieldNumber) continue;
        HeldPort port;
        for (schema::WireFields parts{mapping->bytes}; const auto part = parts.next();) {
            if (part->number == Mapping::kHostIpFieldNumber) port.ip = part->bytes;
            if (part->number == Mapping::kValueFieldNumber)
                port.value = static_cast<std::int32_t>(part->value);
            if (part->number == Mapping::kIgnoreCollisionFieldNumber)
                port.is_shared = part->value != 0;
        }
        free = add(port) && free;
    }
    return free;
}

void NodePorts::remove(const schema::AllocatedResources& resources) {
    each_port(resources, [&](const std::string& ip, std::int32_t port, bool shared) {
        const auto of_ip = taken_.find(ip);
        if (of_ip == taken_.end()) return;
        const auto held = of_ip->second.find(port);
        if (held == of_ip->second.end()) return;
        Holders& holders = held->second;
        if (!shared && --holders.exclusive > 0) --collisions_;
        if (--holders.all == 0) of_ip->second.erase(held);
    });
}

std::vector<const NodePorts::Address*> NodePorts::addresses_of(
    const std::string& host_network) const {
    std::vector<const Address*> found;
    for (const auto& address : addresses_) {
        const bool same =
            is_default(host_network) ? is_default(address.alias) : address.alias == host_network;
        if (same) found.push_back(&address);
    }
    // Nodes that name none of their networks offer all of them as the default one.
    if (found.empty() && is_default(host_network)) found.push_back(&addresses_.front());
    return found;
}

// Each on the first address of its network where it is free; one offer gives no port twice either.
Result<NodePorts::Offer> NodePorts::offer_static(const schema::NetworkResource& ask) const {
    Offer offer;
    for (const auto& port : ask.reserved_ports()) {
        const bool shared = port.ignore_collision();
        const auto usable = [&](const Address* address) {
            return shared ||
                   (can_offer(*address, port.value()) &&
                    std::none_of(offer.begin(), offer.end(), [&](const auto& given) {
                        return given.value() == port.value() && given.host_ip() == address->ip;
                    }));
        };
        const auto addresses = addresses_of(port.host_network());
        const auto address = std::find_if(addresses.begin(), addresses.end(), usable);
        if (address == addresses.end()) {
            return fail(Errc::conflict, "network: reserved port collision " + port.label() + "=" +
                                            std::to_string(port.value()));
        }
        offer.push_back(mapping(port.label(), port.value(), port.to(), (*address)->ip, shared));
    }
    return offer;
}

Result<void> NodePorts::offers_static(const schema::NetworkResource& ask) const {
    if (collides()) return fail(Errc::conflict, "network: port collision");
    auto offered = offer_static(ask);
    if (!offered) return tl::unexpected<Error>{std::move(offered.error())};
    return {};
}

std::int32_t NodePorts::pick_dynamic(const Address& address, Prng& prng,
                                     const std::vector<std::int32_t>& offered) const {
    if (dynamic_max_ <= dynamic_min_) return 0;
    const auto width = static_cast<std::uint64_t>(dynamic_max_ - dynamic_min_);
    const auto usable = [&](std::int32_t port) {
        return can_offer(address, port) && std::ranges::count(offered, port) == 0;
    };
    for (int draw = 0; draw < draws_max; ++draw) {
        const auto port = dynamic_min_ + static_cast<std::int32_t>(prng.below(width));
        if (usable(port)) return port;
    }
    std::vector<std::int32_t> free;
    for (std::int32_t port = dynamic_min_; port < dynamic_max_; ++port) {
        if (usable(port)) free.push_back(port);
    }
    return free.empty() ? 0 : free[prng.below(free.size())];
}

Result<std::vector<schema::PortMapping>> NodePorts::offer(const schema::NetworkResource& ask,
                                                          Prng& prng) const {
    if (collides()) return fail(Errc::conflict, "network: port collision");
    auto fixed = offer_static(ask);
    if (!fixed) return tl::unexpected<Error>{std::move(fixed.error())};
    std::vector<schema::PortMapping> offer = std::move(*fixed);
    std::vector<std::int32_t> offered;
    offer.reserve(offer.size() + static_cast<std::size_t>(ask.dynamic_ports_size()));
    offered.reserve(offer.capacity());
    for (const auto& port : offer) offered.push_back(port.value());
    for (const auto& port : ask.dynamic_ports()) {
        std::int32_t value = 0;
        for (const Address* address : addresses_of(port.host_network())) {
            value = pick_dynamic(*address, prng, offered);
            if (value == 0) continue;
            offer.push_back(mapping(port.label(), value, port.to(), address->ip, false));
            break;
        }
        if (value == 0) return fail(Errc::conflict, "network: dynamic port selection failed");
        offered.push_back(value);
    }
    return offer;
}

}  // namespace drover::scheduler
