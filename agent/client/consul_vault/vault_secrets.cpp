// See vault_secrets.hpp.
#include "agent/client/consul_vault/vault_secrets.hpp"

#include <algorithm>
#include <utility>

namespace drover::agent::external {
namespace {

using std::chrono::seconds;

constexpr Duration static_secret_life = std::chrono::minutes{5};
constexpr Duration missing_secret_pause = seconds{2};
// Templates poll the cache this often, so that their secrets are read again soon after the token is
// replaced.
constexpr Duration token_poll_interval = seconds{5};
constexpr std::size_t secrets_of_task_max = 1024;
constexpr int no_such_secret = 404;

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
    if ((rest + '/').starts_with("metadata/") ||
        (!is_list && (rest.starts_with("data/") || rest.starts_with("subkeys/"))))
        return request.path;
    return mount + (is_list ? "metadata/" : "data/") + rest;
}

}  // namespace

std::string SecretRequest::key() const {
    return schema::print_json(Json::Array{static_cast<int>(kind), path, query, data});
}

VaultSecrets::VaultSecrets(const Context& around, const Logins& logins, const TaskTokens& tokens)
    : context_{around}, logins_{logins}, tokens_{tokens}, records_{around.folder / "leases"} {
    for (const Json& record : records_.load_all()) {
        const TaskName task{text_in(record, "Allocation"), text_in(record, "Task")};
        held_[task][text_in(record, "Wish")] = {text_in(record, "Token"),
                                                member(record, "Answer"),
                                                true,
                                                truth_in(record, "Renewable"),
                                                WallTime{number_in(record, "Due")},
                                                WallTime{number_in(record, "Ends")}};
    }
}

// The leases need no revocation, because Vault revokes them together with the task's token.
void VaultSecrets::forget(const TaskName& task) {
    for (const auto& [request, held] : held_[task]) records_.remove(key_of_secret(task, request));
    held_.erase(task);
}

void VaultSecrets::answer(const SecretFetch& pending, const CachedSecret& held) {
    lookups::Fetched fetched{.index = 1};
    if (!held.answer.is_null()) fetched.value = held.answer;
    fetched.again_after = std::clamp(held.due - io::wall_now(), Duration{}, token_poll_interval);
    pending.done(std::move(fetched));
}

void VaultSecrets::keep(const SecretFetch& pending, const CachedSecret& held) {
    if (!tokens_.token_of(pending.task, Product::vault)) return answer(pending, held);
    const std::string request = pending.request.key();
    auto& of_task = held_[pending.task];
    if (of_task.size() >= secrets_of_task_max && !of_task.contains(request)) {
        const auto oldest =
            std::ranges::min_element(of_task, {}, [](const auto& one) { return one.second.due; });
        records_.remove(key_of_secret(pending.task, oldest->first));
        of_task.erase(oldest);
    }
    const bool was_dynamic = std::exchange(of_task[request], held).is_dynamic;
    if (held.is_dynamic) {
        records_.save(key_of_secret(pending.task, request),
                      Json::Object{{"Allocation", pending.task.first},
                                   {"Task", pending.task.second},
                                   {"Wish", request},
                                   {"Token", held.token},
                                   {"Answer", held.answer},
                                   {"Renewable", held.is_renewable},
                                   {"Due", held.due.value()},
                                   {"Ends", held.ends.value()}});
    } else if (was_dynamic) {
        records_.remove(key_of_secret(pending.task, request));
    }
    answer(pending, held);
}

void VaultSecrets::fetch(const TaskName& task, const SecretRequest& request, bool is_first,
                         const lookups::OnFetched& done) {
    const auto token = tokens_.token_of(task, Product::vault);
    const Endpoint* const endpoint = token ? logins_.endpoint_of(*token) : nullptr;
    if (endpoint == nullptr)
        return done(fail(Errc::permission_denied, "the task has no Vault token; restart it"));
    const SecretFetch pending{task, request, *token, endpoint, done};
    const auto& of_task = held_[task];
    const auto found = of_task.find(request.key());
    if (found == of_task.end()) return find_mount(pending);
    const CachedSecret& held = found->second;
    if (held.token != token->secret || (is_first && !held.is_dynamic)) return find_mount(pending);
    if (io::wall_now() < held.due) return answer(pending, held);
    if (held.is_renewable) return renew(pending, held);
    find_mount(pending);
}

