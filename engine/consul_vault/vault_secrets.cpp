#include "engine/consul_vault/vault_secrets.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/percent_encoding.hpp"
#include "engine/consul_vault/parts.hpp"

namespace drover::consul_vault {
namespace {

using std::chrono::seconds;

constexpr Duration static_secret_life = std::chrono::minutes{5};
constexpr Duration missing_secret_pause = seconds{2};
constexpr Duration poll_interval_max = seconds{5};
constexpr std::size_t secrets_of_task_max = 1024;
constexpr int no_such_secret = 404;

// Templates poll the cache this often. The leases of a replaced token end with it, so the secrets
// must be read again within the token's margin.
Duration poll_interval_for(const Token& token) {
    return token.ttl == Duration{} ? poll_interval_max
                                   : std::min(poll_interval_max, token.margin() / 2);
}

std::string key_of_secret(const TaskName& task, const std::string& request) {
    return task.first + '/' + task.second + '/' + request;
}

// If the secret is itself a token, its lease is in the `auth` member.
const Json& lease_in(const Json& answer) {
    return member(answer, "auth").object() != nullptr ? member(answer, "auth") : answer;
}

bool has_lease(const Json& answer) {
    return !text_in(answer, "lease_id").empty() || member(answer, "auth").object() != nullptr;
}

// Returns how long the secret stays valid.
Duration life_of_secret(const Json& answer, WallTime now) {
    constexpr std::int64_t second_max = 9'000'000'000;  // small enough to fit into a WallTime
    const Json& data = member(answer, "data");
    if (const auto end = number_in(data, "expiration"); end > 0 && data.find("certificate"))
        return std::max<Duration>(WallTime{} + seconds{std::min(end, second_max)} - now,
                                  seconds{1});
    // An AppRole secret ID expires although it has no lease.
    if (const Duration ttl = seconds_in(data, "secret_id_ttl");
        ttl > Duration{} && data.find("secret_id") && !has_lease(answer))
        return ttl;
    const Duration lease = seconds_in(lease_in(answer), "lease_duration");
    return lease > Duration{} ? lease : static_secret_life;
}

Duration pause_of_secret(const Json& answer, Duration life, bool is_renewable) {
    const Json& data = member(answer, "data");
    // The password of a static role rotates at a known time, so it is read again just after that.
    if (data.find("ttl") && (data.find("rotation_period") || data.find("rotation_schedule")))
        return seconds_in(data, "ttl") + seconds{1};
    return is_renewable ? life / 2 : life / 10 * 9;
}

// KV version 2 serves secrets below data/ and listings below metadata/.
std::string path_in_version_2(const SecretRequest& request, std::string mount) {
    if (!mount.ends_with('/')) mount += '/';
    if (!(request.path + '/').starts_with(mount)) return request.path;
    const std::string rest = request.path.substr(std::min(mount.size(), request.path.size()));
    const bool is_list = request.kind == SecretRequest::Kind::list;
    if (rest.starts_with("metadata/") || (is_list && rest == "metadata") ||
        (!is_list && (rest.starts_with("data/") || rest.starts_with("subkeys/"))))
        return request.path;
    return mount + (is_list ? "metadata/" : "data/") + rest;
}

}  // namespace

// A clock that was set far back would reach `due` only after the secret has expired.
bool VaultSecrets::Cached::is_due(WallTime wall) const {
    return wall >= due || since - wall > std::max(ends - due, Duration{}) / 2;
}

// "Wish" holds the request. Release 0.3.0 reads and writes the key under that name.
void VaultSecrets::restore(const Json& record) {
    const TaskName task{text_in(record, "Allocation"), text_in(record, "Task")};
    held_[task][text_in(record, "Wish")] = {text_in(record, "Token"),
                                            member(record, "Answer"),
                                            true,
                                            truth_in(record, "Renewable"),
                                            WallTime{number_in(record, "Due")},
                                            WallTime{number_in(record, "Ends")},
                                            WallTime{number_in(record, "Since")}};
}

// The leases need no revocation, because Vault revokes them together with the task's token.
void VaultSecrets::forget(Turn& turn, const TaskName& task) {
    for (const auto& [request, held] : held_[task]) {
        if (held.is_dynamic) turn.remove(RecordKind::lease, key_of_secret(task, request));
    }
    held_.erase(task);
}

void VaultSecrets::take(Turn& turn, const FetchSecret& input) {
    const auto token = turn.parts.tokens.token_of(input.task, Product::vault);
    if (!token || !turn.settings.has(token->issuer())) {
        turn.effects.emplace_back(SecretFetched{
            input.id, fail(Errc::permission_denied, "the task has no Vault token; restart it")});
        return;
    }
    const Refresh refresh{input.task, input.request, *token};
    std::vector<RequestId>& waiting = waiting_[refresh.key()];
    waiting.push_back(input.id);
    if (waiting.size() > 1) return;
    const auto& of_task = held_[input.task];
    const auto found = of_task.find(input.request.key());
    if (found == of_task.end()) return find_mount(turn, refresh);
    const Cached& held = found->second;
    if (held.token != token->secret) {
        // Vault revokes leases with their token, but a certificate without a lease stays valid.
        const bool outlives_token = held.is_dynamic && !has_lease(held.answer) &&
                                    member(held.answer, "data").find("certificate") != nullptr;
        if (!outlives_token || held.is_due(turn.wall)) return find_mount(turn, refresh);
    }
    if (input.is_first && !held.is_dynamic) return find_mount(turn, refresh);
    if (!held.is_due(turn.wall)) return answer(turn, refresh, held);
    if (held.is_renewable) return renew(turn, refresh, held);
    find_mount(turn, refresh);
}

void VaultSecrets::finish(Turn& turn, const Refresh& refresh, const Result<Secret>& secret) {
    const auto waiting = waiting_.extract(refresh.key());
    for (const RequestId id : waiting.mapped())
        turn.effects.emplace_back(SecretFetched{id, secret});
}

void VaultSecrets::answer(Turn& turn, const Refresh& refresh, const Cached& held) {
    const Duration pause =
        std::clamp(held.due - turn.wall, Duration{}, poll_interval_for(refresh.token));
    finish(turn, refresh, Secret{held.answer, pause});
}

void VaultSecrets::keep(Turn& turn, const Refresh& refresh, const Cached& held) {
    const auto token = turn.parts.tokens.token_of(refresh.task, Product::vault);
    if (!token || token->secret != held.token) return answer(turn, refresh, held);
    const std::string request = refresh.request.key();
    auto& of_task = held_[refresh.task];
    if (of_task.size() >= secrets_of_task_max && !of_task.contains(request)) {
        const auto oldest =
            std::ranges::min_element(of_task, {}, [](const auto& one) { return one.second.due; });
        turn.remove(RecordKind::lease, key_of_secret(refresh.task, oldest->first));
        of_task.erase(oldest);
    }
    const bool was_dynamic = std::exchange(of_task[request], held).is_dynamic;
    if (held.is_dynamic) {
        turn.save(RecordKind::lease, key_of_secret(refresh.task, request),
                  Json::Object{{"Allocation", refresh.task.first},
                               {"Task", refresh.task.second},
                               {"Wish", request},
                               {"Token", held.token},
                               {"Answer", held.answer},
                               {"Renewable", held.is_renewable},
                               {"Due", held.due.value()},
                               {"Ends", held.ends.value()},
                               {"Since", held.since.value()}});
    } else if (was_dynamic) {
        turn.remove(RecordKind::lease, key_of_secret(refresh.task, request));
    }
    answer(turn, refresh, held);
}

void VaultSecrets::renew(Turn& turn, const Refresh& refresh, const Cached& held) {
    const Json& lease = lease_in(held.answer);
    const std::string own_token = text_in(lease, "client_token");
    Call call{"PUT", "/v1/auth/token/renew-self", own_token, refresh.token.space,
              Json::Object{{"increment", number_in(lease, "lease_duration")}}};
    if (own_token.empty()) {
        call.target = "/v1/sys/leases/renew";
        call.token = refresh.token.secret;
        call.body.set("lease_id", text_in(lease, "lease_id"));
    }
    const Duration life = seconds_in(lease, "lease_duration");
    const auto then = [=, sent_at = turn.wall](Turn& later, const Answer& response) {
        Cached renewed = held;
        if (!response.ok()) {
            if (response.is_refusal() || later.wall >= held.ends) return find_mount(later, refresh);
            later.warn("a lease is not renewed yet: " + response.error);
            renewed.due = later.wall + std::clamp<Duration>((held.ends - sent_at) / 4, seconds{1},
                                                            std::chrono::minutes{1});
            return later.parts.secrets.answer(later, refresh, renewed);
        }
        // Renewals get shorter as a lease nears its maximum TTL. The secret is then read again
        // instead of being renewed.
        const Duration granted = seconds_in(lease_in(response.json), "lease_duration");
        renewed.is_renewable = truth_in(lease_in(response.json), "renewable") && granted > life / 2;
        renewed.since = sent_at;
        renewed.ends = sent_at + granted;
        renewed.due = sent_at + granted / 2;
        later.parts.secrets.keep(later, refresh, renewed);
    };
    turn.send(refresh.token.issuer(), call, then);
}

void VaultSecrets::find_mount(Turn& turn, const Refresh& refresh) {
    const Call call{"GET",
                    "/v1/sys/internal/ui/mounts/" + percent_encoded(refresh.request.path, "/"),
                    refresh.token.secret, refresh.token.space};
    turn.send(refresh.token.issuer(), call, [refresh](Turn& later, const Answer& response) {
        // If Vault denies the mount lookup, the path is used as written.
        if (response.ok() || response.is_refusal())
            return read(later, refresh, member(response.json, "data"));
        later.parts.secrets.finish(later, refresh, response.failure());
    });
}

void VaultSecrets::read(Turn& turn, const Refresh& refresh, const Json& mount) {
    const SecretRequest& request = refresh.request;
    const bool is_version_2 = text_in(member(mount, "options"), "version") == "2";
    const bool is_write = request.kind == SecretRequest::Kind::write;
    const std::string path =
        is_version_2 ? path_in_version_2(request, text_in(mount, "path")) : request.path;
    const std::string query = request.query.empty() ? "" : "?" + request.query;
    Call call{is_write ? "PUT" : "GET", "/v1/" + percent_encoded(path, "/") + query,
              refresh.token.secret, refresh.token.space};
    if (is_write)
        call.body = is_version_2 ? Json{Json::Object{{"data", request.data}}} : request.data;
    const auto then = [refresh, is_write, sent_at = turn.wall](Turn& later,
                                                               const Answer& response) {
        VaultSecrets& self = later.parts.secrets;
        Cached held{.token = refresh.token.secret, .since = sent_at};
        if (response.status == no_such_secret && !is_write) {
            const bool is_list = refresh.request.kind == SecretRequest::Kind::list;
            if (is_list) held.answer = Json::Object{};
            held.due = sent_at + (is_list ? static_secret_life : missing_secret_pause);
            return self.keep(later, refresh, held);
        }
        if (!response.ok()) return self.finish(later, refresh, response.failure());
        if (!is_write && response.json.object() == nullptr)
            return self.finish(later, refresh,
                               fail(Errc::corrupt, "Vault's answer holds no secret"));
        held.answer = response.json.object() != nullptr ? response.json : Json{Json::Object{}};
        held.is_dynamic = is_write || has_lease(response.json);
        held.is_renewable =
            has_lease(response.json) && truth_in(lease_in(response.json), "renewable");
        const Duration life = life_of_secret(response.json, sent_at);
        held.ends = sent_at + life;
        held.due = sent_at + pause_of_secret(response.json, life, held.is_renewable);
        self.keep(later, refresh, held);
    };
    turn.send(refresh.token.issuer(), call, then);
}

}  // namespace drover::consul_vault
