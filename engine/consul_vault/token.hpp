// A Consul or Vault token that the node obtained by a login.
#pragma once

#include <optional>
#include <string>

#include "engine/consul_vault/json.hpp"
#include "engine/consul_vault/settings.hpp"

namespace drover::consul_vault {

struct Token {
    Product product{};
    std::string cluster{};
    std::string space{};
    std::string secret{};  // empty if the workload has no Consul identity
    Duration ttl{};        // the initial TTL; 0 means no expiry
    WallTime ends{};
    bool is_renewable{};

    [[nodiscard]] Cluster issuer() const { return {product, cluster}; }
    // Returns 0 after the clock was set far back, because the token's age is then unknown.
    [[nodiscard]] Duration life_left(WallTime wall) const;
    // A token that cannot be renewed is replaced when this much of its TTL remains.
    [[nodiscard]] Duration margin() const;

    [[nodiscard]] Json json() const;
    [[nodiscard]] static std::optional<Token> of(const Json& record);
};

}  // namespace drover::consul_vault
