// Collects the host's data and redacts secrets in the environment. See host_data.hpp.
#include "agent/debug/host_data.hpp"

#include <cctype>

#include "agent/debug/own_process.hpp"
#include "drivers/shared/fingerprint/usage.hpp"
#include "drivers/shared/os/host_environment.hpp"
#include "io/disk/durable_file.hpp"
#include "io/net/interfaces.hpp"
#include "io/os/path.hpp"
#include "io/os/process.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

std::string system_text() {
    os::SystemNames system = os::system_names();
    system.kernel.front() = static_cast<char>(std::toupper(system.kernel.front()));
    return system.machine + " " + system.host + " " + system.release + " " + system.kernel + " " +
           system.version;
}

JsonValue host_addresses() {
    JsonValue::Array addresses;
    const io::Interfaces interfaces = io::read_interfaces().value_or(io::Interfaces{});
    for (const io::InterfaceAddress& one : interfaces.addresses) {
        const std::string bits = std::to_string(one.prefix_length);
        const io::Ip network = io::IpNetwork{one.ip, one.prefix_length}.first();
        addresses.push_back(JsonValue::Object{{"name", one.device},
                                              {"address", one.ip.text()},
                                              {"host", one.ip.text()},
                                              {"string", one.ip.text() + "/" + bits},
                                              {"mask_bits", bits},
                                              {"network", network.text()},
                                              {"type", one.ip.v6 ? "IPv6" : "IPv4"}});
    }
    return addresses;
}

JsonValue shown_environment() {
    JsonValue::Object variables;
    for (const auto& [name, value] : drivers::host_environment({})) {
        // The URL of a proxy may hold a password.
        const bool has_login = value.find('@', value.find(':')) != std::string::npos;
        variables.emplace_back(name, names_secret(name) || has_login ? redacted_text : value);
    }
    return variables;
}

}  // namespace

// The data appears twice: Nomad's agent returns it at the top level, but Nomad's Go client expects
// it under HostData.
JsonValue host_data(const std::string& agent_id) {
    constexpr std::size_t file_bytes_max = std::size_t{256} << 10;
    JsonValue::Object disks;
    const drivers::HostUse use = drivers::measure_host(Duration{});
    for (const drivers::DiskUse& disk : use.disks) {
        disks.emplace_back(disk.mountpoint, JsonValue::Object{{"DiskMB", disk.size >> 20},
                                                              {"UsedMB", disk.used >> 20}});
    }
    const JsonValue data = JsonValue::Object{
        {"OS", system_text()},
        {"Network", host_addresses()},
        {"ResolvConf",
         io::read_file(os::network_file("resolv.conf"), 0, file_bytes_max).value_or("")},
        {"Hosts", io::read_file(os::network_file("hosts"), 0, file_bytes_max).value_or("")},
        {"Environment", shown_environment()},
        {"Disk", std::move(disks)}};
    JsonValue answer = data;
    answer.set("AgentID", agent_id);
    answer.set("HostData", data);
    return answer;
}

}  // namespace drover::agent
