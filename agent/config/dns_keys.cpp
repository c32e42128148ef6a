// Parses and validates the DNS settings. See dns_keys.hpp.
#include "agent/config/dns_keys.hpp"

#include "io/net/host_name.hpp"

namespace drover::agent {

void read_dns_port(ConfigBlock& block, std::string_view key, DnsBlock& dns) {
    block.read_number(key, dns.port, 1, UINT16_MAX);
    if (block.has(key)) dns.enabled = true;
}

void read_dns_address(ConfigBlock& block, std::string_view key, DnsBlock& dns) {
    block.read(key, dns.address);
    if (block.has(key)) dns.enabled = true;
}

void read_dns(ConfigBlock& root, DnsBlock& dns) {
    auto block = root.block("dns");
    if (!block) return;
    read_dns_port(*block, "port", dns);
    read_dns_address(*block, "address", dns);
    block->read("enabled", dns.enabled);
    block->read("domain", dns.domain);
    constexpr std::size_t domain_bytes_max = 128;  // service names under it must fit into 255 bytes
    if (!io::parse_host_name(dns.domain) || dns.domain.size() > domain_bytes_max) {
        block->refuse("domain",
                      "\"" + dns.domain +
                          "\" is not a domain name of at most 128 characters; write one such as "
                          "drover or cluster.internal");
    }
    block->read("ttl", dns.ttl);
    if (dns.ttl < Duration{} || dns.ttl > std::chrono::hours{24} ||
        dns.ttl % std::chrono::seconds{1} != Duration{})
        block->refuse("ttl", "must be whole seconds from 0s to 24h");
    block->finish();
}

}  // namespace drover::agent
