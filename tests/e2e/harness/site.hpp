// Simulates several machines with Linux namespaces. A Site is a bridge in a private network
// namespace, and each Host is attached to it with its own address. The real network is not touched,
// and everything disappears when the test process exits, even after a crash.
//
// The test process is on the bridge too: threads started after the Site was created can reach the
// hosts directly, and loopback works as usual. Only one Site may exist at a time, and the main
// thread must create it.
#pragma once

#include <chrono>
#include <cstdint>
#include <list>
#include <memory>
#include <string>
#include <vector>

#include "tests/e2e/harness/first_process.hpp"

namespace drover::agent::hosts {

class Site;
class DelayLine;

enum class Family : std::uint8_t { ipv4, ipv6, both };

struct HostOptions {
    Family family{Family::ipv4};
    bool default_route{true};
};

// One simulated machine. Reap every process started on a host before destroying the host.
class Host {
public:
    Host(Site& site, std::string name, unsigned number, HostOptions options);
    ~Host();
    Host(const Host&) = delete;
    Host& operator=(const Host&) = delete;

    [[nodiscard]] const std::string& name() const { return name_; }
    // On a dual-stack host, the IPv4 address comes first.
    [[nodiscard]] const std::vector<std::string>& addresses() const { return addresses_; }
    [[nodiscard]] const std::string& address() const { return addresses_.front(); }
    // Returns, for example, "10.77.0.2:4647" or "[fd77::2]:4647".
    [[nodiscard]] std::string endpoint(std::uint16_t port) const;

    // Replaces the host's IP addresses with addresses that no host has used before. Its processes
    // keep running and are not notified.
    void move();
    // Runs `ip -batch` commands on the host for any other network change. The host's interface is
    // eth0.
    void configure(const std::string& lines) const;
    // Sets the one-way latency of this host's link, which adds to the latency of the peer's link.
    // Zero removes the delay.
    void delay(std::chrono::milliseconds one_way);

    [[nodiscard]] const InitProcess& first_process() const { return first_process_; }
    // Returns the host's processes by their PIDs in its namespace, without the init process.
    [[nodiscard]] std::vector<pid_t> processes() const;

private:
    friend class Site;
    [[nodiscard]] std::string with_new_addresses();

    Site* site_;
    std::string name_;
    unsigned number_;
    HostOptions options_;
    std::vector<std::string> addresses_;
    InitProcess first_process_;
    std::unique_ptr<DelayLine> wire_;
};

class Site {
public:
    // Returns the reason why this machine cannot create a Site, or an empty string if it can.
    static std::string refusal();

    Site();
    ~Site();
    Site(const Site&) = delete;
    Site& operator=(const Site&) = delete;

    // Adds a host, and enters its name in /etc/hosts on every host.
    Host& add(const std::string& name, HostOptions options = {});
    [[nodiscard]] Host& host(const std::string& name);

    // Drops all traffic between the two hosts, including that of open connections. The test process
    // can still reach both.
    void cut(const Host& one, const Host& other);
    // Drops `percent` percent of the packets from `from` to `to`. The other direction is
    // unaffected.
    void lose(const Host& from, const Host& to, unsigned percent);
    // Removes all partitions and packet loss.
    void heal();

private:
    friend class Host;
    struct Loss {
        unsigned from{}, to{}, percent{};
    };
    void apply_losses() const;
    void write_hosts_files() const;

    UniqueFd outside_;
    unsigned hosts_made_{0};
    unsigned addresses_given_{0};
    std::list<Host> hosts_;
    std::vector<Loss> losses_;
};

}  // namespace drover::agent::hosts
