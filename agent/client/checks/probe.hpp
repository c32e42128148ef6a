// What the kinds of probes have in common.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "engine/client/service_instance.hpp"
#include "io/net/ip.hpp"
#include "io/net/socket_loop.hpp"

namespace drover::agent {

inline constexpr std::size_t probe_output_bytes_max = std::size_t{3} << 10;

// A probe in flight. It lives on the loop's thread, and destroying it ends it.
class Probe {
public:
    Probe() = default;
    Probe(const Probe&) = delete;
    Probe& operator=(const Probe&) = delete;
    virtual ~Probe() = default;
};

struct ProbeOrder {
    client::CheckTargetPtr target;
    // The target gets so many connections that they must not stay in TIME_WAIT.
    bool is_crowded{};
    // The first call counts. The probe is destroyed later, never inside the call.
    std::function<void(client::ProbeResult)> done;

    [[nodiscard]] Duration timeout() const;
};

// "10.0.0.1:80", "[fd00::1]:80".
[[nodiscard]] std::string endpoint_of(const client::CheckTarget& target);
// Valid UTF-8 of at most 3 KiB.
[[nodiscard]] std::string as_probe_output(std::string text);
// In Nomad's words: "dial tcp 10.0.0.1:80: connect: connection refused".
[[nodiscard]] client::ProbeResult failed_connection(const client::CheckTarget& target, int error);
// After close() the socket sends its FIN, and goes as soon as that is acknowledged.
void skip_time_wait(int socket);

[[nodiscard]] std::unique_ptr<Probe> start_tcp_probe(SocketLoop& loop, const io::Ip& address,
                                                     ProbeOrder order);

}  // namespace drover::agent
