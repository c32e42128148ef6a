#include "agent/server/keyring/identity_tokens.hpp"

#include "agent/crypto/jwt.hpp"

namespace drover::agent::secrets {

using schema::JsonValue;

Result<std::string> sign_claims(const KeySet& keys, const JsonValue& claims) {
    const auto key = keys.active();
    if (!key) return tl::unexpected{key.error()};
    JsonValue::Object header;
    header.emplace_back("kid", (*key)->id.text());
    return jwt::sign((*key)->signing, (*key)->signing_algorithm, std::move(header), claims);
}

JsonValue public_key_set(const KeySet& keys) {
    JsonValue::Array all;
    for (const auto& [id, key] : keys.unwrapped) {
        if (!key) continue;
        JsonValue& jwk = all.emplace_back(jwt::jwk_of((*key)->signing));
        jwk.set("kid", (*key)->id.text());
        jwk.set("alg", (*key)->signing_algorithm);
        jwk.set("use", "sig");
    }
    JsonValue set{JsonValue::Object{}};
    set.set("keys", std::move(all));
    return set;
}

Result<schema::Vouched> verify_identity(const KeySet& keys, std::string_view text, WallTime now) {
    const auto token = jwt::read(text);
    const auto key_id = token ? Uuid::from_text(token->key_id) : std::nullopt;
    if (!key_id)
        return fail(Errc::permission_denied, "the identity token is not a JWT of this cluster");
    const auto key = keys.find(key_id->raw());
    if (!key)
        return fail(Errc::not_found,
                    "this server does not have the key that signed the identity token");
    if (token->algorithm != (*key)->signing_algorithm ||
        !jwt::is_signed_by(*token, (*key)->signing))
        return fail(Errc::permission_denied, "the identity token has a wrong signature");
    return identity::vouch_for(token->claims, now);
}

}  // namespace drover::agent::secrets
