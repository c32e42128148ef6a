// The API's description of a server in the cluster's member list.
#pragma once

#include <cstdint>
#include <string>

namespace drover::agent {

// One row of `drover server members`.
struct Member {
    std::string name;     // host.region
    std::string address;  // without port
    std::uint16_t serf_port{};
    std::uint16_t rpc_port{};
    std::string status;   // alive, failed, leaving, left
    std::string trouble;  // a problem for the operator, with its remedy; may be empty
    std::string region;
    std::string datacenter;
    std::string release;
    std::string id;  // UUID text
    std::uint32_t raft_protocol{};
    bool leader{};
    std::uint32_t bootstrap_expect{};
    bool is_remote{};  // of another region
};

}  // namespace drover::agent
