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
    [[nodiscard]] Duration life_left(WallTime wall) const {
        return ttl == Duration{} ? Duration::max() : ends - wall;
    }
    // A token that cannot be renewed is replaced when this much of its TTL remains.
    [[nodiscard]] Duration margin() const;

    [[nodiscard]] Json json() const;
    [[nodiscard]] static std::optional<Token> of(const Json& record);
};

}  // namespace drover::consul_vault
