// Answers DNS queries for services, on a thread of its own. docs/guides/dns.md describes the names.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "agent/config/config.hpp"
#include "engine/server/request_ptr.hpp"
#include "io/net/ip.hpp"

namespace drover::agent::dns {

// Access to the servers' service catalogue. Neither function blocks.
struct Servers {
    using OnResponse = std::function<void(server::ResponsePtr)>;
    // Sends a request, after adding its id, region and credential. The callback runs once, on any
    // thread.
    std::function<std::uint64_t(schema::Request, OnResponse)> ask;
    std::function<void(std::uint64_t ticket)> abandon;
};

class DnsServer {
public:
    [[nodiscard]] static Result<std::unique_ptr<DnsServer>> start(
        const DnsBlock& settings, const std::vector<io::Ip>& addresses, Servers servers);
    ~DnsServer();
    DnsServer(const DnsServer&) = delete;
    DnsServer& operator=(const DnsServer&) = delete;

private:
    struct Parts;
    explicit DnsServer(std::unique_ptr<Parts> parts);
    std::unique_ptr<Parts> parts_;
};

}  // namespace drover::agent::dns
