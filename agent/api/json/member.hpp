// A server as a member of the cluster.
#pragma once

#include <cstdint>
#include <string>

namespace drover::agent {

// A server as `server members` shows it.
struct Member {
    std::string name;     // host.region
    std::string address;  // without port
    std::uint16_t serf_port{};
    std::uint16_t rpc_port{};
    std::string status;   // alive, failed, leaving, left
    std::string trouble;  // what an operator should look at, with its remedy; empty: nothing
    std::string region;
    std::string datacenter;
    std::string release;
    std::string id;  // UUID text
    std::uint32_t raft_protocol{};
    bool leader{};
    std::uint32_t bootstrap_expect{};
};

}  // namespace drover::agent
