// Handles the host calls of agent/rpc/identity_calls.hpp. The handlers block on the engine.
#pragma once

#include <string>
#include <vector>

#include "agent/server/keyring/identity_tokens.hpp"
#include "engine/identity/defaults.hpp"

namespace drover::agent::secrets {

[[nodiscard]] identity::Defaults identity_defaults(const Config& config);

class IdentityEndpoint {
public:
    IdentityEndpoint(const Config& config, BlockingRequests& requests, Keyring& keyring)
        : config_{config}, requests_{requests}, keyring_{keyring} {}

    [[nodiscard]] static std::vector<std::string> names();
    [[nodiscard]] Result<std::string> answer(const schema::Request& call);

private:
    [[nodiscard]] Result<void> check_token(const schema::Request& call);
    [[nodiscard]] Result<schema::Node> calling_node(const schema::Request& call);
    [[nodiscard]] Result<schema::JsonValue> claims_for(const schema::Request& call);
    [[nodiscard]] Result<schema::JsonValue> for_workload(const schema::Node& node,
                                                         const schema::JsonValue& payload);
    [[nodiscard]] Result<schema::JsonValue> for_node(const schema::Node& node);
    [[nodiscard]] Result<schema::JsonValue> for_introduction(
        const schema::JsonValue& payload) const;
    [[nodiscard]] identity::Issuer issuer() const;

    const Config& config_;
    BlockingRequests& requests_;
    Keyring& keyring_;
};

}  // namespace drover::agent::secrets
