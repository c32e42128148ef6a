// Machines out of network namespaces: a bridge in a network of this program's own, and hosts on it
// with an address each. Nothing of the real network is touched, and all of it vanishes with the
// program, however it ends.
//
// The program itself is a machine on the bridge: threads that it starts from now on talk to the
// hosts' addresses directly, and loopback works as always. One site at a time, made by the main
// thread.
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
class Wire;

enum class Family : std::uint8_t { ipv4, ipv6, both };

struct HostOptions {
    Family family{Family::ipv4};
    bool default_route{true};
};

// What was started there must have been waited for before the host goes.
class Host {
public:
    Host(Site& site, std::string name, unsigned number, HostOptions options);
    ~Host();
    Host(const Host&) = delete;
    Host& operator=(const Host&) = delete;

    [[nodiscard]] const std::string& name() const { return name_; }
    // The first one is IPv4 where there are both.
    [[nodiscard]] const std::vector<std::string>& addresses() const { return addresses_; }
    [[nodiscard]] const std::string& address() const { return addresses_.front(); }
    // "10.77.0.2:4647" or "[fd77::2]:4647".
    [[nodiscard]] std::string endpoint(std::uint16_t port) const;

    // Other addresses, which no host had before, instead of those that it has. What runs there goes
    // on, and is told nothing.
    void move();
    // Lines for `ip -batch`, run on the host: whatever else is to be different about its network,
    // which is on eth0.
    void configure(const std::string& lines) const;
    // How long a packet takes to or from it, beside the wire of the other end. Zero is as fast as
    // this machine is.
    void delay(std::chrono::milliseconds one_way);

    [[nodiscard]] const FirstProcess& first_process() const { return first_process_; }
    // What runs there, by its number on the host. The first process is not among them.
    [[nodiscard]] std::vector<pid_t> processes() const;

private:
    friend class Site;
    [[nodiscard]] std::string with_new_addresses();

    Site* site_;
    std::string name_;
    unsigned number_;
    HostOptions options_;
    std::vector<std::string> addresses_;
    FirstProcess first_process_;
    std::unique_ptr<Wire> wire_;
};

class Site {
public:
    // Why there can be none; empty where there can be.
    static std::string refusal();

    Site();
    ~Site();
    Site(const Site&) = delete;
    Site& operator=(const Site&) = delete;

    // Its name is known on every host, as of a machine in /etc/hosts.
    Host& add(const std::string& name, HostOptions options = {});
    [[nodiscard]] Host& host(const std::string& name);

    // Nothing passes between the two any more, connections that are open included. This program
    // still reaches both.
    void cut(const Host& one, const Host& other);
    // So many of a hundred packets get lost, in this direction only.
    void lose(const Host& from, const Host& to, unsigned percent);
    // No cut and no loss is left.
    void heal();

private:
    friend class Host;
    struct Loss {
        unsigned from{}, to{}, percent{};
    };
    void apply_losses() const;
    void tell_names() const;

    Descriptor outside_;
    unsigned hosts_made_{0};
    unsigned addresses_given_{0};
    std::list<Host> hosts_;
    std::vector<Loss> losses_;
};

}  // namespace drover::agent::hosts
