// The Vault and Consul tokens of tasks. A task keeps its tokens across its own restarts and the
// agent's, and they are revoked when it has ended for good. It lives on the loop.
#pragma once

#include <map>

#include "agent/client/consul_vault/logins.hpp"
#include "agent/streams/file_stream.hpp"
#include "engine/client/boundary.hpp"
#include "engine/schema/task.pb.h"

namespace drover::agent::external {

using TaskName = std::pair<std::string, std::string>;  // the allocation's id, and the task

[[nodiscard]] inline TaskName name_of_task(const client::TaskKey& key) {
    return {key.allocation.text(), key.task};
}

class TaskTokens {
public:
    struct Hooks {
        std::function<HasEnded(const Uuid& allocation, const std::string& task)> watch_end;
        std::function<void(const TaskName&)> on_released;
    };
    // Gives a task that runs its new Vault token.
    using HandOver = std::function<Result<void>(const Token&)>;

    TaskTokens(const Surroundings& around, Logins& logins);

    void begin(Hooks hooks);
    // Both answer with the token that the task has, if it is still good, and log in otherwise.
    void obtain_for_vault(const TaskName& name, const schema::Vault& block,
                          const Logins::OnToken& then);
    void obtain_for_consul(const TaskName& name, const ConsulCluster& cluster,
                           const std::string& space, bool is_declared, const Logins::OnToken& then);
    void runs(const client::TaskKey& key, const schema::Vault& block, HandOver hand_over);
    // The engine knows that it runs, and so heeds its change_mode.
    void follow(const client::TaskKey& key);
    void ended(const client::TaskKey& key);
    void release_all();

    // From any thread.
    [[nodiscard]] std::optional<Token> token_of(const TaskName& name, Product product) const;

private:
    struct Holder {
        TaskName name;
        schema::Vault block{};
        std::optional<Token> vault{}, consul{};  // changed with the mutex held
        std::optional<std::uint64_t> attempt{};  // of the process that runs
        HandOver hand_over{};
        bool is_followed{};
        bool is_untold{};  // the process has an older Vault token
        HttpLoop::Ticket upkeep{}, end_look{};
        std::uint64_t round{};  // a login that an earlier round began is of no use
        unsigned failures{};
    };
    using HolderPtr = std::shared_ptr<Holder>;

    [[nodiscard]] HolderPtr holder_of(const TaskName& name);
    [[nodiscard]] HolderPtr find(const TaskName& name) const;
    void keep(Holder& holder, const Token& token);
    void save(const Holder& holder) const;
    void await_end(const HolderPtr& holder);
    void look_for_end(const HolderPtr& holder, const HasEnded& has_ended, unsigned looks);
    void release(const HolderPtr& holder);
    void interrupt(Holder& holder);
    void plan(const HolderPtr& holder);
    void retry(const HolderPtr& holder, const std::string& trouble);
    void keep_up(const HolderPtr& holder);
    void renew(const HolderPtr& holder, std::function<void(bool is_lost, std::string)> then);
    void log_in_to_vault(const HolderPtr& holder, const Logins::OnToken& then);

    const Surroundings& around_;
    Logins& logins_;
    Records records_;
    Hooks hooks_;
    mutable std::mutex mutex_;  // for token_of(): the loop reads without it
    std::map<TaskName, HolderPtr> holders_;
};

}  // namespace drover::agent::external
