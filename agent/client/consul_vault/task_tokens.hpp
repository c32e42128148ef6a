// Manages the Vault and Consul tokens of tasks. A task keeps its tokens across task restarts and
// agent restarts. The tokens are revoked when the task has ended and will not restart. Use this
// class only on the HTTP loop's thread.
#pragma once

#include <map>

#include "agent/client/consul_vault/logins.hpp"
#include "agent/streams/file_stream.hpp"
#include "engine/client/boundary.hpp"
#include "engine/schema/task.pb.h"

namespace drover::agent::external {

using TaskName = std::pair<std::string, std::string>;  // allocation id and task name

[[nodiscard]] inline TaskName name_of_task(const client::TaskKey& key) {
    return {key.allocation.text(), key.task};
}

class TaskTokens {
public:
    struct Hooks {
        std::function<HasEnded(const Uuid& allocation, const std::string& task)> watch_end;
        std::function<void(const TaskName&)> on_released;
    };
    // Delivers a new Vault token to a running task.
    using HandOver = std::function<Result<void>(const Token&)>;

    TaskTokens(const Context& around, Logins& logins);

    void begin(Hooks hooks);
    // Both functions return the task's existing token if it is still valid, and log in otherwise.
    void obtain_for_vault(const TaskName& name, const schema::Vault& block,
                          const Logins::OnToken& then);
    void obtain_for_consul(const TaskName& name, const ConsulCluster& cluster,
                           const std::string& space, bool is_declared, const Logins::OnToken& then);
    void runs(const client::TaskKey& key, const schema::Vault& block, HandOver hand_over);
    // Call this once the engine knows that the task runs. From then on a new token triggers the
    // change_mode.
    void follow(const client::TaskKey& key);
    void ended(const client::TaskKey& key);
    void release_all();

    // This may be called from any thread.
    [[nodiscard]] std::optional<Token> token_of(const TaskName& name, Product product) const;

private:
    struct TokenEntry {
        TaskName name;
        schema::Vault block{};
        std::optional<Token> vault{}, consul{};  // written only with mutex_ held
        std::optional<std::uint64_t> attempt{};  // set while the task's process runs
        HandOver hand_over{};
        bool is_followed{};
        bool is_undelivered{};  // the running process still has an older Vault token
        HttpLoop::Ticket upkeep{}, end_poll{};
        std::uint64_t round{};  // incremented to invalidate logins that are in flight
        unsigned failures{};
    };
    using TokenEntryPtr = std::shared_ptr<TokenEntry>;

    [[nodiscard]] TokenEntryPtr holder_of(const TaskName& name);
    [[nodiscard]] TokenEntryPtr find(const TaskName& name) const;
    void keep(TokenEntry& holder, const Token& token);
    void save(const TokenEntry& holder) const;
    void await_end(const TokenEntryPtr& holder);
    void poll_for_end(const TokenEntryPtr& holder, const HasEnded& has_ended, unsigned looks);
    void release(const TokenEntryPtr& holder);
    void interrupt(TokenEntry& holder);
    void plan(const TokenEntryPtr& holder);
    void retry(const TokenEntryPtr& holder, const std::string& error);
    void maintain(const TokenEntryPtr& holder);
    void renew(const TokenEntryPtr& holder, std::function<void(bool is_lost, std::string)> then);
    void log_in_to_vault(const TokenEntryPtr& holder, const Logins::OnToken& then);

    const Context& context_;
    Logins& logins_;
    Records records_;
    Hooks hooks_;
    mutable std::mutex mutex_;  // protects token_of(); the loop's thread reads without it
    std::map<TaskName, TokenEntryPtr> holders_;
};

}  // namespace drover::agent::external
