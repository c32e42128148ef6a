#include "agent/client/checks/probe.hpp"

#include <cctype>
#include <cerrno>

#include "engine/base/text.hpp"
#include "io/net/address.hpp"
#include "io/os/file.hpp"

namespace drover::agent {

Duration ProbeRequest::timeout() const {
    const Duration received{target->check.timeout()};
    return received > Duration{} ? received : std::chrono::seconds{10};
}

std::string endpoint_of(const client::CheckTarget& target) {
    return io::join_address(target.address, static_cast<std::uint16_t>(target.port));
}

std::string as_probe_output(std::string text) { return clean_text(text, probe_output_bytes_max); }

client::ProbeResult failed_connection(const client::CheckTarget& target, int error) {
    using Outcome = client::ProbeResult::Outcome;
    std::string reason = os::error_text(error);
    if (!reason.empty()) reason[0] = static_cast<char>(std::tolower(reason[0]));
    return {error == ECONNREFUSED || error == ECONNRESET ? Outcome::refused : Outcome::critical, 0,
            "dial tcp " + endpoint_of(target) +
                (error == ETIMEDOUT ? ": i/o timeout" : ": connect: " + reason)};
}

}  // namespace drover::agent
