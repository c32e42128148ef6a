// See logins.hpp.
#include "agent/client/consul_vault/logins.hpp"

#include <utility>

namespace drover::agent::external {
namespace {

constexpr Duration revocation_pause_max = std::chrono::seconds{30};
constexpr unsigned revocation_attempts_max = 3000;  // about a day

tl::unexpected<Error> failed_login(const Answer& answer, const std::string& how) {
    return fail(answer.is_refusal() ? Errc::permission_denied : Errc::timed_out,
                "the login " + how +
                    " failed: " + (answer.ok() ? "the answer holds no token" : answer.error));
}

}  // namespace

Json Token::json() const {
    return Json::Object{{"IsOfVault", product == Product::vault},
                        {"Cluster", cluster},
                        {"Namespace", space},
                        {"Secret", secret},
                        {"TTL", std::int64_t{ttl.count()}},
                        {"Ends", ends.value()},
                        {"Renewable", is_renewable}};
}

std::optional<Token> Token::of(const Json& record) {
    if (record.object() == nullptr) return std::nullopt;
    return Token{truth_in(record, "IsOfVault") ? Product::vault : Product::consul,
                 text_in(record, "Cluster"),
                 text_in(record, "Namespace"),
                 text_in(record, "Secret"),
                 Duration{number_in(record, "TTL")},
                 WallTime{number_in(record, "Ends")},
                 truth_in(record, "Renewable")};
}

Logins::Logins(const Context& around, SignIdentity sign)
    : context_{around}, sign_{std::move(sign)}, retired_{around.folder / "retired"} {
    for (const Json& record : retired_.load_all()) {
        ++retiring_;
        revoke(*Token::of(record), 0);
    }
}

void Logins::sign(const Json& workload, std::function<void(Result<std::string>)> then) {
    sign_(workload,
          [post = context_.loop.poster(), then = std::move(then)](Result<std::string> jwt) {
              post([then, jwt = std::move(jwt)] { then(jwt); });
          });
}

void Logins::log_in(const ConsulCluster& cluster, const std::string& space, const Json& workload,
                    OnToken then) {
    sign(workload, [=, this, &cluster](const Result<std::string>& jwt) {
        const Token none{Product::consul, cluster.name, space};
        if (!jwt) {
            // The servers have no identity for this workload, or cannot sign yet. The agent's token
            // is the fallback, except if the job declares an identity, because the agent's token
            // may have more permissions.
            const Errc code = jwt.error().code;
            const bool has_none = code == Errc::not_found || code == Errc::unsupported ||
                                  code == Errc::invalid_argument;
            if (has_none && !truth_in(workload, "Declared")) return then(none);
            return then(
                fail(Errc::timed_out, "no server signs its identity: " + jwt.error().message));
        }
        const std::string service = text_in(workload, "Service");
        const std::string method =
            service.empty() ? cluster.task_auth_method : cluster.service_auth_method;
        const std::string resolver = service.empty() ? "nomad_task_" + text_in(workload, "Task")
                                                     : "nomad_service_" + service;
        const Json body = Json::Object{{"AuthMethod", method},
                                       {"BearerToken", *jwt},
                                       {"Meta", Json::Object{{"requested_by", resolver}}}};
        context_.loop.send(cluster.endpoint, {"POST", "/v1/acl/login", "", space, body, {}, *jwt},
                           [=](const Answer& answer) {
                               Token token = none;
                               token.secret = text_in(answer.json, "SecretID");
                               if (answer.ok() && !token.secret.empty()) return then(token);
                               then(failed_login(answer, "with the auth method " + method));
                           });
    });
}

void Logins::log_in(const VaultCluster& cluster, const std::string& space, const std::string& role,
                    const Json& workload, OnToken then) {
    sign(workload, [=, this, &cluster](const Result<std::string>& jwt) {
        if (!jwt)
            return then(
                fail(Errc::timed_out, "no server signs its identity: " + jwt.error().message));
        const std::string path = "auth/" + escaped_path(cluster.auth_path) + "/login";
        const Json body = Json::Object{{"role", role}, {"jwt", *jwt}};
        context_.loop.send(
            cluster.endpoint, {"PUT", "/v1/" + path, "", space, body, {}, *jwt},
            [=, &cluster, sent_at = io::wall_now()](const Answer& answer) {
                const Json& auth = member(answer.json, "auth");
                const Duration ttl = seconds_in(auth, "lease_duration");
                const Token token{Product::vault,
                                  cluster.name,
                                  space,
                                  text_in(auth, "client_token"),
                                  ttl,
                                  sent_at + ttl,
                                  truth_in(auth, "renewable")};
                if (answer.ok() && !token.secret.empty()) return then(token);
                then(failed_login(answer, "at " + path + (role.empty() ? "" : " as " + role)));
            });
    });
}

const Endpoint* Logins::endpoint_of(const Token& token) const {
    const auto find_in = [&](const auto& all) -> const Endpoint* {
        const auto found = all.find(token.cluster);
        return found == all.end() ? nullptr : &found->second.endpoint;
    };
    return token.product == Product::vault ? find_in(context_.clusters.vault)
                                           : find_in(context_.clusters.consul);
}

void Logins::retire(const Token& token) {
    if (token.secret.empty()) return;
    retired_.save(token.secret, token.json());
    ++retiring_;
    revoke(token, 0);
}

void Logins::revoke(const Token& token, unsigned failures) {
    const auto end = [this, token] {
        retired_.remove(token.secret);
        --retiring_;
    };
    const Endpoint* const endpoint = endpoint_of(token);
    if (endpoint == nullptr) return end();
    const Call call = token.product == Product::vault
                          ? Call{"PUT", "/v1/auth/token/revoke-self", token.secret, token.space}
                          : Call{"POST", "/v1/acl/logout", token.secret, token.space};
    context_.loop.send(*endpoint, call, [=, this](const Answer& answer) {
        // The server rejects the request if the token has already expired, which also ends the
        // retries.
        if (answer.ok() || answer.is_refusal() || failures >= revocation_attempts_max) return end();
        context_.warnings.warn("a token is not revoked yet: " + answer.error);
        context_.loop.after(pause_after(failures + 1, revocation_pause_max),
                            [=, this] { revoke(token, failures + 1); });
    });
}

}  // namespace drover::agent::external
