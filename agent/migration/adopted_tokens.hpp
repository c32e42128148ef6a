// Records the Vault tokens, Consul tokens and Consul services of adopted tasks, so that the agent
// renews them, and removes them in the end.
#pragma once

#include <set>

#include "agent/cloud/consul_vault_calls.hpp"
#include "agent/config/config.hpp"
#include "engine/client/boundary.hpp"
#include "engine/consul_vault/token.hpp"
#include "engine/schema/task.pb.h"

namespace drover::agent {

class AdoptedTokens {
public:
    AdoptedTokens(const Config& config, ExternalClusters clusters)
        : config_{config}, clusters_{std::move(clusters)} {}

    [[nodiscard]] Result<void> add_task(const client::StartTask& start);
    [[nodiscard]] Result<void> add_services_of(const std::set<std::string>& allocations) const;

private:
    [[nodiscard]] std::string token_in(const client::TaskKey& key, const char* file) const;
    [[nodiscard]] std::optional<consul_vault::Token> vault_token(const client::TaskKey& key,
                                                                 const schema::Vault& block);

    const Config& config_;
    ExternalClusters clusters_;
    bool is_vault_silent_{};
};

}  // namespace drover::agent
