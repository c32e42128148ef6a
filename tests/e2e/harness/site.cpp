#include "tests/e2e/harness/site.hpp"

#include <fcntl.h>
#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <stdexcept>
#include <utility>

#include "tests/e2e/harness/tools.hpp"
#include "tests/e2e/harness/wire.hpp"

namespace drover::agent::hosts {
namespace {

namespace fs = std::filesystem;

constexpr const char* ipv4_network = "10.77.";
constexpr const char* ipv6_network = "fd77::";
// The address that ends in 1 belongs to the test process and is the hosts' default gateway.
constexpr unsigned first_host = 2;

std::string ipv4(unsigned number) {
    return ipv4_network + std::to_string(number >> 8U) + "." + std::to_string(number & 0xffU);
}

std::string ipv6(unsigned number) {
    char text[16];
    std::snprintf(text, sizeof text, "%x", number);
    return ipv6_network + std::string{text};
}

std::string add_address(const std::string& address, const char* device) {
    const bool is_ipv6 = address.contains(':');
    return "addr add " + address + (is_ipv6 ? "/64 nodad dev " : "/16 dev ") + device + "\n";
}

void set(const std::string& name, const char* value) {
    std::ofstream{"/proc/sys/net/" + name} << value;
}

void ip(const std::string& lines) { run_tool({"ip", "-batch", "-"}, lines); }

std::string hardware_address(unsigned host) {
    char text[18];
    std::snprintf(text, sizeof text, "02:00:00:00:%02x:%02x", host >> 8U & 0xffU, host & 0xffU);
    return text;
}

int own_network() { return ::open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC); }

// The kernel activates links and IPv6 addresses in the background, after `ip` has exited, and drops
// packets until then. A refused connection proves that packets pass in both directions.
void wait_until_reachable(const std::string& address) {
    namespace asio = boost::asio;
    constexpr std::uint16_t closed_port = 9;
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds{30};
    asio::io_context context;
    for (boost::system::error_code error;; ::usleep(2000)) {
        asio::ip::tcp::socket{context}.connect({asio::ip::make_address(address), closed_port},
                                               error);
        if (error == asio::error::connection_refused) return;
        if (std::chrono::steady_clock::now() > deadline)
            throw std::runtime_error{address + " is not reachable: " + error.message()};
    }
}

}  // namespace

// ---- Host

Host::Host(Site& site, std::string name, unsigned number, HostOptions options)
    : site_{&site},
      name_{std::move(name)},
      number_{number},
      options_{options},
      first_process_{name_} {
    ip("link add " + port_of(number_) + " master bridge up type veth peer name eth0 address " +
       hardware_address(number_) + " netns " + std::to_string(first_process_.pid()) + "\n");
    configure("link set lo up\nlink set eth0 up\n" + with_new_addresses());
    std::ranges::for_each(addresses_, wait_until_reachable);
}

Host::~Host() = default;

std::string Host::endpoint(std::uint16_t port) const {
    const bool is_ipv6 = address().contains(':');
    return (is_ipv6 ? "[" + address() + "]:" : address() + ":") + std::to_string(port);
}

std::string Host::with_new_addresses() {
    const unsigned number = first_host + site_->addresses_given_++;
    addresses_.clear();
    if (options_.family != Family::ipv6) addresses_.push_back(ipv4(number));
    if (options_.family != Family::ipv4) addresses_.push_back(ipv6(number));
    std::string lines;
    for (const auto& address : addresses_) lines += add_address(address, "eth0");
    if (!options_.default_route) return lines;
    if (options_.family != Family::ipv6) lines += "route replace default via " + ipv4(1) + "\n";
    if (options_.family != Family::ipv4) lines += "route replace ::/0 via " + ipv6(1) + "\n";
    return lines;
}

void Host::move() {
    std::string lines;
    for (const auto& address : addresses_) {
        const bool is_ipv6 = address.contains(':');
        lines += "addr del " + address + (is_ipv6 ? "/64" : "/16") + " dev eth0\n";
    }
    configure(lines + with_new_addresses());
    std::ranges::for_each(addresses_, wait_until_reachable);
    site_->write_hosts_files();
}

