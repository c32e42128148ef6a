#include "engine/consul_vault/task_starts.hpp"

#include <utility>

#include "engine/consul_vault/parts.hpp"

namespace drover::consul_vault {
namespace {

constexpr Duration login_pause_max = std::chrono::seconds{15};

}  // namespace

void TaskStarts::take(Turn& turn, const LogIn& input) {
    starts_.emplace(input.id, Start{input.task, input.needs});
    if (auto error = missing_cluster(input.needs, turn.settings))
        return finish(turn, {input.id, std::move(*error)});
    attempt(turn, input.id);
}

void TaskStarts::take(Turn& turn, const CancelLogin& input) {
    const auto found = starts_.find(input.id);
    if (found == starts_.end()) return;
    const bool lacks_token = found->second.open.consul || found->second.open.vault;
    finish(turn,
           {input.id, lacks_token ? "the login was given up" : "the start was given up", true});
}

void TaskStarts::finish(Turn& turn, LoginEnded end) {
    if (starts_.erase(end.id) != 0) turn.effects.emplace_back(std::move(end));
}

void TaskStarts::attempt(Turn& turn, RequestId id) {
    const auto found = starts_.find(id);
    if (found == starts_.end()) return;
    // The start is copied, because the continuation may run at once and remove it.
    const Start start = found->second;
    const auto then = [id](Turn& later, const Result<Token>& token) {
        later.parts.starts.on_token(later, id, token);
    };
    TaskTokens& tokens = turn.parts.tokens;
    if (start.open.consul)
        return tokens.obtain_for_consul(turn, start.task, *start.open.consul, then);
    if (start.open.vault) return tokens.obtain_for_vault(turn, start.task, *start.open.vault, then);
    if (!start.open.mesh) return finish(turn, {id});
    join_mesh(turn, id, start.task);
}

void TaskStarts::on_token(Turn& turn, RequestId id, const Result<Token>& token) {
    const auto found = starts_.find(id);
    if (found == starts_.end()) return;
    Start& start = found->second;
    const bool goes_without = !token && token.error().code == Errc::permission_denied &&
                              start.open.consul && start.open.consul->is_optional;
    if (goes_without)
        turn.effects.emplace_back(
            LoginDelayed{id, "Templates cannot read Consul: " + token.error().message});
    if (token || goes_without) {
        if (!std::exchange(start.open.consul, std::nullopt)) start.open.vault.reset();
        start.failures = 0;
        return attempt(turn, id);
    }
    const std::string product = start.open.consul ? "Consul" : "Vault";
    const std::string& error = token.error().message;
    if (token.error().code == Errc::permission_denied)
        return finish(turn, {id, product + ": " + error});
    if (++start.failures == 1)
        turn.effects.emplace_back(
            LoginDelayed{id, "Waiting for a " + product + " token: " + error});
    turn.after(pause_after(start.failures, login_pause_max),
               [id](Turn& later) { later.parts.starts.attempt(later, id); });
}

}  // namespace drover::consul_vault
