// Fuzzes the JWT and JWK parsers, which must accept or reject any input within their limits. A
// token must have only one encoding, and a key must survive a round trip.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "agent/crypto/jwt.hpp"
#include "engine/base/ensure.hpp"

using namespace drover::agent;
using drover::schema::JsonValue;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    std::string_view text{reinterpret_cast<const char*>(data), size};
    if (text.ends_with('\n')) text.remove_suffix(1);
    if (const auto token = jwt::read(text)) {
        ENSURE(token->signed_part + '.' + jwt::to_base64url(token->signature) == text);
        ENSURE(token->header.object() != nullptr && token->claims.object() != nullptr);
        // No corpus file is signed with this key.
        static const jwt::Key key = *jwt::key_from_jwk(*drover::schema::parse_json(
            R"({"kty":"OKP","crv":"Ed25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"})"));
        ENSURE(!jwt::is_signed_by(*token, key));
    }
    const auto jwk = drover::schema::parse_json(text);
    if (!jwk) return 0;
    const auto key = jwt::key_from_jwk(*jwk);
    if (!key) return 0;
    const JsonValue written{jwt::jwk_of(*key)};
    const auto again = jwt::key_from_jwk(written);
    ENSURE(again && JsonValue{jwt::jwk_of(*again)} == written);
    return 0;
}
