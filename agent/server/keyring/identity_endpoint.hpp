// Answers the host calls of call_names.hpp. Each waits for the engine.
#pragma once

#include <string>
#include <vector>

#include "agent/server/keyring/identity_claims.hpp"

namespace drover::agent::secrets {

class IdentityCalls {
public:
    IdentityCalls(const Config& config, Inquiries& inquiries, Keyring& keyring)
        : config_{config}, inquiries_{inquiries}, keyring_{keyring} {}

    [[nodiscard]] static std::vector<std::string> names();
    [[nodiscard]] Result<std::string> answer(const schema::Request& call);

private:
    [[nodiscard]] Result<schema::Node> calling_node(const schema::Request& call);
    [[nodiscard]] Result<schema::JsonValue> claims_for(const schema::Request& call);
    [[nodiscard]] Result<schema::JsonValue> for_workload(const schema::Node& node,
                                                         const schema::JsonValue& wanted);
    [[nodiscard]] Result<schema::JsonValue> for_node(const schema::Node& node);
    [[nodiscard]] Result<schema::JsonValue> for_introduction(const schema::JsonValue& wanted) const;
    [[nodiscard]] Issuer issuer() const;

    const Config& config_;
    Inquiries& inquiries_;
    Keyring& keyring_;
};

}  // namespace drover::agent::secrets
