// Only an agent on Linux serves DNS.
#include "agent/dns/dns_server.hpp"

namespace drover::agent::dns {

struct DnsServer::Parts {};

DnsServer::~DnsServer() = default;

Result<std::unique_ptr<DnsServer>> DnsServer::start(const DnsBlock& /*settings*/,
                                                    const std::vector<io::Ip>& /*addresses*/,
                                                    Servers /*servers*/) {
    return fail(Errc::unsupported, "dns.enabled needs Linux; serve DNS from a Linux agent");
}

}  // namespace drover::agent::dns
