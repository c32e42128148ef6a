// Lists the machine's network adapters, for io/net and for the node's fingerprint.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "io/os/socket.hpp"

namespace drover::os {

struct Adapter {
    struct Address {
        bool v6{};
        IpBytes bytes{};
        int prefix_length{};
        bool is_passing{};  // temporary, deprecated or tentative
    };
    struct Gateway {
        bool v6{};
        std::uint32_t metric{};
    };

    std::string name;  // such as "Ethernet"
    unsigned flags{};  // such as interface_up
    std::string mac{};
    std::int64_t speed_mbits{};
    std::vector<Address> addresses{};
    std::vector<Gateway> gateways{};
};

[[nodiscard]] Result<std::vector<Adapter>> list_adapters();

}  // namespace drover::os
