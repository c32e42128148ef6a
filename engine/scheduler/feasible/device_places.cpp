#include "engine/scheduler/feasible/device_places.hpp"

#include <charconv>
#include <optional>
#include <string_view>

#include "engine/base/strings.hpp"
#include "engine/schema/node.pb.h"

namespace drover::scheduler {
namespace {

constexpr std::string_view before = "unique.numa.node";
constexpr std::string_view after = ".devices";

std::optional<std::uint32_t> memory_node_in(std::string_view key) {
    if (!key.starts_with(before) || !key.ends_with(after)) return std::nullopt;
    key.remove_prefix(before.size());
    std::uint32_t number = 0;
    const auto [end, error] = std::from_chars(key.data(), key.data() + key.size(), number);
    const std::string_view rest{end, static_cast<std::size_t>(key.data() + key.size() - end)};
    return error == std::errc{} && rest == after ? std::optional{number} : std::nullopt;
}

// The kernel writes "0000:3b:00.0", others "00000000:3B:00.0" or "3b:00.0": domain 0 is as long as
// each likes.
std::string plain_address(std::string_view text) {
    text = trimmed(text);
    const bool has_domain = text.find(':') != text.rfind(':');
    while (has_domain && text.starts_with('0')) text.remove_prefix(1);
    std::string address = has_domain || text.empty() ? "" : ":";
    address += text;
    for (char& letter : address) {
        if (letter >= 'A' && letter <= 'F') letter = static_cast<char>(letter - 'A' + 'a');
    }
    return address;
}

}  // namespace

std::map<DeviceInstance, std::uint32_t> device_places(const schema::Node& node) {
    std::map<std::string, std::uint32_t> by_address;
    for (const auto& pair : node.attributes()) {
        const auto number = memory_node_in(pair.key());
        if (!number) continue;
        for (const auto address : split(pair.value(), ',')) {
            by_address[plain_address(address)] = *number;
        }
    }
    by_address.erase("");  // of a device that tells none
    std::map<DeviceInstance, std::uint32_t> places;
    for (const auto& devices : node.node_resources().devices()) {
        for (const auto& one : devices.instances()) {
            const auto found = by_address.find(plain_address(one.locality().pci_bus_id()));
            if (found != by_address.end()) {
                places.insert_or_assign({group_name(devices), one.id()}, found->second);
            }
        }
    }
    return places;
}

}  // namespace drover::scheduler
