#include "engine/consul_vault/logins.hpp"

#include "engine/base/percent_encoding.hpp"
#include "engine/consul_vault/parts.hpp"
#include "engine/consul_vault/vault_path.hpp"

namespace drover::consul_vault {
namespace {

tl::unexpected<Error> failed_login(const Answer& answer, const std::string& how) {
    return fail(answer.is_refusal() ? Errc::permission_denied : Errc::timed_out,
                "the login " + how +
                    " failed: " + (answer.ok() ? "the answer holds no token" : answer.error));
}

tl::unexpected<Error> failed_signing(const Error& error) {
    return fail(Errc::timed_out, "no server signs its identity: " + error.message);
}

void present_to_consul(Turn& turn, const Token& blank, const Json& workload, const std::string& jwt,
                       const OnToken& then) {
    const ConsulSettings& cluster = turn.settings.consul.at(blank.cluster);
    const std::string service = text_in(workload, "Service");
    const std::string method =
        service.empty() ? cluster.task_auth_method : cluster.service_auth_method;
    const std::string requester =
        service.empty() ? "nomad_task_" + text_in(workload, "Task") : "nomad_service_" + service;
    const Json body = Json::Object{{"AuthMethod", method},
                                   {"BearerToken", jwt},
                                   {"Meta", Json::Object{{"requested_by", requester}}}};
    const std::string partition = turn.parts.fingerprinter.partition_query(blank.cluster);
    turn.send(blank.issuer(), {"POST", "/v1/acl/login" + partition, "", blank.space, body, {}, jwt},
              [=](Turn& later, const Answer& answer) {
                  Token token = blank;
                  token.secret = text_in(answer.json, "SecretID");
                  if (answer.ok() && !token.secret.empty()) return then(later, token);
                  then(later, failed_login(answer, "with the auth method " + method));
              });
}

void present_to_vault(Turn& turn, const Token& blank, const std::string& role,
                      const std::string& jwt, const OnToken& then) {
    const std::string path = percent_encoded(
        clean_vault_path("auth/" + turn.settings.vault.at(blank.cluster).auth_path + "/login"),
        "/");
    const Json body = Json::Object{{"role", role}, {"jwt", jwt}};
    turn.send(blank.issuer(), {"PUT", "/v1/" + path, "", blank.space, body, {}, jwt},
              [=, sent_at = turn.wall](Turn& later, const Answer& answer) {
                  const Json& auth = member(answer.json, "auth");
                  Token token = blank;
                  token.secret = text_in(auth, "client_token");
                  token.ttl = seconds_in(auth, "lease_duration");
                  token.ends = sent_at + token.ttl;
                  token.is_renewable = truth_in(auth, "renewable");
                  if (answer.ok() && !token.secret.empty()) return then(later, token);
                  then(later,
                       failed_login(answer, "at " + path + (role.empty() ? "" : " as " + role)));
              });
}

}  // namespace

void log_in_to_consul(Turn& turn, const std::string& cluster, const std::string& space,
                      const Json& workload, const OnToken& then) {
    const Token blank{Product::consul, cluster, space};
    turn.sign(workload, [=](Turn& later, const Result<std::string>& jwt) {
        if (jwt) return present_to_consul(later, blank, workload, *jwt, then);
        // The servers have no identity for this workload, or cannot sign yet. The agent's token is
        // the fallback, except if the job declares an identity, because the agent's token may have
        // more permissions.
        const Errc code = jwt.error().code;
        const bool has_none =
            code == Errc::not_found || code == Errc::unsupported || code == Errc::invalid_argument;
        if (has_none && !truth_in(workload, "Declared")) return then(later, blank);
        then(later, failed_signing(jwt.error()));
    });
}

void log_in_to_vault(Turn& turn, const std::string& cluster, const std::string& space,
                     const std::string& role, const Json& workload, const OnToken& then) {
    const Token blank{Product::vault, cluster, space};
    turn.sign(workload, [=](Turn& later, const Result<std::string>& jwt) {
        if (!jwt) return then(later, failed_signing(jwt.error()));
        present_to_vault(later, blank, role, *jwt, then);
    });
}

}  // namespace drover::consul_vault
