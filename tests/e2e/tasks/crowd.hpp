// Many HTTP clients of one agent at once, each with a question that is not answered for minutes,
// who all hang up.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace drover::agent::cluster {

struct Crowd {
    std::size_t clients;
    std::size_t at_once;
    std::size_t with_body;  // of 1 MiB; among the clients
};

// Small; with DROVER_HANG_UPS=100000 in the environment that many, 10,000 at once.
[[nodiscard]] Crowd usual_crowd();

// Sends `target` from each client, waits until the agent has taken it all in, and closes. The
// number of clients that were let in.
std::size_t ask_and_hang_up(const Crowd& crowd, std::uint16_t port, const std::string& target);

}  // namespace drover::agent::cluster