void Host::configure(const std::string& lines) const {
    const NetworkNamespaceScope scope{first_process_};
    ip(lines);
}

void Host::delay(std::chrono::milliseconds one_way) {
    wire_.reset();
    if (one_way.count() > 0) wire_ = std::make_unique<DelayLine>(first_process_, number_, one_way);
}

std::vector<pid_t> Host::processes() const {
    std::vector<pid_t> found;
    std::error_code error;
    for (const auto& entry : fs::directory_iterator{first_process_.host_path("/proc"), error}) {
        const std::string name = entry.path().filename().string();
        if (name.find_first_not_of("0123456789") == std::string::npos && name != "1")
            found.push_back(std::stoi(name));
    }
    return found;
}

// ---- Site

std::string Site::refusal() {
    static const std::string why = [] {
        const UniqueFd outside{own_network()};
        if (::unshare(CLONE_NEWNET) != 0) {
            return std::string{"no hosts can be made here: "} + std::strerror(errno) +
                   " (run the tests as root)";
        }
        ::setns(outside.get(), CLONE_NEWNET);
        return std::string{};
    }();
    return why;
}

Site::Site() : outside_{own_network()} {
    if (::unshare(CLONE_NEWNET) != 0) throw std::runtime_error{refusal()};
    set("ipv6/conf/default/accept_dad", "0");
    // Enable forwarding, so that unroutable packets get an ICMP error instead of a slow timeout.
    set("ipv4/ip_forward", "1");
    set("ipv6/conf/all/forwarding", "1");
    ip("link set lo up\nlink add bridge address " + hardware_address(1) +
       " type bridge forward_delay 0 mcast_snooping 0\nlink set bridge up\n" +
       add_address(ipv4(1), "bridge") + add_address(ipv6(1), "bridge"));
}

Site::~Site() {
    hosts_.clear();
    ::setns(outside_.get(), CLONE_NEWNET);
}

Host& Site::add(const std::string& name, HostOptions options) {
    Host& host = hosts_.emplace_back(*this, name, first_host + hosts_made_++, options);
    write_hosts_files();
    return host;
}

Host& Site::host(const std::string& name) {
    for (auto& host : hosts_) {
        if (host.name() == name) return host;
    }
    throw std::runtime_error{"no host has the name " + name};
}

void Site::write_hosts_files() const {
    std::string names = "127.0.0.1 localhost\n::1 localhost\n";
    for (const auto& host : hosts_) {
        for (const auto& address : host.addresses()) names += address + " " + host.name() + "\n";
    }
    for (const auto& host : hosts_)
        std::ofstream{host.first_process().host_path("/run/hosts")} << names;
}

void Site::cut(const Host& one, const Host& other) {
    losses_.push_back({one.number_, other.number_, 100});
    losses_.push_back({other.number_, one.number_, 100});
    apply_losses();
}

void Site::lose(const Host& from, const Host& to, unsigned percent) {
    losses_.push_back({from.number_, to.number_, percent});
    apply_losses();
}

void Site::heal() {
    losses_.clear();
    apply_losses();
}

// The rules match MAC addresses, which do not change when a host gets new IP addresses or added
// latency. ARP and neighbour discovery always pass; otherwise one-way loss would soon become
// two-way loss.
void Site::apply_losses() const {
    std::string rules =
        "table bridge losses\ndelete table bridge losses\ntable bridge losses {\n"
        "chain passing {\ntype filter hook forward priority 0;\nether type arp accept\n"
        "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept\n";
    for (const auto& loss : losses_) {
        if (loss.percent == 0) continue;
        rules += "ether saddr " + hardware_address(loss.from) + " ether daddr " +
                 hardware_address(loss.to) +
                 " numgen random mod 100 <= " + std::to_string(loss.percent - 1) + " drop\n";
    }
    run_tool({"nft", "-f", "-"}, rules + "}\n}\n");
}

}  // namespace drover::agent::hosts
