#include "engine/consul_vault/task_tokens.hpp"

#include <utility>

#include "engine/consul_vault/parts.hpp"

namespace drover::consul_vault {

std::string key_of_task(const TaskName& name) { return name.first + '/' + name.second; }

Json workload_of_task(const TaskName& name, const std::string& identity) {
    return Json::Object{{"Allocation", name.first}, {"Task", name.second}, {"Identity", identity}};
}

void TaskTokens::restore(const Json& record) {
    Holder& holder = add({text_in(record, "Allocation"), text_in(record, "Task")});
    holder.vault = Token::of(member(record, "Vault"));
    holder.consul = Token::of(member(record, "Consul"));
    holder.mesh = Token::of(member(record, "Mesh"));
    holder.is_undelivered = truth_in(record, "Untold");
    for (const Json& one : items_of(member(record, "Replaced"))) {
        if (const auto token = Token::of(one)) holder.replaced.push_back(*token);
    }
}

void TaskTokens::save(Turn& turn, const Holder& holder) {
    Json::Array replaced;
    for (const Token& token : holder.replaced) replaced.push_back(token.json());
    turn.save(RecordKind::task, key_of_task(holder.name),
              Json::Object{{"Allocation", holder.name.first},
                           {"Task", holder.name.second},
                           {"Vault", holder.vault ? holder.vault->json() : Json{}},
                           {"Consul", holder.consul ? holder.consul->json() : Json{}},
                           {"Mesh", holder.mesh ? holder.mesh->json() : Json{}},
                           {"Untold", holder.is_undelivered},
                           {"Replaced", std::move(replaced)}});
}

void TaskTokens::begin(Turn& turn) {
    has_begun_ = true;
    for (auto& [name, holder] : holders_) {
        if (!holder.process) await_end(turn, holder);
    }
}

TaskTokens::Holder& TaskTokens::add(const TaskName& name) {
    return holders_.try_emplace(name, Holder{name}).first->second;
}

TaskTokens::Holder& TaskTokens::holder_in(Turn& turn, const TaskName& name) {
    return turn.parts.tokens.holders_.at(name);
}

TaskTokens::Holder* TaskTokens::find_in(Turn& turn, const TaskName& name) {
    auto& holders = turn.parts.tokens.holders_;
    const auto found = holders.find(name);
    return found == holders.end() ? nullptr : &found->second;
}

std::optional<Token> TaskTokens::token_of(const TaskName& name, Product product) const {
    const auto found = holders_.find(name);
    if (found == holders_.end()) return std::nullopt;
    return product == Product::vault ? found->second.vault : found->second.consul;
}

// Only tasks without a running process are watched for their end, because each watch costs time in
// every step of the client engine.
void TaskTokens::await_end(Turn& turn, Holder& holder) {
    holder.process.reset();
    holder.is_followed = false;
    turn.cancel(holder.end_watch);
    if (!turn.parts.tokens.has_begun_) return;
    holder.end_watch = turn.agenda.add_effect(
        Then{[name = holder.name](Turn& later) { later.parts.tokens.release(later, name); }});
    turn.effects.emplace_back(WatchTaskEnd{holder.end_watch, holder.name});
}

void TaskTokens::release(Turn& turn, const TaskName& name) {
    Holder holder = std::move(holders_.extract(name).mapped());
    turn.cancel(holder.upkeep);
    turn.cancel(holder.end_watch);
    Revocations& revocations = turn.parts.revocations;
    for (const Token& token : holder.replaced) revocations.revoke(turn, token);
    if (holder.vault) revocations.revoke(turn, *holder.vault);
    if (holder.consul) revocations.revoke(turn, *holder.consul);
    if (holder.mesh) revocations.revoke(turn, *holder.mesh);
    turn.parts.secrets.forget(turn, holder.name);
    turn.remove(RecordKind::task, key_of_task(holder.name));
}

void TaskTokens::release_all(Turn& turn) {
    while (!holders_.empty()) release(turn, TaskName{holders_.begin()->first});
}

void TaskTokens::replace_consul_token(Turn& turn, Holder& holder, const ConsulUse& use,
                                      const OnToken& then) {
    Json workload = use.service.is_null() ? workload_of_task(holder.name, "consul_" + use.cluster)
                                          : use.service;
    workload.set("Declared", use.is_declared);
    const auto keep = [name = holder.name, id = holder.consul_login, use, then](
                          Turn& later, const Result<Token>& token) {
        Holder* const same = find_in(later, name);
        if (same == nullptr || same->consul_login != id) {
            if (token) later.parts.revocations.revoke(later, *token);
            return;
        }
        if (token) {
            same->slot_for(use) = *token;
            save(later, *same);
        }
        then(later, token);
    };
    log_in_to_consul(turn, use.cluster, use.space, workload, keep);
}

void TaskTokens::obtain_for_consul(Turn& turn, const TaskName& name, const ConsulUse& use,
                                   const OnToken& then) {
    Holder& holder = add(name);
    await_end(turn, holder);
    const EffectId id = holder.consul_login = turn.agenda.new_id();
    const std::optional<Token>& held = holder.slot_for(use);
    if (!held || (held->secret.empty() && use.is_declared))
        return replace_consul_token(turn, holder, use, then);
    const Token kept = *held;
    if (kept.secret.empty()) return then(turn, kept);
    turn.send({Product::consul, use.cluster},
              {"GET", "/v1/acl/token/self", kept.secret, kept.space},
              [=](Turn& later, const Answer& answer) {
                  constexpr int token_is_unknown = 403;
                  Holder* const same = find_in(later, name);
                  if (same == nullptr || same->consul_login != id) return;
                  if (answer.status != token_is_unknown) return then(later, kept);
                  replace_consul_token(later, *same, use, then);
              });
}

void TaskTokens::obtain_for_vault(Turn& turn, const TaskName& name, const schema::Vault& block,
                                  const OnToken& then) {
    Holder& holder = add(name);
    holder.block = block;
    await_end(turn, holder);
    interrupt(turn, holder);
    const auto finish = [=](Turn& later, const Result<Token>& token) {
        if (token) {
            Holder& same = holder_in(later, name);
            if (std::exchange(same.is_undelivered, false)) save(later, same);
            plan(later, same);
        }
        then(later, token);
    };
    const auto choose = [=](Turn& later, const Renewal& renewal) {
        Holder& same = holder_in(later, name);
        if (renewal.is_lost || same.vault->life_left(later.wall) <= same.vault->margin())
            return replace_vault_token(later, same, false, finish);
        finish(later, *same.vault);
    };
    if (!holder.vault) return replace_vault_token(turn, holder, false, finish);
    const Token& kept = *holder.vault;
    if (kept.is_renewable && !block.allow_token_expiration()) return renew(turn, holder, choose);
    // This token is never renewed, so only a lookup can detect that it was revoked.
    holder.upkeep = turn.send(
        {Product::vault, block.cluster()},
        {"GET", "/v1/auth/token/lookup-self", kept.secret, kept.space},
        [choose](Turn& later, const Answer& answer) { choose(later, {answer.is_refusal()}); });
}

void TaskTokens::take(Turn& turn, const ProcessStarted& input) {
    // A recovered task has no holder if the previous agent could not save its record.
    if (turn.settings.vault.contains(input.block.cluster())) (void)add(name_of_task(input.key));
    const auto found = holders_.find(name_of_task(input.key));
    if (found == holders_.end()) return;
    Holder& holder = found->second;
    turn.cancel(holder.end_watch);
    holder.process = input.key;
    holder.has_own_root = input.has_own_root;
    holder.block = input.block;
}

void TaskTokens::take(Turn& turn, const ProcessFollowed& input) {
    const auto found = holders_.find(name_of_task(input.key));
    if (found == holders_.end() || found->second.process != input.key) return;
    Holder& holder = found->second;
    holder.is_followed = true;
    if (!turn.settings.vault.contains(holder.block.cluster())) return;
    if (!holder.vault && holder.block.allow_token_expiration()) return;
    // A token that was restored after an agent restart has no renewal scheduled yet.
    if (holder.is_undelivered || holder.upkeep == 0) {
        interrupt(turn, holder);
        maintain(turn, holder);
    }
}

void TaskTokens::take(Turn& turn, const ProcessEnded& input) {
    const auto found = holders_.find(name_of_task(input.key));
    if (found != holders_.end() && found->second.process == input.key)
        await_end(turn, found->second);
}

}  // namespace drover::consul_vault
