// See task_tokens.hpp.
#include "agent/client/consul_vault/task_tokens.hpp"

#include <algorithm>
#include <utility>

namespace drover::agent::external {
namespace {

constexpr Duration end_poll_interval_max = std::chrono::seconds{2};
constexpr Duration upkeep_pause_max = std::chrono::seconds{15};
constexpr Duration upkeep_pause_min = std::chrono::milliseconds{100};

std::string key_of_task(const TaskName& name) { return name.first + '/' + name.second; }

Json workload_of_task(const TaskName& name, const std::string& identity) {
    return Json::Object{{"Allocation", name.first}, {"Task", name.second}, {"Identity", identity}};
}

Duration life_left(const Token& token) {
    return token.ttl == Duration{} ? Duration::max() : token.ends - io::wall_now();
}

// A token that cannot be renewed is replaced when this much of its TTL remains.
Duration last_part_of(const Token& token) {
    return std::max<Duration>(token.ttl / 10,
                              std::min<Duration>(token.ttl / 3, std::chrono::seconds{2}));
}

}  // namespace

TaskTokens::TaskTokens(const Context& around, Logins& logins)
    : context_{around}, logins_{logins}, records_{around.folder / "tasks"} {
    for (const Json& record : records_.load_all()) {
        const TokenEntryPtr holder =
            holder_of({text_in(record, "Allocation"), text_in(record, "Task")});
        holder->vault = Token::of(member(record, "Vault"));
        holder->consul = Token::of(member(record, "Consul"));
        holder->is_undelivered = truth_in(record, "Untold");
    }
}

void TaskTokens::begin(Hooks hooks) {
    hooks_ = std::move(hooks);
    for (const auto& [name, holder] : holders_) {
        if (!holder->attempt) await_end(holder);
    }
}

TaskTokens::TokenEntryPtr TaskTokens::find(const TaskName& name) const {
    const auto found = holders_.find(name);
    return found == holders_.end() ? nullptr : found->second;
}

TaskTokens::TokenEntryPtr TaskTokens::holder_of(const TaskName& name) {
    const std::lock_guard lock{mutex_};
    TokenEntryPtr& holder = holders_[name];
    if (!holder) holder = std::make_shared<TokenEntry>(TokenEntry{name});
    return holder;
}

std::optional<Token> TaskTokens::token_of(const TaskName& name, Product product) const {
    const std::lock_guard lock{mutex_};
    const TokenEntryPtr holder = find(name);
    if (!holder) return std::nullopt;
    return product == Product::vault ? holder->vault : holder->consul;
}

void TaskTokens::keep(TokenEntry& holder, const Token& token) {
    {
        const std::lock_guard lock{mutex_};
        (token.product == Product::vault ? holder.vault : holder.consul) = token;
    }
    save(holder);
}

void TaskTokens::save(const TokenEntry& holder) const {
    records_.save(key_of_task(holder.name),
                  Json::Object{{"Allocation", holder.name.first},
                               {"Task", holder.name.second},
                               {"Vault", holder.vault ? holder.vault->json() : Json{}},
                               {"Consul", holder.consul ? holder.consul->json() : Json{}},
                               {"Untold", holder.is_undelivered}});
}

// Only tasks without a running process are watched for their end, because each watch costs time on
// the engine's thread.
void TaskTokens::await_end(const TokenEntryPtr& holder) {
    holder->attempt.reset();
    holder->is_followed = false;
    context_.loop.cancel(holder->end_poll);
    if (!hooks_.watch_end) return;
    const Uuid allocation = Uuid::from_text(holder->name.first).value_or(Uuid{});
    poll_for_end(holder, hooks_.watch_end(allocation, holder->name.second), 0);
}

void TaskTokens::poll_for_end(const TokenEntryPtr& holder, const HasEnded& has_ended,
                              unsigned looks) {
    holder->end_poll = context_.loop.after(pause_after(looks, end_poll_interval_max), [=, this] {
        if (has_ended()) return release(holder);
        poll_for_end(holder, has_ended, looks + 1);
    });
}

void TaskTokens::interrupt(TokenEntry& holder) {
    context_.loop.cancel(std::exchange(holder.upkeep, 0));
    ++holder.round;
}

void TaskTokens::release(const TokenEntryPtr& holder) {
    interrupt(*holder);
    context_.loop.cancel(holder->end_poll);
    if (holder->vault) logins_.retire(*holder->vault);
    if (holder->consul) logins_.retire(*holder->consul);
    if (hooks_.on_released) hooks_.on_released(holder->name);
    records_.remove(key_of_task(holder->name));
    const std::lock_guard lock{mutex_};
    holders_.erase(holder->name);
}

void TaskTokens::release_all() {
    while (!holders_.empty()) release(TokenEntryPtr{holders_.begin()->second});
}

void TaskTokens::obtain_for_consul(const TaskName& name, const ConsulCluster& cluster,
                                   const std::string& space, bool is_declared,
                                   const Logins::OnToken& then) {
    const TokenEntryPtr holder = holder_of(name);
    await_end(holder);
    Json workload = workload_of_task(name, "consul_" + cluster.name);
    workload.set("Declared", is_declared);
    const auto log_in = [=, this, &cluster] {
        logins_.log_in(cluster, space, workload, [=, this](const Result<Token>& token) {
            if (token && find(name) != holder) logins_.retire(*token);
            if (token && find(name) == holder) keep(*holder, *token);
            then(token);
        });
    };
    if (!holder->consul) return log_in();
    const Token kept = *holder->consul;
    if (kept.secret.empty()) return is_declared ? log_in() : then(kept);
    context_.loop.send(cluster.endpoint, {"GET", "/v1/acl/token/self", kept.secret, kept.space},
                       [=](const Answer& answer) {
                           constexpr int token_is_unknown = 403;
                           if (answer.status == token_is_unknown) return log_in();
                           then(kept);
                       });
}

void TaskTokens::obtain_for_vault(const TaskName& name, const schema::Vault& block,
                                  const Logins::OnToken& then) {
    const TokenEntryPtr holder = holder_of(name);
    holder->block = block;
    await_end(holder);
    interrupt(*holder);
    const auto answer = [=, this](const Result<Token>& token) {
        if (token) {
            if (std::exchange(holder->is_undelivered, false)) save(*holder);
            holder->failures = 0;
            plan(holder);
        }
        then(token);
    };
    const auto choose = [=, this](bool is_lost, const std::string&) {
        if (is_lost || life_left(*holder->vault) <= last_part_of(*holder->vault))
            return log_in_to_vault(holder, answer);
        answer(*holder->vault);
    };
    if (!holder->vault) return log_in_to_vault(holder, answer);
    const Token& kept = *holder->vault;
    if (kept.is_renewable && !block.allow_token_expiration()) return renew(holder, choose);
    // This token is never renewed, so only a lookup can detect that it was revoked.
    holder->upkeep =
        context_.loop.send(context_.clusters.vault.at(block.cluster()).endpoint,
                           {"GET", "/v1/auth/token/lookup-self", kept.secret, kept.space},
                           [choose](const Answer& response) { choose(response.is_refusal(), {}); });
}

void TaskTokens::log_in_to_vault(const TokenEntryPtr& holder, const Logins::OnToken& then) {
    const schema::Vault& block = holder->block;
    const VaultCluster& cluster = context_.clusters.vault.at(block.cluster());
    // The previous token's namespace is reused, because a recovered task lacks its job, which may
    // set the namespace.
    std::string space = holder->vault ? holder->vault->space : block.namespace_();
    if (space.empty()) space = cluster.space;
    logins_.log_in(cluster, space, block.role().empty() ? cluster.role : block.role(),
                   workload_of_task(holder->name, "vault_" + cluster.name),
                   [=, this, round = holder->round](const Result<Token>& token) {
                       if (holder->round != round) {
                           if (token) logins_.retire(*token);
                           return;
                       }
                       if (token) {
                           holder->is_undelivered = holder->attempt.has_value();
                           keep(*holder, *token);
                       }
                       then(token);
                   });
}

void TaskTokens::renew(const TokenEntryPtr& holder,
                       std::function<void(bool is_lost, std::string)> then) {
    const Token token = *holder->vault;
    const std::int64_t seconds = std::chrono::ceil<std::chrono::seconds>(token.ttl).count();
    const Call call{"PUT", "/v1/auth/token/renew-self", token.secret, token.space,
                    Json::Object{{"increment", seconds}}};
    const Endpoint& endpoint = context_.clusters.vault.at(holder->block.cluster()).endpoint;
    holder->upkeep = context_.loop.send(
        endpoint, call, [=, this, sent_at = io::wall_now()](const Answer& answer) {
            const Json& auth = member(answer.json, "auth");
            if (!answer.ok()) return then(answer.is_refusal(), answer.error);
            if (auth.object() == nullptr) return then(false, "Vault's answer holds no lease");
            Token renewed = token;
            const Duration granted = seconds_in(auth, "lease_duration");
            renewed.ends = sent_at + granted;
            // Renewals get shorter as the token nears its maximum TTL, so the token is then
            // replaced instead.
            renewed.is_renewable = truth_in(auth, "renewable") && granted > 2 * last_part_of(token);
            keep(*holder, renewed);
            then(false, {});
        });
}

void TaskTokens::runs(const client::TaskKey& key, const schema::Vault& block, HandOver hand_over) {
    const TokenEntryPtr holder = find(name_of_task(key));
    if (!holder) return;
    context_.loop.cancel(holder->end_poll);
    holder->attempt = key.attempt;
    holder->hand_over = std::move(hand_over);
    holder->block = block;
}

void TaskTokens::follow(const client::TaskKey& key) {
    const TokenEntryPtr holder = find(name_of_task(key));
    if (!holder || holder->attempt != key.attempt) return;
    holder->is_followed = true;
    if (!holder->vault || !context_.clusters.vault.contains(holder->block.cluster())) return;
    // A token that was restored after an agent restart has no renewal scheduled yet.
    if (holder->is_undelivered || holder->upkeep == 0) {
        interrupt(*holder);
        maintain(holder);
    }
}

void TaskTokens::ended(const client::TaskKey& key) {
    const TokenEntryPtr holder = find(name_of_task(key));
    if (holder && holder->attempt == key.attempt) await_end(holder);
}

void TaskTokens::plan(const TokenEntryPtr& holder) {
    const Token& token = *holder->vault;
    if (token.ttl == Duration{} || holder->block.allow_token_expiration()) return;
    const Duration left = life_left(token);
    const Duration pause = token.is_renewable ? left / 2 : left - last_part_of(token);
    holder->upkeep =
        context_.loop.after(std::max(pause, upkeep_pause_min), [=, this] { maintain(holder); });
}

void TaskTokens::retry(const TokenEntryPtr& holder, const std::string& error) {
    context_.warnings.warn("the Vault token of task " + key_of_task(holder->name) +
                           " is not renewed yet: " + error);
    Duration pause = pause_after(++holder->failures, upkeep_pause_max);
    if (const Duration left = life_left(*holder->vault); left > Duration{})
        pause = std::min(pause, std::max(left / 2, upkeep_pause_min));
    holder->upkeep = context_.loop.after(pause, [=, this] { maintain(holder); });
}

void TaskTokens::maintain(const TokenEntryPtr& holder) {
    holder->upkeep = 0;
    const auto go_on = [=, this] {
        if (holder->is_undelivered && holder->is_followed) {
            if (const auto response = holder->hand_over(*holder->vault); !response)
                return retry(holder, response.error().message);
            holder->is_undelivered = false;
            save(*holder);
        }
        holder->failures = 0;
        plan(holder);
    };
    const auto replace = [=, this] {
        log_in_to_vault(holder, [=, this](const Result<Token>& token) {
            if (!token) return retry(holder, token.error().message);
            // The flag is set here too, because a task that is still starting has received the old
            // token.
            holder->is_undelivered = true;
            go_on();
        });
    };
    const Token& token = *holder->vault;
    if (token.ttl == Duration{} || holder->block.allow_token_expiration()) return go_on();
    if (!token.is_renewable) return life_left(token) <= last_part_of(token) ? replace() : go_on();
    renew(holder, [=, this](bool is_lost, const std::string& error) {
        if (is_lost || life_left(*holder->vault) <= Duration{}) return replace();
        if (!error.empty()) return retry(holder, error);
        go_on();
    });
}

}  // namespace drover::agent::external
