// Exchanges workload identities for Consul and Vault tokens, and revokes the tokens after use. Use
// this class only on the HTTP loop's thread.
#pragma once

#include "agent/client/consul_vault/http_loop.hpp"
#include "agent/client/consul_vault/records.hpp"
#include "agent/log/rate_limited.hpp"

namespace drover::agent::external {

// Asks a server to sign a workload identity. `workload` is the payload of
// secrets::workload_identity_call. The function does not block, and `then` is called from any
// thread.
using SignIdentity =
    std::function<void(const Json& workload, std::function<void(Result<std::string>)> then)>;

// The dependencies that all classes in this directory share.
struct Context {
    HttpLoop& loop;
    const ExternalClusters& clusters;
    std::filesystem::path folder;  // the directory of the saved records
    RateLimitedLog& warnings;
};

struct Token {
    Product product{};
    std::string cluster{};
    std::string space{};
    std::string secret{};  // empty if the workload has no Consul identity
    Duration ttl{};        // the initial TTL; 0 means no expiry
    WallTime ends{};
    bool is_renewable{};

    [[nodiscard]] Json json() const;
    [[nodiscard]] static std::optional<Token> of(const Json& record);
};

class Logins {
public:
    // Errc::permission_denied means that a retry would fail too.
    using OnToken = std::function<void(Result<Token>)>;

    Logins(const Context& around, SignIdentity sign);

    // `workload` must have "Declared": true if the job has an `identity` block for Consul.
    void log_in(const ConsulCluster& cluster, const std::string& space, const Json& workload,
                OnToken then);
    void log_in(const VaultCluster& cluster, const std::string& space, const std::string& role,
                const Json& workload, OnToken then);
    // Revokes the token. If the server is unreachable, the retries continue across agent restarts.
    void retire(const Token& token);
    [[nodiscard]] bool is_idle() const { return retiring_ == 0; }
    // Returns null if the token's cluster is no longer configured. This may be called from any
    // thread.
    [[nodiscard]] const Endpoint* endpoint_of(const Token& token) const;

private:
    void sign(const Json& workload, std::function<void(Result<std::string>)> then);
    void revoke(const Token& token, unsigned failures);

    const Context& context_;
    SignIdentity sign_;
    Records retired_;
    std::size_t retiring_{};
};

}  // namespace drover::agent::external
