// Simulates many concurrent HTTP clients that each send a long blocking query and then disconnect.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace drover::agent::cluster {

struct Crowd {
    std::size_t clients;
    std::size_t at_once;
    std::size_t with_body;  // how many of the clients send a 1 MiB body
};

// Returns 4,000 clients, 500 at a time. DROVER_HANG_UPS=N selects N clients, 10,000 at a time.
[[nodiscard]] Crowd default_crowd();

// Requests `target` from each client, waits until the requests are delivered, and closes the
// connections. Returns the number of clients that connected and sent their request.
std::size_t request_and_disconnect(const Crowd& crowd, std::uint16_t port,
                                   const std::string& target);

}  // namespace drover::agent::cluster
