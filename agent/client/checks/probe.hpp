// The types and helpers that all kinds of health probes share.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "engine/client/service_instance.hpp"
#include "io/net/ip.hpp"
#include "io/runtime/strand.hpp"

namespace drover::agent {

inline constexpr std::size_t probe_output_bytes_max = std::size_t{3} << 10;

// A probe in flight. It is used only on the loop's thread, and destroying it cancels the probe.
class Probe {
public:
    Probe() = default;
    Probe(const Probe&) = delete;
    Probe& operator=(const Probe&) = delete;
    virtual ~Probe() = default;
};

struct ProbeRequest {
    client::CheckTargetPtr target;
    // The target is probed so often that its connections must skip TIME_WAIT.
    bool is_crowded{};
    // Only the first call has an effect. The probe is destroyed later, never inside this call.
    std::function<void(client::ProbeResult)> done;

    [[nodiscard]] Duration timeout() const;
};

// Returns an address such as "10.0.0.1:80" or "[fd00::1]:80".
[[nodiscard]] std::string endpoint_of(const client::CheckTarget& target);
// Returns `text` as valid UTF-8, truncated to 3 KiB.
[[nodiscard]] std::string as_probe_output(std::string text);
// The output matches Nomad's, for example "dial tcp 10.0.0.1:80: connect: connection refused".
[[nodiscard]] client::ProbeResult failed_connection(const client::CheckTarget& target, int error);

// Takes the request over. Returns null on a system where libcurl probes instead.
[[nodiscard]] std::unique_ptr<Probe> start_tcp_probe(io::Strand& loop, const io::Ip& address,
                                                     ProbeRequest& request);

}  // namespace drover::agent
