// Caches the secrets that tasks read from Vault. A leased secret belongs to one task and its token.
// Its lease is renewed, and it survives task restarts and agent restarts. Use this class only on
// the HTTP loop's thread.
#pragma once

#include "agent/client/consul_vault/task_tokens.hpp"
#include "agent/client/templates/lookup.hpp"

namespace drover::agent::external {

struct SecretRequest {
    enum class Kind : std::uint8_t { read, write, list };
    Kind kind{};
    std::string path;     // without leading or trailing slashes
    std::string query{};  // URL-encoded
    Json data{};          // the body of a write

    [[nodiscard]] std::string key() const;
};

class VaultSecrets {
public:
    VaultSecrets(const Context& around, const Logins& logins, const TaskTokens& tokens);

    // The fetched value is Vault's complete response. `is_first` marks the first fetch of a lookup,
    // which reads a static secret again instead of using the cache.
    void fetch(const TaskName& task, const SecretRequest& request, bool is_first,
               const lookups::OnFetched& done);
    void forget(const TaskName& task);

private:
    struct CachedSecret {
        std::string token;
        Json answer{};  // null if the secret does not exist
        bool is_dynamic{};
        bool is_renewable{};
        WallTime due{}, ends{};
    };
    struct SecretFetch {
        TaskName task;
        SecretRequest request;
        Token token;
        const Endpoint* endpoint;
        lookups::OnFetched done;
    };

    void find_mount(const SecretFetch& pending);
    void read(const SecretFetch& pending, const Json& mount);
    void renew(const SecretFetch& pending, const CachedSecret& held);
    void keep(const SecretFetch& pending, const CachedSecret& held);
    static void answer(const SecretFetch& pending, const CachedSecret& held);

    const Context& context_;
    const Logins& logins_;
    const TaskTokens& tokens_;
    Records records_;
    std::map<TaskName, std::map<std::string, CachedSecret>> held_;
};

}  // namespace drover::agent::external
