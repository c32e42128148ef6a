// Unit tests for JWT signatures, validity times, claim mappings, selectors and token names.
#include <gtest/gtest.h>

#include "agent/server/login/verify.hpp"
#include "engine/acl/binding.hpp"
#include "engine/acl/selector.hpp"
#include "engine/schema/json.hpp"
#include "tests/agent/server/login/provider.hpp"

namespace drover::agent::login {
namespace {

template <class Message>
Message message_of(const std::string& json) {
    Message message;
    EXPECT_TRUE(schema::from_json(json, message)) << json;
    return message;
}

std::string unsigned_token(const std::string& header) {
    return jwt::to_base64url(header) + '.' + jwt::to_base64url("{}") + '.';
}

TEST(Jwt, the_example_of_rfc_7515_is_verified) {
    const auto key = jwt::key_from_jwk(json_of(R"({"kty": "EC", "crv": "P-256",
        "x": "f83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEU",
        "y": "x_FEzRu9m36HLN_tue659LNpXW6pCyStikYjKIWI5a0"})"));
    auto token = jwt::read(
        "eyJhbGciOiJFUzI1NiJ9."
        "eyJpc3MiOiJqb2UiLA0KICJleHAiOjEzMDA4MTkzODAsDQogImh0dHA6Ly9leGFtcGxlLm"
        "NvbS9pc19yb290Ijp0cnVlfQ.DtEhU3ljbEg8L38VWAfUAqOyKAM6-Xx-"
        "F4GawxaepmXFCgfTjDxw5djxLa8ISlSApm"
        "WQxfKTUJqPP3-Kg6NU1Q");
    ASSERT_TRUE(key && token);
    EXPECT_TRUE(jwt::is_signed_by(*token, *key));
    token->signed_part += 'A';
    EXPECT_FALSE(jwt::is_signed_by(*token, *key));
}

TEST(Jwt, each_algorithm_works_with_its_kind_of_key_and_no_other) {
    const std::vector<std::pair<jwt::Key, std::string>> kinds{
        {rsa_key(), "RS256 RS384 RS512 PS256 PS384 PS512"},
        {new_ec_key(), "ES256"},
        {new_ec_key("P-384"), "ES384"},
        {new_ec_key("P-521"), "ES512"},
        {jwt::Key{EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519"), EVP_PKEY_free}, "EdDSA"}};
    for (const auto& [key, fitting] : kinds) {
        for (const char* algorithm : {"RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256",
                                      "ES384", "ES512", "EdDSA", "HS256", "none"}) {
            const auto text = jwt::sign(key, algorithm, {}, json_of("{}"));
            ASSERT_EQ(text.has_value(), fitting.contains(algorithm)) << algorithm;
            if (!text) continue;
            const jwt::Token token = jwt::read(*text).value();
            EXPECT_TRUE(jwt::is_signed_by(token, jwt::key_from_jwk(jwt::jwk_of(key)).value()));
            EXPECT_TRUE(jwt::is_signed_by(token, jwt::key_from_pem(pem_of(key)).value()));
            for (const auto& other : kinds)
                EXPECT_EQ(jwt::is_signed_by(token, other.first), other.first == key) << algorithm;
        }
    }
}

TEST(Jwt, a_token_cannot_choose_none_or_the_public_key_as_a_shared_secret) {
    EXPECT_FALSE(
        jwt::is_signed_by(jwt::read(unsigned_token(R"({"alg":"none"})")).value(), rsa_key()));
    jwt::Token token = jwt::read(unsigned_token(R"({"alg":"HS256"})")).value();
    token.signature = hmac_of(EVP_sha256(), pem_of(rsa_key()), token.signed_part);
    EXPECT_FALSE(jwt::is_signed_by(token, rsa_key()));
}

TEST(Jwt, malformed_tokens_and_weak_keys_are_refused) {
    const std::string good = unsigned_token(R"({"alg":"RS256"})");
    EXPECT_TRUE(jwt::read(good + "AA"));
    for (const std::string& text :
         {std::string{}, good + ".", good + "AB", good + "AA==", good + std::string(70'000, 'A'),
          unsigned_token("[]"), unsigned_token("{}"), unsigned_token(R"({"alg":"RS256","kid":1})"),
          unsigned_token(R"({"alg":"RS256","crit":["b64"]})")}) {
        EXPECT_FALSE(jwt::read(text)) << text.substr(0, 80);
    }
    const jwt::Key small{EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", std::size_t{1024}),
                         EVP_PKEY_free};
    EXPECT_FALSE(jwt::key_from_pem(pem_of(small)));
    JsonValue jwk = jwt::jwk_of(rsa_key());
    jwk.set("e", "AQ");
    EXPECT_FALSE(jwt::key_from_jwk(jwk));
    jwk = jwt::jwk_of(new_ec_key());
    jwk.set("y", text_member(jwk, "x"));
    EXPECT_FALSE(jwt::key_from_jwk(jwk));
}

TEST(Claims, times_are_checked_with_their_leeways) {
    const auto holds = [](const char* config, const char* claims) {
        return check_times(message_of<schema::AclAuthMethodConfig>(config), json_of(claims),
                           WallTime{1000 * std::int64_t{1'000'000'000}})
            .has_value();
    };
    EXPECT_TRUE(holds("{}", R"({"iat": 0, "exp": 941})"));
    EXPECT_FALSE(holds("{}", R"({"iat": 0, "exp": 940})"));
    EXPECT_FALSE(holds(R"({"ClockSkewLeeway": -1})", R"({"iat": 0, "exp": 999.5})"));
    EXPECT_TRUE(holds("{}", R"({"nbf": 1060, "exp": 2000})"));
    EXPECT_FALSE(holds("{}", R"({"nbf": 1061, "exp": 2000})"));
    EXPECT_FALSE(holds("{}", R"({"nbf": 0, "iat": 1061, "exp": 2000})"));
    EXPECT_TRUE(holds("{}", R"({"iat": 791})"));
    EXPECT_FALSE(holds("{}", R"({"iat": 790})"));
    EXPECT_TRUE(holds(R"({"ExpirationLeeway": 900000000000})", R"({"iat": 100})"));
    EXPECT_FALSE(holds("{}", R"({"exp": 2000})"));
    EXPECT_TRUE(holds(R"({"NotBeforeLeeway": 1000000000000})", R"({"exp": 2000})"));
    EXPECT_FALSE(holds("{}", "{}"));
    EXPECT_FALSE(holds("{}", R"({"iat": 1000, "exp": "never"})"));
}

schema::AclAuthMethod mapping_method() {
    return message_of<schema::AclAuthMethod>(R"({"Name": "m", "Type": "JWT", "Config": {
        "ClaimMappings": {"http://x/name": "name", "/org/a~1b/1": "team", "n": "n", "no": "absent"},
        "ListClaimMappings": {"groups": "groups", "one": "one", "no": "absent"}}})");
}

JsonValue mapped_ann() {
    return acl::map_claims(mapping_method().config(), json_of(R"({"http://x/name": "Ann ${x}\n",
        "org": {"a/b": ["x", "web"]}, "n": 7, "groups": ["ops", null, true], "one": "alone"})"))
        .value();
}

TEST(Claims, mappings_follow_names_and_json_pointers) {
    EXPECT_EQ(mapped_ann(), json_of(R"({"value": {"team": "web", "name": "Ann ${x}\n", "n": "7"},
                                        "list": {"groups": ["ops", "true"], "one": ["alone"]}})"));
    EXPECT_FALSE(acl::map_claims(mapping_method().config(), json_of(R"({"n": [1]})")));
    EXPECT_FALSE(acl::map_claims(mapping_method().config(), json_of(R"({"groups": [{}]})")));
}

TEST(Selectors, they_select_by_values_and_lists) {
    const std::vector<std::pair<std::string, bool>> cases{
        {"", true},
        {"ops in list.groups", true},
        {R"("op" in list.groups)", false},
        {R"("dev" not in list.groups and value.n == 7)", true},
        {R"(value.team != "web" or list.one is empty)", false},
        {R"(value.name matches "^Ann")", true},
        {R"("/value/team" == "web")", true},
        {R"(any list.groups as g { g matches "^o" })", true},
        {R"(all list.groups as g { g matches "^o" })", false},
        {"ops in list.absent", false},
        {"value.absent is empty", true}};
    for (const auto& [text, selects] : cases) {
        const auto selector = acl::Selector::parse(text);
        ASSERT_TRUE(selector) << text << ": " << selector.error().message;
        EXPECT_EQ(selector->matches(mapped_ann()), selects) << text;
    }
}

TEST(Selectors, selectors_that_could_match_every_user_are_rejected) {
    for (const char* text : {" ", "ops in", R"(team != "guests")", R"(list.groups != "guests")",
                             R"(value.a.b != "x")", "all value.team as t { t == x }"}) {
        EXPECT_FALSE(acl::Selector::parse(text)) << text;
    }
    EXPECT_FALSE(acl::Selector::parse("value.a == " + std::string(5000, 'x')));
}

acl::Bindings bound_by(const std::string& selector, const std::string& name,
                       const std::string& method = "m") {
    schema::AclBindingRule rule;
    rule.set_auth_method(method);
    rule.set_selector(selector);
    rule.set_bind_type("role");
    rule.set_bind_name(name);
    acl::Bindings bindings;
    acl::apply_binding_rule(mapping_method(), rule, mapped_ann(), bindings);
    return bindings;
}

TEST(Bindings, a_name_is_interpolated_and_a_missing_claim_binds_nothing) {
    EXPECT_EQ(bound_by("", "team-${ value.team }").roles, std::set<std::string>{"team-web"});
    EXPECT_TRUE(bound_by("", "admin${value.absent}").roles.empty());
    EXPECT_TRUE(bound_by("", "${value.name}").roles.empty());
    EXPECT_TRUE(bound_by("", "admin", "another").roles.empty());
}

TEST(Bindings, a_rule_that_names_an_unmapped_claim_is_skipped_with_a_warning) {
    const acl::Bindings bindings = bound_by(R"(value.tema != "guests")", "admin");
    EXPECT_TRUE(bindings.roles.empty());
    ASSERT_EQ(bindings.warnings.size(), 1U);
    EXPECT_TRUE(bindings.warnings[0].contains("value.tema"));
}

TEST(Bindings, a_tokens_name_is_printable_and_cut_between_characters) {
    schema::AclAuthMethod method = mapping_method();
    method.set_token_name_format("${auth_method_type}-${auth_method_name}-${value.name}");
    EXPECT_EQ(acl::token_name_for(method, mapped_ann()), "JWT-m-Ann ${x}?");
    const std::string name = std::string(249, 'a') + "\xc3\xa4";
    EXPECT_EQ(acl::token_name_for(method, json_of(R"({"value": {"name": ")" + name + "\"}}")),
              "JWT-m-" + std::string(249, 'a'));
}

}  // namespace
}  // namespace drover::agent::login
