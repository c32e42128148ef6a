// See vault_secrets.hpp.
#include "agent/client/consul_vault/vault_secrets.hpp"

#include <algorithm>
#include <utility>

namespace drover::agent::external {
namespace {

using std::chrono::seconds;

constexpr Duration static_secret_life = std::chrono::minutes{5};
constexpr Duration missing_secret_pause = seconds{2};
// Templates ask the node's memory this often, so that secrets follow a new token.
constexpr Duration token_look_pause = seconds{5};
constexpr std::size_t secrets_of_task_max = 1024;
constexpr int no_such_secret = 404;

std::string key_of_secret(const TaskName& task, const std::string& wish) {
    return task.first + '/' + task.second + '/' + wish;
}

// A secret may be a token, whose lease stands in `auth`.
const Json& lease_in(const Json& answer) {
    return member(answer, "auth").object() != nullptr ? member(answer, "auth") : answer;
}

bool has_lease(const Json& answer) {
    return !text_in(answer, "lease_id").empty() || member(answer, "auth").object() != nullptr;
}

// How long the secret is good for.
Duration life_of_secret(const Json& answer, WallTime now) {
    constexpr std::int64_t second_max = 9'000'000'000;  // fits into a WallTime
    const Json& data = member(answer, "data");
    if (const auto end = number_in(data, "expiration"); end > 0 && data.find("certificate"))
        return std::max<Duration>(WallTime{} + seconds{std::min(end, second_max)} - now,
                                  seconds{1});
    // An AppRole's secret ID expires without having a lease.
    if (const Duration ttl = seconds_in(data, "secret_id_ttl");
        ttl > Duration{} && data.find("secret_id") && !has_lease(answer))
        return ttl;
    const Duration told = seconds_in(lease_in(answer), "lease_duration");
    return told > Duration{} ? told : static_secret_life;
}

Duration pause_of_secret(const Json& answer, Duration life, bool is_renewable) {
    const Json& data = member(answer, "data");
    // A static role's password changes at a known time.
    if (data.find("ttl") && (data.find("rotation_period") || data.find("rotation_schedule")))
        return seconds_in(data, "ttl") + seconds{1};
    return is_renewable ? life / 2 : life / 10 * 9;
}

// Version 2 of the key-value engine has its secrets below data/, and lists below metadata/.
std::string path_in_version_2(const SecretWish& wish, std::string mount) {
    if (!mount.ends_with('/')) mount += '/';
    if (!(wish.path + '/').starts_with(mount)) return wish.path;
    const std::string rest = wish.path.substr(std::min(mount.size(), wish.path.size()));
    const bool is_list = wish.kind == SecretWish::Kind::list;
    if ((rest + '/').starts_with("metadata/") ||
        (!is_list && (rest.starts_with("data/") || rest.starts_with("subkeys/"))))
        return wish.path;
    return mount + (is_list ? "metadata/" : "data/") + rest;
}

}  // namespace

std::string SecretWish::key() const {
    return schema::print_json(Json::Array{static_cast<int>(kind), path, query, data});
}

VaultSecrets::VaultSecrets(const Surroundings& around, const Logins& logins,
                           const TaskTokens& tokens)
    : around_{around}, logins_{logins}, tokens_{tokens}, records_{around.folder / "leases"} {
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

// Vault ends the leases together with the task's token.
void VaultSecrets::forget(const TaskName& task) {
    for (const auto& [wish, held] : held_[task]) records_.remove(key_of_secret(task, wish));
    held_.erase(task);
}

void VaultSecrets::answer(const Reading& reading, const Held& held) {
    lookups::Fetched fetched{.index = 1};
    if (!held.answer.is_null()) fetched.value = held.answer;
    fetched.again_after = std::clamp(held.due - io::wall_now(), Duration{}, token_look_pause);
    reading.done(std::move(fetched));
}

void VaultSecrets::keep(const Reading& reading, const Held& held) {
    if (!tokens_.token_of(reading.task, Product::vault)) return answer(reading, held);
    const std::string wish = reading.wish.key();
    auto& of_task = held_[reading.task];
    if (of_task.size() >= secrets_of_task_max && !of_task.contains(wish)) {
        const auto oldest =
            std::ranges::min_element(of_task, {}, [](const auto& one) { return one.second.due; });
        records_.remove(key_of_secret(reading.task, oldest->first));
        of_task.erase(oldest);
    }
    const bool was_dynamic = std::exchange(of_task[wish], held).is_dynamic;
    if (held.is_dynamic) {
        records_.save(key_of_secret(reading.task, wish),
                      Json::Object{{"Allocation", reading.task.first},
                                   {"Task", reading.task.second},
                                   {"Wish", wish},
                                   {"Token", held.token},
                                   {"Answer", held.answer},
                                   {"Renewable", held.is_renewable},
                                   {"Due", held.due.value()},
                                   {"Ends", held.ends.value()}});
    } else if (was_dynamic) {
        records_.remove(key_of_secret(reading.task, wish));
    }
    answer(reading, held);
}

void VaultSecrets::fetch(const TaskName& task, const SecretWish& wish, bool is_first,
                         const lookups::OnFetched& done) {
    const auto token = tokens_.token_of(task, Product::vault);
    const Endpoint* const endpoint = token ? logins_.endpoint_of(*token) : nullptr;
    if (endpoint == nullptr)
        return done(fail(Errc::permission_denied, "the task has no Vault token; restart it"));
    const Reading reading{task, wish, *token, endpoint, done};
    const auto& of_task = held_[task];
    const auto found = of_task.find(wish.key());
    if (found == of_task.end()) return find_mount(reading);
    const Held& held = found->second;
    if (held.token != token->secret || (is_first && !held.is_dynamic)) return find_mount(reading);
    if (io::wall_now() < held.due) return answer(reading, held);
    if (held.is_renewable) return renew(reading, held);
    find_mount(reading);
}

void VaultSecrets::renew(const Reading& reading, const Held& held) {
    const Json& lease = lease_in(held.answer);
    const std::string own_token = text_in(lease, "client_token");
    Call call{"PUT", "/v1/auth/token/renew-self", own_token, reading.token.space,
              Json::Object{{"increment", number_in(lease, "lease_duration")}}};
    if (own_token.empty()) {
        call.target = "/v1/sys/leases/renew";
        call.token = reading.token.secret;
        call.body.set("lease_id", text_in(lease, "lease_id"));
    }
    const Duration life = seconds_in(lease, "lease_duration");
    around_.loop.send(*reading.endpoint, call, [=, this, now = io::wall_now()](const Answer& told) {
        Held renewed = held;
        if (!told.ok()) {
            if (told.is_refusal() || io::wall_now() >= held.ends) return find_mount(reading);
            around_.warnings.warn("a lease is not renewed yet: " + told.trouble);
            renewed.due = io::wall_now() + std::clamp<Duration>((held.ends - now) / 4, seconds{1},
                                                                std::chrono::minutes{1});
            return answer(reading, renewed);
        }
        // Near its maximum TTL a lease gets less than it asks for, and the secret is read anew.
        const Duration granted = seconds_in(lease_in(told.json), "lease_duration");
        renewed.is_renewable = truth_in(lease_in(told.json), "renewable") && granted > life / 2;
        renewed.ends = now + granted;
        renewed.due = now + granted / 2;
        keep(reading, renewed);
    });
}

void VaultSecrets::find_mount(const Reading& reading) {
    const Call call{"GET", "/v1/sys/internal/ui/mounts/" + escaped_path(reading.wish.path),
                    reading.token.secret, reading.token.space};
    around_.loop.send(*reading.endpoint, call, [=, this](const Answer& told) {
        // Where Vault refuses to describe the mount, the path is taken as it is written.
        if (told.ok() || told.is_refusal()) return read(reading, member(told.json, "data"));
        reading.done(told.failure());
    });
}

void VaultSecrets::read(const Reading& reading, const Json& mount) {
    const SecretWish& wish = reading.wish;
    const bool is_version_2 = text_in(member(mount, "options"), "version") == "2";
    const bool is_write = wish.kind == SecretWish::Kind::write;
    const std::string path =
        is_version_2 ? path_in_version_2(wish, text_in(mount, "path")) : wish.path;
    Call call{is_write ? "PUT" : "GET",
              "/v1/" + escaped_path(path) + (wish.query.empty() ? "" : "?" + wish.query),
              reading.token.secret, reading.token.space};
    if (is_write) call.body = is_version_2 ? Json{Json::Object{{"data", wish.data}}} : wish.data;
    around_.loop.send(*reading.endpoint, call, [=, this, now = io::wall_now()](const Answer& told) {
        Held held{reading.token.secret};
        if (told.status == no_such_secret && !is_write) {
            const bool is_list = reading.wish.kind == SecretWish::Kind::list;
            if (is_list) held.answer = Json::Object{};
            held.due = now + (is_list ? static_secret_life : missing_secret_pause);
            return keep(reading, held);
        }
        if (!told.ok()) return reading.done(told.failure());
        if (!is_write && told.json.object() == nullptr)
            return reading.done(fail(Errc::corrupt, "Vault's answer holds no secret"));
        held.answer = told.json.object() != nullptr ? told.json : Json{Json::Object{}};
        held.is_dynamic = is_write || has_lease(told.json);
        held.is_renewable = has_lease(told.json) && truth_in(lease_in(told.json), "renewable");
        const Duration life = life_of_secret(told.json, now);
        held.ends = now + life;
        held.due = now + pause_of_secret(told.json, life, held.is_renewable);
        keep(reading, held);
    });
}

}  // namespace drover::agent::external
