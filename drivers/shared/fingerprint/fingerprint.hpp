// What a node tells about the machine it runs on: attributes that constraints may name, and the
// resources that the scheduler hands out. Facts that cannot be found are left out, with a warning;
// nothing here stops an agent.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "drivers/shared/os/topology.hpp"

namespace drover::drivers {

// Values of 0 and empty texts mean: find out.
struct FingerprintOptions {
    std::string data_dir = "/";
    std::string network_interface;
    bool prefers_ipv6 = false;                // for the address to advertise
    std::set<std::string> passing_addresses;  // not told beside others: they do not last
    std::int64_t network_speed_mbits = 0;
    std::int64_t cpu_total_compute_mhz = 0;
    std::int64_t reserved_cpu_mhz = 0;  // for what is no task; at least what reserved cores have
    std::string reserved_cores;         // "0-1,4"
    std::string reservable_cores;       // those that a task may have to itself
    std::int64_t memory_total_mib = 0;
    std::int64_t disk_total_mib = 0;
    std::int64_t disk_free_mib = 0;
};

constexpr std::int64_t fallback_speed_mbits = 1000;

struct NetworkInterface {
    std::string device;
    std::string mac;
    std::int64_t speed_mbits = 0;
    std::vector<std::string> addresses;  // the one to advertise first
    std::vector<std::string> cidrs;      // of the same addresses, with their prefix lengths
};

struct NodeFacts {
    std::map<std::string, std::string> attributes;
    Topology topology;
    std::int64_t cpu_total_mhz = 0;
    std::int64_t cpu_reserved_mhz = 0;
    std::vector<std::uint32_t> reserved_cores;    // for what is no task
    std::vector<std::uint32_t> reservable_cores;  // that a task may have to itself
    std::int64_t memory_mib = 0;
    std::int64_t disk_total_mib = 0;
    std::int64_t disk_free_mib = 0;
    NetworkInterface network;
    std::vector<std::string> warnings;
};

[[nodiscard]] NodeFacts fingerprint_node(const FingerprintOptions& options);
// Alone what can change while the machine runs.
[[nodiscard]] NetworkInterface fingerprint_network(const FingerprintOptions& options,
                                                   std::vector<std::string>& warnings);
constexpr std::string_view ip_address_attribute = "unique.network.ip-address";
// The cores' mean, by which limits and statistics count: what the last fingerprint of the node was
// told or has found; a guess where the machine does not tell.
[[nodiscard]] std::int64_t mhz_of_a_core();

// The parts that only read texts of the kernel's.
struct CpuInfo {
    std::string model;
    double mhz = 0;
};
CpuInfo parse_cpuinfo(std::string_view text);
// KEY=value lines, with or without quotes.
std::map<std::string, std::string> parse_os_release(std::string_view text);
// The device of the default route with the lowest metric; empty when there is none.
std::string parse_default_route(std::string_view proc_net_route);
// "amd64" for "x86_64": the names that job files use.
std::string architecture_name(std::string_view machine);

}  // namespace drover::drivers
