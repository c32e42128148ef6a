#include "engine/schema/objects/batch_resources.hpp"

#include <limits>

#include "engine/schema/canonical.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/wire/wire_fields.hpp"

namespace drover::schema {
namespace {

// A mapping begins with the same bytes as its port.
static_assert(int{Port::kLabelFieldNumber} == PortMapping::kLabelFieldNumber &&
              int{Port::kValueFieldNumber} == PortMapping::kValueFieldNumber &&
              int{Port::kToFieldNumber} == PortMapping::kToFieldNumber);

// Both bounds are exclusive.
std::string fields_between(const google::protobuf::Message& message, int low,
                           int high = std::numeric_limits<int>::max()) {
    const std::string bytes = canonical_bytes(message);
    std::string found;
    for (WireFields fields{bytes}; const auto field = fields.next();) {
        if (low < field->number && field->number < high) found += field->whole;
    }
    return found;
}

void append_int32_field(std::string& to, int number, std::int32_t value) {
    if (value != 0) append_varint_field(to, number, static_cast<std::uint64_t>(value));
}

}  // namespace

BatchResources::BatchResources(const PlacementBatch& batch) {
    if (batch.ports().empty()) return;
    using Shared = AllocatedSharedResources;
    using Network = NetworkResource;
    const auto around = [](const google::protobuf::Message& message, int first, int last) {
        return Frame{fields_between(message, 0, first), fields_between(message, last)};
    };
    const AllocatedResources& common = batch.common().allocated_resources();
    const Network& network = common.shared().networks(0);
    resources_ = around(common, AllocatedResources::kSharedFieldNumber,
                        AllocatedResources::kSharedFieldNumber);
    shared_ = around(common.shared(), Shared::kNetworksFieldNumber, Shared::kPortsFieldNumber);
    after_network_ =
        fields_between(common.shared(), Shared::kNetworksFieldNumber, Shared::kPortsFieldNumber);
    network_ = around(network, Network::kIpFieldNumber, Network::kDynamicPortsFieldNumber);
    after_address_ =
        fields_between(network, Network::kIpFieldNumber, Network::kReservedPortsFieldNumber);
    const auto request = [&](int field, const Port& port, bool is_shared) {
        ports_.push_back({field, port.to(), is_shared,
                          around(port, Port::kValueFieldNumber, Port::kToFieldNumber)});
    };
    for (const Port& port : network.reserved_ports())
        request(Network::kReservedPortsFieldNumber, port, port.ignore_collision());
    for (const Port& port : network.dynamic_ports())
        request(Network::kDynamicPortsFieldNumber, port, false);
}

void BatchResources::add_port(const RequestedPort& port, std::int32_t value,
                              std::string_view address) {
    port_bytes_ = port.frame.head;
    append_int32_field(port_bytes_, Port::kValueFieldNumber, value);
    append_int32_field(port_bytes_, Port::kToFieldNumber, port.to == -1 ? value : port.to);
    begin_bytes_field(network_bytes_, port.field, port_bytes_.size() + port.frame.tail.size());
    network_bytes_.append(port_bytes_).append(port.frame.tail);

    if (!address.empty()) append_bytes_field(port_bytes_, PortMapping::kHostIpFieldNumber, address);
    if (port.is_shared)
        append_varint_field(port_bytes_, PortMapping::kIgnoreCollisionFieldNumber, 1);
    append_bytes_field(mappings_, AllocatedSharedResources::kPortsFieldNumber, port_bytes_);
}

const std::string& BatchResources::of(const BatchedPlacement& placement) {
    if (placement.resources != nullptr) return result_ = canonical_bytes(*placement.resources);
    if (ports_.empty()) return result_;
    mappings_.clear();
    network_bytes_ = network_.head;
    if (!placement.address.empty())
        append_bytes_field(network_bytes_, NetworkResource::kIpFieldNumber, placement.address);
    network_bytes_ += after_address_;
    for (std::size_t i = 0; i < ports_.size(); ++i)
        add_port(ports_[i], placement.ports[i], placement.address);
    network_bytes_ += network_.tail;

    constexpr int networks = AllocatedSharedResources::kNetworksFieldNumber;
    result_ = resources_.head;
    begin_bytes_field(result_, AllocatedResources::kSharedFieldNumber,
                      shared_.head.size() + bytes_field_size(networks, network_bytes_.size()) +
                          after_network_.size() + mappings_.size() + shared_.tail.size());
    append_bytes_field(result_ += shared_.head, networks, network_bytes_);
    return result_.append(after_network_)
        .append(mappings_)
        .append(shared_.tail)
        .append(resources_.tail);
}

}  // namespace drover::schema
