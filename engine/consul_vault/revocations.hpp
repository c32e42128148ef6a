// Revokes tokens that are no longer needed. While Consul or Vault is unreachable, the retries
// continue, also across agent restarts.
#pragma once

#include <cstddef>

#include "engine/consul_vault/agenda.hpp"

namespace drover::consul_vault {

class Revocations {
public:
    void restore(Turn& turn, const Json& record);
    void revoke(Turn& turn, const Token& token);
    [[nodiscard]] bool is_idle() const { return open_ == 0; }

private:
    void attempt(Turn& turn, const Token& token, unsigned failures);
    void finish(Turn& turn, const Token& token);

    std::size_t open_{};
};

}  // namespace drover::consul_vault
