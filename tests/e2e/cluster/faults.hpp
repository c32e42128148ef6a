// Injects faults during a soak test, with quiet periods in between. It kills, pauses and restarts
// servers and kills clients. On simulated hosts it also adds network partitions, packet loss and
// latency, often together with a process fault.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/base/prng.hpp"
#include "tests/e2e/harness/cluster.hpp"

namespace drover::agent::cluster {

class Faults {
public:
    Faults(std::uint64_t seed, Cluster& cluster)
        : prng_{Prng{seed}.stream("faults")}, cluster_{cluster} {}

    // Injects one fault, and returns after the fault has ended and all agents are running again.
    void cause_one();
    void let_calm_return() { wait_between(200, 1500); }
    [[nodiscard]] const std::map<std::string, int>& caused() const { return caused_; }

private:
    void disturb_processes();
    void disturb_network();
    void heal_network();
    void note(const std::string& what) { ++caused_[what]; }
    void wait_between(std::uint64_t low, std::uint64_t high);
    void kill(const std::vector<Machine*>& machines);
    void pause(const std::vector<Machine*>& machines);
    [[nodiscard]] std::size_t some_server();

    Prng prng_;
    Cluster& cluster_;
    hosts::Host* distant_{};
    std::map<std::string, int> caused_;
    std::set<const Machine*> ended_, paused_;  // by the current fault
};

}  // namespace drover::agent::cluster