void VaultSecrets::renew(const SecretFetch& pending, const CachedSecret& held) {
    const Json& lease = lease_in(held.answer);
    const std::string own_token = text_in(lease, "client_token");
    Call call{"PUT", "/v1/auth/token/renew-self", own_token, pending.token.space,
              Json::Object{{"increment", number_in(lease, "lease_duration")}}};
    if (own_token.empty()) {
        call.target = "/v1/sys/leases/renew";
        call.token = pending.token.secret;
        call.body.set("lease_id", text_in(lease, "lease_id"));
    }
    const Duration life = seconds_in(lease, "lease_duration");
    context_.loop.send(
        *pending.endpoint, call, [=, this, now = io::wall_now()](const Answer& response) {
            CachedSecret renewed = held;
            if (!response.ok()) {
                if (response.is_refusal() || io::wall_now() >= held.ends)
                    return find_mount(pending);
                context_.warnings.warn("a lease is not renewed yet: " + response.error);
                renewed.due =
                    io::wall_now() + std::clamp<Duration>((held.ends - now) / 4, seconds{1},
                                                          std::chrono::minutes{1});
                return answer(pending, renewed);
            }
            // Renewals get shorter as a lease nears its maximum TTL. The secret is then read again
            // instead of being renewed.
            const Duration granted = seconds_in(lease_in(response.json), "lease_duration");
            renewed.is_renewable =
                truth_in(lease_in(response.json), "renewable") && granted > life / 2;
            renewed.ends = now + granted;
            renewed.due = now + granted / 2;
            keep(pending, renewed);
        });
}

void VaultSecrets::find_mount(const SecretFetch& pending) {
    const Call call{"GET", "/v1/sys/internal/ui/mounts/" + escaped_path(pending.request.path),
                    pending.token.secret, pending.token.space};
    context_.loop.send(*pending.endpoint, call, [=, this](const Answer& response) {
        // If Vault denies the mount lookup, the path is used as written.
        if (response.ok() || response.is_refusal())
            return read(pending, member(response.json, "data"));
        pending.done(response.failure());
    });
}

void VaultSecrets::read(const SecretFetch& pending, const Json& mount) {
    const SecretRequest& request = pending.request;
    const bool is_version_2 = text_in(member(mount, "options"), "version") == "2";
    const bool is_write = request.kind == SecretRequest::Kind::write;
    const std::string path =
        is_version_2 ? path_in_version_2(request, text_in(mount, "path")) : request.path;
    Call call{is_write ? "PUT" : "GET",
              "/v1/" + escaped_path(path) + (request.query.empty() ? "" : "?" + request.query),
              pending.token.secret, pending.token.space};
    if (is_write)
        call.body = is_version_2 ? Json{Json::Object{{"data", request.data}}} : request.data;
    context_.loop.send(
        *pending.endpoint, call, [=, this, now = io::wall_now()](const Answer& response) {
            CachedSecret held{pending.token.secret};
            if (response.status == no_such_secret && !is_write) {
                const bool is_list = pending.request.kind == SecretRequest::Kind::list;
                if (is_list) held.answer = Json::Object{};
                held.due = now + (is_list ? static_secret_life : missing_secret_pause);
                return keep(pending, held);
            }
            if (!response.ok()) return pending.done(response.failure());
            if (!is_write && response.json.object() == nullptr)
                return pending.done(fail(Errc::corrupt, "Vault's answer holds no secret"));
            held.answer = response.json.object() != nullptr ? response.json : Json{Json::Object{}};
            held.is_dynamic = is_write || has_lease(response.json);
            held.is_renewable =
                has_lease(response.json) && truth_in(lease_in(response.json), "renewable");
            const Duration life = life_of_secret(response.json, now);
            held.ends = now + life;
            held.due = now + pause_of_secret(response.json, life, held.is_renewable);
            keep(pending, held);
        });
}

}  // namespace drover::agent::external
