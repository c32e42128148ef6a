// Keeps a task's Vault token valid: renews it, replaces it when it cannot be renewed any more, and
// delivers the new token to the running task. See task_tokens.hpp.
#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/consul_vault/parts.hpp"

namespace drover::consul_vault {
namespace {

constexpr Duration upkeep_pause_max = std::chrono::seconds{15};
constexpr Duration upkeep_pause_min = std::chrono::milliseconds{100};
constexpr std::size_t replaced_tokens_max = 8;

void add_replaced(Turn& turn, std::vector<Token>& replaced, Token token) {
    // A renewal whose response was lost may have extended a token by one TTL.
    std::erase_if(replaced, [&](const Token& one) { return one.life_left(turn.wall) < -one.ttl; });
    replaced.push_back(std::move(token));
    if (replaced.size() <= replaced_tokens_max) return;
    turn.parts.revocations.revoke(turn, replaced.front());
    replaced.erase(replaced.begin());
}

}  // namespace

void TaskTokens::interrupt(Turn& turn, Holder& holder) {
    turn.cancel(holder.upkeep);
    holder.vault_login = 0;
}

void TaskTokens::maintain_after(Turn& turn, Holder& holder, Duration pause) {
    holder.upkeep = turn.after(
        pause, [name = holder.name](Turn& later) { maintain(later, holder_in(later, name)); });
}

void TaskTokens::plan(Turn& turn, Holder& holder) {
    holder.failures = 0;
    const Token& token = *holder.vault;
    if (token.ttl == Duration{} || holder.block.allow_token_expiration()) return;
    const Duration left = token.life_left(turn.wall);
    const Duration pause = token.is_renewable ? left / 2 : left - token.margin();
    maintain_after(turn, holder, std::max(pause, upkeep_pause_min));
}

void TaskTokens::retry(Turn& turn, Holder& holder, const std::string& error) {
    turn.warn("the Vault token of task " + key_of_task(holder.name) +
              " is not renewed yet: " + error);
    Duration pause = pause_after(++holder.failures, upkeep_pause_max);
    const Duration left = holder.vault ? holder.vault->life_left(turn.wall) : Duration{};
    if (left > Duration{}) pause = std::min(pause, std::max(left / 2, upkeep_pause_min));
    maintain_after(turn, holder, pause);
}

void TaskTokens::maintain(Turn& turn, Holder& holder) {
    holder.upkeep = 0;
    if (!holder.vault) return replace_and_deliver(turn, holder);
    const Token& token = *holder.vault;
    if (token.ttl == Duration{} || holder.block.allow_token_expiration())
        return deliver(turn, holder);
    if (!token.is_renewable) {
        if (token.life_left(turn.wall) > token.margin()) return deliver(turn, holder);
        return replace_and_deliver(turn, holder);
    }
    renew(turn, holder, [name = holder.name](Turn& later, const Renewal& renewal) {
        Holder& same = holder_in(later, name);
        if (renewal.is_lost || same.vault->life_left(later.wall) <= Duration{})
            return replace_and_deliver(later, same);
        if (!renewal.error.empty()) {
            SOMETIMES("consul_vault.token_maintenance_fails");
            return retry(later, same, renewal.error);
        }
        deliver(later, same);
    });
}

void TaskTokens::renew(Turn& turn, Holder& holder, const ThenWith<Renewal>& then) {
    const Token& token = *holder.vault;
    const std::int64_t seconds = std::chrono::ceil<std::chrono::seconds>(token.ttl).count();
    const Call call{"PUT", "/v1/auth/token/renew-self", token.secret, token.space,
                    Json::Object{{"increment", seconds}}};
    const auto keep = [name = holder.name, sent_at = turn.wall, then](Turn& later,
                                                                      const Answer& answer) {
        const Json& auth = member(answer.json, "auth");
        if (!answer.ok()) {
            SOMETIMES("consul_vault.renewal_fails");
            return then(later, {answer.is_refusal(), answer.error});
        }
        if (auth.object() == nullptr) return then(later, {false, "Vault's answer holds no lease"});
        Holder& same = holder_in(later, name);
        const Duration granted = seconds_in(auth, "lease_duration");
        same.vault->ends = sent_at + granted;
        // Renewals get shorter as the token nears its maximum TTL, so the token is then replaced
        // instead.
        same.vault->is_renewable =
            truth_in(auth, "renewable") && granted > 2 * same.vault->margin();
        save(later, same);
        then(later, {});
    };
    holder.upkeep = turn.send({Product::vault, holder.block.cluster()}, call, keep);
}

void TaskTokens::replace_vault_token(Turn& turn, Holder& holder, bool needs_delivery,
                                     const OnToken& then) {
    const schema::Vault& block = holder.block;
    const VaultSettings& cluster = turn.settings.vault.at(block.cluster());
    // The previous token's namespace is reused, because a recovered task lacks its job, which may
    // set the namespace.
    std::string space = holder.vault ? holder.vault->space : block.namespace_();
    if (space.empty()) space = cluster.space;
    const EffectId id = holder.vault_login = turn.agenda.new_id();
    const auto keep = [=, name = holder.name](Turn& later, const Result<Token>& token) {
        Holder* const same = find_in(later, name);
        if (same == nullptr || same->vault_login != id) {
            if (token) later.parts.revocations.revoke(later, *token);
            return;
        }
        if (token) {
            if (same->vault) add_replaced(later, same->replaced, std::move(*same->vault));
            same->vault = *token;
            same->is_undelivered = needs_delivery;
            save(later, *same);
        }
        then(later, token);
    };
    log_in_to_vault(turn, block.cluster(), space,
                    block.role().empty() ? cluster.role : block.role(),
                    workload_of_task(holder.name, "vault_" + block.cluster()), keep);
}

// A task that is still starting needs the delivery too, because it has received the old token.
void TaskTokens::replace_and_deliver(Turn& turn, Holder& holder) {
    replace_vault_token(turn, holder, true,
                        [name = holder.name](Turn& later, const Result<Token>& token) {
                            Holder& same = holder_in(later, name);
                            if (!token) return retry(later, same, token.error().message);
                            deliver(later, same);
                        });
}

void TaskTokens::deliver(Turn& turn, Holder& holder) {
    if (!holder.is_undelivered || !holder.is_followed) return plan(turn, holder);
    if (holder.block.disable_file()) return announce_delivery(turn, holder);
    holder.upkeep = turn.agenda.add_effect(
        OnWritten{[name = holder.name](Turn& later, const Result<void>& written) {
            Holder& same = holder_in(later, name);
            if (!written) return retry(later, same, written.error().message);
            if (!same.is_followed) return plan(later, same);
            announce_delivery(later, same);
        }});
    turn.effects.emplace_back(
        WriteToken{holder.upkeep, holder.name, *holder.vault, holder.has_own_root});
}

void TaskTokens::announce_delivery(Turn& turn, Holder& holder) {
    const schema::Vault& block = holder.block;
    client::TaskFilesChanged change{.key = *holder.process,
                                    .restart = block.change_mode() == "restart",
                                    .reason = "Vault: new Vault token acquired"};
    if (block.change_mode() == "signal") change.signals.push_back(block.change_signal());
    if (change.restart || !change.signals.empty()) turn.effects.emplace_back(std::move(change));
    holder.is_undelivered = false;
    save(turn, holder);
    plan(turn, holder);
}

}  // namespace drover::consul_vault
