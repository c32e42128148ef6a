// Tests generating, loading and reloading certificates, and the errors for invalid files.
#include "io/tls/credentials.hpp"

#include <gtest/gtest.h>

#include "tests/io/certificates.hpp"

namespace drover::io {
namespace {

using std::chrono::days;

std::string load_error(CredentialFiles files, TlsRules rules = {}) {
    const auto loaded = Credentials::load(std::move(files), std::move(rules));
    return loaded ? "" : loaded.error().message;
}

TEST(Credentials, describe_their_certificates) {
    const TestAuthority authority;
    const WallTime now = wall_now();
    const auto files = authority.issue(
        "server.global.nomad",
        {.dns_names = {"web.example"}, .addresses = {"fd00::1"}, .valid = days{10}}, now);
    const auto loaded = Credentials::load(files);
    ASSERT_TRUE(loaded) << loaded.error().message;
    const auto all = (*loaded)->certificates();
    ASSERT_EQ(all.size(), 2U);
    EXPECT_EQ(all[0].name, "server.global.nomad");
    EXPECT_EQ(all[0].issuer, "the test's CA");
    EXPECT_EQ(all[0].dns_names,
              (std::vector<std::string>{"web.example", "server.global.nomad", "localhost"}));
    EXPECT_EQ(all[0].addresses, (std::vector<std::string>{"fd00::1", "127.0.0.1"}));
    EXPECT_EQ(all[0].uses.size(), 2U);
    EXPECT_FALSE(all[0].is_authority);
    EXPECT_LE(all[0].ends - now, Duration{days{10}});
    EXPECT_GT(all[0].ends - now, Duration{days{10}} - std::chrono::minutes{5});
    EXPECT_TRUE(all[1].is_authority);
}

TEST(Credentials, are_refused_with_the_file_and_the_remedy) {
    const TestAuthority authority;
    const auto good = authority.issue("good");
    const auto other = authority.issue("other");
    authority.write("no.pem", "no certificate\n");
    EXPECT_EQ(load_error(good), "");

    CredentialFiles files = good;
    files.ca_file = authority.path("missing.pem");
    EXPECT_EQ(load_error(files), files.ca_file + ": there is no such file; correct its path");
    files = good;
    files.certificate = authority.path("no.pem");
    EXPECT_TRUE(load_error(files).contains("no.pem: holds no certificate"));
    files = good;
    files.key = authority.path("no.pem");
    EXPECT_TRUE(load_error(files).contains("no.pem: holds no private key"));
    files = good;
    files.key = other.key;
    EXPECT_TRUE(load_error(files).contains("is not the key of " + good.certificate));
    files = good;
    files.key.clear();
    EXPECT_TRUE(load_error(files).contains("must be set together"));
    EXPECT_TRUE(load_error(good, {.cipher_suites = {"TLS_WITH_LUCK"}}).contains("TLS_WITH_LUCK"));
    EXPECT_EQ(load_error(good, {.cipher_suites = {"TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305",
                                                  "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
                                                  "TLS_AES_128_GCM_SHA256"}}),
              "");
}

TEST(Credentials, are_kept_if_a_reload_fails) {
    const TestAuthority authority;
    const auto files = authority.issue("agent");
    const auto loaded = *Credentials::load(files);
    const std::string before = loaded->certificates().front().serial;
    authority.write("agent.pem", "half a cert");
    EXPECT_FALSE(loaded->reload());
    EXPECT_EQ(loaded->certificates().front().serial, before);
    (void)authority.issue("agent");
    EXPECT_TRUE(loaded->reload());
    EXPECT_NE(loaded->certificates().front().serial, before);
}

TEST(Authority, rejects_invalid_names_and_a_wrong_key) {
    const auto authority = *make_authority({.subject = {.common_name = "CA"}}, wall_now());
    const auto refusal = [&](CertificateSpec spec) {
        const auto made = sign_certificate(authority, spec, wall_now());
        return made ? "" : made.error().message;
    };
    EXPECT_EQ(refusal({.dns_names = {"a b"}}), "\"a b\" is not a valid DNS name");
    EXPECT_EQ(refusal({.addresses = {"10.0.0"}}), "\"10.0.0\" is not a valid IP address");
    const auto other = *make_authority({.subject = {.common_name = "CA"}}, wall_now());
    EXPECT_FALSE(sign_certificate({authority.certificate, other.key}, {}, wall_now()));
}

}  // namespace
}  // namespace drover::io
