// The secrets that tasks have read from Vault. A secret with a lease belongs to one task and to its
// token; it is renewed, and kept across restarts of the task and of the agent. It lives on the
// loop.
#pragma once

#include "agent/client/consul_vault/task_tokens.hpp"
#include "agent/client/templates/lookup.hpp"

namespace drover::agent::external {

struct SecretWish {
    enum class Kind : std::uint8_t { read, write, list };
    Kind kind{};
    std::string path;     // without slashes at its ends
    std::string query{};  // escaped
    Json data{};          // of a write

    [[nodiscard]] std::string key() const;
};

class VaultSecrets {
public:
    VaultSecrets(const Surroundings& around, const Logins& logins, const TaskTokens& tokens);

    // The value is Vault's whole answer. `is_first`: the task's templates begin.
    void fetch(const TaskName& task, const SecretWish& wish, bool is_first,
               const lookups::OnFetched& done);
    void forget(const TaskName& task);

private:
    struct Held {
        std::string token;
        Json answer{};  // null: there is no such secret
        bool is_dynamic{};
        bool is_renewable{};
        WallTime due{}, ends{};
    };
    struct Reading {
        TaskName task;
        SecretWish wish;
        Token token;
        const Endpoint* endpoint;
        lookups::OnFetched done;
    };

    void find_mount(const Reading& reading);
    void read(const Reading& reading, const Json& mount);
    void renew(const Reading& reading, const Held& held);
    void keep(const Reading& reading, const Held& held);
    static void answer(const Reading& reading, const Held& held);

    const Surroundings& around_;
    const Logins& logins_;
    const TaskTokens& tokens_;
    Records records_;
    std::map<TaskName, std::map<std::string, Held>> held_;
};

}  // namespace drover::agent::external
