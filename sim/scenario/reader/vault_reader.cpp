#include "sim/scenario/reader/vault_reader.hpp"

#include "sim/scenario/scalars.hpp"

namespace drover::sim {

VaultLoad read_vault(Section& section) {
    const auto ttl = [&](const char* key, Duration least, const char* rule) {
        const auto value = section.parsed(key, parse_duration);
        if (value && *value < least) section.refuse(key, rule);
        if (value && *value > std::chrono::hours{24}) section.refuse(key, "at most 24h");
        return value;
    };
    constexpr Duration ttl_min = std::chrono::seconds{10};
    VaultLoad vault;
    vault.change_mode =
        section.choice("change_mode", {"noop", "signal", "restart"}).value_or(vault.change_mode);
    vault.token_ttl = ttl("token_ttl", ttl_min, "at least 10s").value_or(vault.token_ttl);
    vault.lease_ttl = ttl("lease_ttl", ttl_min, "at least 10s").value_or(vault.lease_ttl);
    vault.token_max_ttl = ttl("token_max_ttl", vault.token_ttl, "at least token_ttl");
    vault.lease_max_ttl = ttl("lease_max_ttl", vault.lease_ttl, "at least lease_ttl");
    return vault;
}

}  // namespace drover::sim
