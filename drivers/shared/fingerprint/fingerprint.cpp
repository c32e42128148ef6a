#include "drivers/shared/fingerprint/fingerprint.hpp"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <linux/landlock.h>
#include <net/if.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cerrno>

#include "drivers/shared/fingerprint/fingerprint_cpu.hpp"
#include "drivers/shared/os/kernel_file.hpp"
#include "drivers/shared/os/signals.hpp"

namespace drover::drivers {
namespace {

constexpr std::int64_t bytes_per_mib = 1024 * 1024;
constexpr std::int64_t fallback_speed_mbits = 1000;

void find_kernel(NodeFacts& facts) {
    utsname names{};
    if (::uname(&names) != 0) return;
    facts.attributes["kernel.name"] = "linux";
    facts.attributes["kernel.version"] = names.release;
    facts.attributes["kernel.arch"] = names.machine;
    facts.attributes["arch"] = architecture_name(names.machine);
    facts.attributes["cpu.arch"] = facts.attributes["arch"];
    facts.attributes["unique.hostname"] = names.nodename;
    const long landlock =
        ::syscall(SYS_landlock_create_ruleset, nullptr, 0, LANDLOCK_CREATE_RULESET_VERSION);
    if (landlock > 0) facts.attributes["kernel.landlock"] = "v" + std::to_string(landlock);
}

void find_system(NodeFacts& facts) {
    auto release = read_file("/etc/os-release", 65536);
    if (!release) release = read_file("/usr/lib/os-release", 65536);
    auto values = parse_os_release(release.value_or(std::string{}));
    if (!values["ID"].empty()) facts.attributes["os.name"] = values["ID"];
    std::string version = values["VERSION_ID"];
    // Debian names its point releases only here.
    const std::string debian = line_of("/etc/debian_version");
    if (values["ID"] == "debian" && debian.starts_with(version)) version = debian;
    if (!version.empty()) facts.attributes["os.version"] = version;
    facts.attributes["os.signals"] = signal_list();
    if (::access("/sys/fs/cgroup/cgroup.controllers", F_OK) == 0) {
        facts.attributes["os.cgroups.version"] = "2";
    } else if (::access("/sys/fs/cgroup/memory", F_OK) == 0) {
        facts.attributes["os.cgroups.version"] = "1";
    }
    std::string id = line_of("/etc/machine-id");
    if (id.size() == 32) {
        for (const std::size_t at : {8U, 13U, 18U, 23U}) id.insert(at, "-");
        facts.attributes["unique.host_id"] = id;
    }
}

void find_memory(const FingerprintOptions& options, NodeFacts& facts) {
    std::int64_t bytes = parse_meminfo_total_bytes(read_file("/proc/meminfo", 65536).value_or(""));
    if (options.memory_total_mib > 0) bytes = options.memory_total_mib * bytes_per_mib;
    if (bytes == 0) {
        facts.warnings.push_back("the size of memory is unknown; set client.memory_total_mb");
        return;
    }
    facts.memory_mib = bytes / bytes_per_mib;
    facts.attributes["memory.totalbytes"] = std::to_string(bytes);
}

// The device or remote share that holds a path: the longest mount point above it.
std::string volume_of(const std::string& path) {
    const auto mounts = read_file("/proc/self/mounts", 16U << 20U).value_or("");
    std::string volume;
    std::size_t longest = 0;
    for (std::size_t at = 0; at < mounts.size();) {
        const std::size_t end = std::min(mounts.find('\n', at), mounts.size());
        const std::size_t first = mounts.find(' ', at);
        const std::size_t second = first < end ? mounts.find(' ', first + 1) : std::string::npos;
        if (second < end) {
            const std::string mount = mounts.substr(first + 1, second - first - 1);
            const bool above = mount == "/" || path == mount || path.starts_with(mount + "/");
            if (above && mount.size() >= longest) {
                longest = mount.size();
                volume = mounts.substr(at, first - at);
            }
        }
        at = end + 1;
    }
    return volume;
}

void find_storage(const FingerprintOptions& options, NodeFacts& facts) {
    struct statvfs info {};
    std::int64_t total = 0;
    std::int64_t free = 0;
    if (::statvfs(options.data_dir.c_str(), &info) == 0) {
        total = static_cast<std::int64_t>(info.f_blocks * info.f_frsize);
        free = static_cast<std::int64_t>(info.f_bavail * info.f_frsize);
    } else {
        facts.warnings.push_back("cannot examine the disk of " + options.data_dir + ": " +
                                 errno_text(errno) +
                                 "; set client.disk_total_mb and client.disk_free_mb");
    }
    if (options.disk_total_mib > 0) total = options.disk_total_mib * bytes_per_mib;
    if (options.disk_free_mib > 0) free = options.disk_free_mib * bytes_per_mib;
    facts.disk_total_mib = total / bytes_per_mib;
    facts.disk_free_mib = free / bytes_per_mib;
    facts.attributes["unique.storage.volume"] = volume_of(options.data_dir);
    facts.attributes["unique.storage.bytestotal"] = std::to_string(total);
    facts.attributes["unique.storage.bytesfree"] = std::to_string(free);
}

struct Address {
    std::string text;
    std::string cidr;
    int rank = 0;  // the lowest is advertised: IPv4, then IPv6, then what reaches only one link
};
constexpr int rank_max = 2;

template <class Mask>
int prefix_length(const Mask& mask) {
    const auto* bytes = reinterpret_cast<const unsigned char*>(&mask);
    int length = 0;
    for (std::size_t i = 0; i < sizeof mask; ++i) length += std::popcount(bytes[i]);
    return length;
}

std::optional<Address> address_of(const ifaddrs& entry) {
    if (entry.ifa_addr == nullptr || entry.ifa_netmask == nullptr) return std::nullopt;
    std::array<char, INET6_ADDRSTRLEN> text{};
    Address address;
    int length = 0;
    if (entry.ifa_addr->sa_family == AF_INET) {
        const auto* ip = reinterpret_cast<const sockaddr_in*>(entry.ifa_addr);
        ::inet_ntop(AF_INET, &ip->sin_addr, text.data(), text.size());
        length = prefix_length(reinterpret_cast<const sockaddr_in*>(entry.ifa_netmask)->sin_addr);
        const auto* bytes = reinterpret_cast<const unsigned char*>(&ip->sin_addr);
        if (bytes[0] == 169 && bytes[1] == 254) address.rank = rank_max;
    } else if (entry.ifa_addr->sa_family == AF_INET6) {
        const auto* ip = reinterpret_cast<const sockaddr_in6*>(entry.ifa_addr);
        ::inet_ntop(AF_INET6, &ip->sin6_addr, text.data(), text.size());
        length = prefix_length(reinterpret_cast<const sockaddr_in6*>(entry.ifa_netmask)->sin6_addr);
        address.rank = IN6_IS_ADDR_LINKLOCAL(&ip->sin6_addr) ? rank_max : 1;
    } else {
        return std::nullopt;
    }
    address.text = text.data();
    address.cidr = address.text + "/" + std::to_string(length);
    return address;
}

// The first interface that is up, has an address and is no loopback; for hosts without a default
// route. The loopback serves when there is nothing else.
std::string any_device(const ifaddrs* entries) {
    std::string loopback;
    for (const ifaddrs* entry = entries; entry != nullptr; entry = entry->ifa_next) {
        const auto address = address_of(*entry);
        if (!address || address->rank == rank_max || (entry->ifa_flags & IFF_UP) == 0) continue;
        if ((entry->ifa_flags & IFF_LOOPBACK) == 0) return entry->ifa_name;
        loopback = entry->ifa_name;
    }
    return loopback;
}

// The best first. Those that reach one link only, or do not last, count where there is nothing
// else.
std::vector<Address> addresses_of(const ifaddrs* entries, const FingerprintOptions& options,
                                  const std::string& device) {
    std::vector<Address> addresses;
    for (const ifaddrs* entry = entries; entry != nullptr; entry = entry->ifa_next) {
        auto address = entry->ifa_name == device ? address_of(*entry) : std::nullopt;
        if (!address) continue;
        if (options.passing_addresses.contains(address->text)) address->rank = rank_max;
        if (options.prefers_ipv6 && address->rank < rank_max) address->rank = 1 - address->rank;
        addresses.push_back(std::move(*address));
    }
    std::ranges::stable_sort(addresses, {}, &Address::rank);
    if (!addresses.empty() && addresses.front().rank < rank_max)
        std::erase_if(addresses, [](const Address& one) { return one.rank == rank_max; });
    return addresses;
}

}  // namespace

NetworkInterface fingerprint_network(const FingerprintOptions& options,
                                     std::vector<std::string>& warnings) {
    NetworkInterface network;
    ifaddrs* entries = nullptr;
    if (::getifaddrs(&entries) != 0) {
        warnings.push_back("cannot list network interfaces: " + errno_text(errno));
        return network;
    }
    network.device = options.network_interface;
    if (network.device.empty()) {
        network.device = parse_default_route(read_file("/proc/net/route", 1U << 20U).value_or(""));
    }
    if (network.device.empty()) network.device = any_device(entries);
    for (const auto& address : addresses_of(entries, options, network.device)) {
        network.addresses.push_back(address.text);
        network.cidrs.push_back(address.cidr);
    }
    ::freeifaddrs(entries);
    const std::string device = "/sys/class/net/" + network.device;
    network.mac = line_of(device + "/address");
    const std::int64_t speed = number_in(device + "/speed");
    network.speed_mbits = options.network_speed_mbits > 0 ? options.network_speed_mbits
                          : speed > 0                     ? speed
                                                          : fallback_speed_mbits;
    if (network.addresses.empty()) {
        warnings.push_back("network interface \"" + network.device +
                           "\" has no address; set client.network_interface");
    }
    return network;
}

NodeFacts fingerprint_node(const FingerprintOptions& options) {
    NodeFacts facts;
    find_kernel(facts);
    find_system(facts);
    find_cpu(options, facts);
    find_memory(options, facts);
    find_storage(options, facts);
    facts.network = fingerprint_network(options, facts.warnings);
    if (!facts.network.addresses.empty())
        facts.attributes[std::string{ip_address_attribute}] = facts.network.addresses.front();
    return facts;
}

}  // namespace drover::drivers
