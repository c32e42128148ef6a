// Exchanges workload identities for tokens of Consul and Vault, and gives the tokens back in the
// end. It lives on the loop.
#pragma once

#include "agent/client/consul_vault/http_loop.hpp"
#include "agent/client/consul_vault/records.hpp"
#include "agent/log/rate_limited.hpp"

namespace drover::agent::external {

// Has a server sign what the payload of secrets::workload_identity_call names. It does not block,
// and `then` is called from any thread.
using SignIdentity =
    std::function<void(const Json& workload, std::function<void(Result<std::string>)> then)>;

// What all parts of this folder work with.
struct Surroundings {
    HttpLoop& loop;
    const ExternalClusters& clusters;
    std::filesystem::path folder;  // for records
    SeldomLog& warnings;
};

struct Token {
    Product product{};
    std::string cluster{};
    std::string space{};
    std::string secret{};  // empty: the workload has no identity for Consul
    Duration ttl{};        // as first granted; 0: it does not end
    WallTime ends{};
    bool is_renewable{};

    [[nodiscard]] Json json() const;
    [[nodiscard]] static std::optional<Token> of(const Json& record);
};

class Logins {
public:
    // Errc::permission_denied: another attempt would end alike.
    using OnToken = std::function<void(Result<Token>)>;

    Logins(const Surroundings& around, SignIdentity sign);

    // The workload has "Declared": true where its job has an `identity` block for Consul.
    void log_in(const ConsulCluster& cluster, const std::string& space, const Json& workload,
                OnToken then);
    void log_in(const VaultCluster& cluster, const std::string& space, const std::string& role,
                const Json& workload, OnToken then);
    // Revokes it, also after a restart of the agent if the server is away until then.
    void retire(const Token& token);
    [[nodiscard]] bool is_idle() const { return retiring_ == 0; }
    // From any thread. Null where the configuration no longer has its cluster.
    [[nodiscard]] const Endpoint* endpoint_of(const Token& token) const;

private:
    void sign(const Json& workload, std::function<void(Result<std::string>)> then);
    void revoke(const Token& token, unsigned failures);

    const Surroundings& around_;
    SignIdentity sign_;
    Records retired_;
    std::size_t retiring_{};
};

}  // namespace drover::agent::external
