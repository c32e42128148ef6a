// Caches the secrets that tasks read from Vault. A leased secret belongs to one task and its token.
// Its lease is renewed, and it survives task restarts and agent restarts.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "engine/consul_vault/agenda.hpp"

namespace drover::consul_vault {

class VaultSecrets {
public:
    void restore(const Json& record);
    void take(Turn& turn, const FetchSecret& input);
    void forget(Turn& turn, const TaskName& task);

private:
    struct Cached {
        std::string token;
        Json answer{};  // null if the secret does not exist
        bool is_dynamic{};
        bool is_renewable{};
        WallTime due{}, ends{};
        WallTime since{};  // the last read or renewal

        [[nodiscard]] bool is_due(WallTime wall) const;
    };
    // The requests to Vault for one secret of one task.
    struct Refresh {
        TaskName task;
        SecretRequest request;
        Token token;

        using Key = std::tuple<TaskName, std::string, std::string>;
        [[nodiscard]] Key key() const { return {task, request.key(), token.secret}; }
    };

    static void find_mount(Turn& turn, const Refresh& refresh);
    static void read(Turn& turn, const Refresh& refresh, const Json& mount);
    static void renew(Turn& turn, const Refresh& refresh, const Cached& held);
    void keep(Turn& turn, const Refresh& refresh, const Cached& held);
    void answer(Turn& turn, const Refresh& refresh, const Cached& held);
    void finish(Turn& turn, const Refresh& refresh, const Result<Secret>& secret);

    std::map<TaskName, std::map<std::string, Cached>> held_;
    // Fetches of the same secret share one refresh, so that Vault generates one credential.
    std::map<Refresh::Key, std::vector<RequestId>> waiting_;
};

}  // namespace drover::consul_vault
