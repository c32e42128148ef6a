// Holds the Vault and Consul tokens of tasks. A task keeps its tokens across task restarts and
// agent restarts. The tokens are revoked when the task has ended and will not restart.
// vault_renewal.cpp keeps a Vault token valid in between.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "engine/base/invariant.hpp"
#include "engine/consul_vault/logins.hpp"

namespace drover::consul_vault {

class TaskTokens {
public:
    void restore(const Json& record);
    // Starts to watch the restored tasks for their end.
    void begin(Turn& turn);
    // Both functions return the task's existing token if it is still valid, and log in otherwise.
    // `then` is not called if the function is called again, or if the task ends first.
    void obtain_for_vault(Turn& turn, const TaskName& name, const schema::Vault& block,
                          const OnToken& then);
    void obtain_for_consul(Turn& turn, const TaskName& name, const ConsulUse& use,
                           const OnToken& then);
    void take(Turn& turn, const ProcessStarted& input);
    void take(Turn& turn, const ProcessFollowed& input);
    void take(Turn& turn, const ProcessEnded& input);
    void release_all(Turn& turn);

    [[nodiscard]] std::optional<Token> token_of(const TaskName& name, Product product) const;
    [[nodiscard]] std::optional<Token> mesh_token_of(const TaskName& name) const {
        return holders_.contains(name) ? holders_.at(name).mesh : std::nullopt;
    }

    [[nodiscard]] BrokenInvariant broken_invariant(const Agenda& agenda) const;

private:
    struct Holder {
        TaskName name;
        schema::Vault block{};
        std::optional<Token> vault{}, consul{};
        // The token of a registration ends with it, which a proxy may outlive. So the task has its
        // own.
        std::optional<Token> mesh{};
        // Earlier Vault tokens that may still be valid. The task may use their leases until it has
        // read new secrets, so they are revoked only when it ends.
        std::vector<Token> replaced{};
        std::optional<client::TaskKey> process{};  // set while the task's process runs
        bool has_own_root{};
        bool is_followed{};
        bool is_undelivered{};  // the running process still has an older Vault token
        // The next timer or effect that keeps the Vault token valid. It is cancelled before the
        // holder is removed, so its continuation always finds the holder.
        EffectId upkeep{};
        EffectId end_watch{};
        // A login is never cancelled, so that its token can be revoked. These are the ids of the
        // logins whose tokens are still wanted.
        EffectId vault_login{}, consul_login{};
        unsigned failures{};

        std::optional<Token>& slot_for(const ConsulUse& use) {
            return use.service.is_null() ? consul : mesh;
        }
    };
    struct Renewal {
        bool is_lost{};  // Vault no longer accepts the token
        std::string error{};
    };

    [[nodiscard]] static Holder& holder_in(Turn& turn, const TaskName& name);
    [[nodiscard]] static Holder* find_in(Turn& turn, const TaskName& name);
    [[nodiscard]] Holder& add(const TaskName& name);
    static void save(Turn& turn, const Holder& holder);
    static void await_end(Turn& turn, Holder& holder);
    void release(Turn& turn, const TaskName& name);
    static void replace_consul_token(Turn& turn, Holder& holder, const ConsulUse& use,
                                     const OnToken& then);

    // ---- vault_renewal.cpp
    static void interrupt(Turn& turn, Holder& holder);
    static void plan(Turn& turn, Holder& holder);
    static void retry(Turn& turn, Holder& holder, const std::string& error);
    static void maintain(Turn& turn, Holder& holder);
    static void maintain_after(Turn& turn, Holder& holder, Duration pause);
    static void replace_and_deliver(Turn& turn, Holder& holder);
    static void deliver(Turn& turn, Holder& holder);
    static void announce_delivery(Turn& turn, Holder& holder);
    static void renew(Turn& turn, Holder& holder, const ThenWith<Renewal>& then);
    static void replace_vault_token(Turn& turn, Holder& holder, bool needs_delivery,
                                    const OnToken& then);

    std::map<TaskName, Holder> holders_;
    bool has_begun_{};
};

[[nodiscard]] std::string key_of_task(const TaskName& name);
[[nodiscard]] Json workload_of_task(const TaskName& name, const std::string& identity);

}  // namespace drover::consul_vault
