#include "engine/consul_vault/revocations.hpp"

#include "engine/consul_vault/parts.hpp"

namespace drover::consul_vault {
namespace {

constexpr Duration revocation_pause_max = std::chrono::seconds{30};
constexpr unsigned revocation_attempts_max = 3000;  // about a day

}  // namespace

void Revocations::restore(Turn& turn, const Json& record) {
    const auto token = Token::of(record);
    if (!token) return;
    ++open_;
    attempt(turn, *token, 0);
}

void Revocations::revoke(Turn& turn, const Token& token) {
    if (token.secret.empty()) return;
    turn.save(RecordKind::retired_token, token.secret, token.json());
    ++open_;
    attempt(turn, token, 0);
}

void Revocations::finish(Turn& turn, const Token& token) {
    turn.remove(RecordKind::retired_token, token.secret);
    --open_;
}

void Revocations::attempt(Turn& turn, const Token& token, unsigned failures) {
    if (!turn.settings.has(token.issuer())) return finish(turn, token);
    const std::string partition = turn.parts.fingerprinter.partition_query(token.cluster);
    const Call call = token.product == Product::vault
                          ? Call{"PUT", "/v1/auth/token/revoke-self", token.secret, token.space}
                          : Call{"POST", "/v1/acl/logout" + partition, token.secret, token.space};
    turn.send(token.issuer(), call, [=](Turn& later, const Answer& answer) {
        // The server rejects the request if the token has already expired, which also ends the
        // retries.
        if (answer.ok() || answer.is_refusal() || failures >= revocation_attempts_max)
            return later.parts.revocations.finish(later, token);
        later.warn("a token is not revoked yet: " + answer.error);
        later.after(pause_after(failures + 1, revocation_pause_max), [=](Turn& again) {
            again.parts.revocations.attempt(again, token, failures + 1);
        });
    });
}

}  // namespace drover::consul_vault
