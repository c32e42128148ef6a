// Tests the security settings: an unusable setting is rejected by name, and an unprotected port
// causes a warning.
#include "agent/config/security.hpp"

#include <gtest/gtest.h>

#include "agent/config/config.hpp"
#include "agent/config/tls.hpp"
#include "agent/rpc/certificate.hpp"

namespace drover::agent {
namespace {

const std::string tls_files = "ca_file = \"ca\"\ncert_file = \"cert\"\nkey_file = \"key\"\n";
const std::string acl_on = "acl {\nenabled = true\n}\n";

Config protected_by(const std::string& text) {
    Config config;
    config.server.enabled = true;
    config.data_dir = "/var/lib/drover";
    const auto merged = merge_text(config, "agent.hcl", text);
    EXPECT_TRUE(merged) << merged.error().message;
    return config;
}

std::string security_error_for(const std::string& text) {
    const auto checked = check(protected_by(text));
    return checked ? "" : checked.error().message;
}

std::string security_warnings_for(const std::string& text, const std::string& host = "10.0.0.1") {
    Addressing addresses;
    addresses.http.listen = {host + ":4646"};
    addresses.rpc.listen = {host + ":4647"};
    std::string all;
    for (const auto& one : security_warnings(protected_by(text), addresses)) all += one + "\n";
    return all;
}

TEST(SecuritySettings, unusable_settings_are_rejected_by_name) {
    const std::pair<std::string, std::string> promises[] = {
        {"tls {\nhttp = true\n}", "tls.http = true needs tls.cert_file"},
        {"tls {\nrpc = true\ncert_file = \"c\"\n}", "tls.rpc = true needs tls.key_file"},
        {"tls {\nrpc = true\ncert_file = \"c\"\nkey_file = \"k\"\n}",
         "tls.rpc = true needs tls.ca_file"},
        {"tls {\nhttp = true\nverify_https_client = true\ncert_file = \"c\"\nkey_file = \"k\"\n}",
         "tls.verify_https_client = true needs tls.ca_file"},
        {"tls {\nrpc = true\ntls_min_version = \"1.3\"\n" + tls_files + "}",
         "tls.tls_min_version \"1.3\""},
        {"server {\nencrypt = \"no key\"\n}", "server.encrypt: the key is not base64"},
        {"server {\nencrypt = \"AAAA\"\n}", "server.encrypt: the key has 3 bytes"},
    };
    for (const auto& [text, named] : promises) {
        const std::string message = security_error_for(text);
        EXPECT_TRUE(message.starts_with(named)) << message;
    }
    EXPECT_EQ(security_error_for(acl_on + "tls {\nhttp = true\nrpc = true\n" + tls_files + "}"),
              "");
    EXPECT_EQ(security_error_for("tls {\nhttp = false\n}"), "");
}

TEST(SecuritySettings, passes_version_and_cipher_suites_on_to_the_sockets) {
    const io::TlsRules rules = rules_of(
        protected_by("tls {\ntls_min_version = \"tls13\"\ntls_cipher_suites = \"A, B,C\"\n}")
            .security.tls);
    EXPECT_EQ(rules.oldest, io::TlsRules::Version::tls13);
    EXPECT_EQ(rules.cipher_suites, (std::vector<std::string>{"A", "B", "C"}));
}

TEST(SecuritySettings, warns_if_an_agent_without_acls_is_reachable) {
    EXPECT_EQ(acl_disabled_warning({"127.0.0.1:4646", "[::1]:4646", "unix:///run/drover.sock"}),
              "");
    const std::string open = acl_disabled_warning({"127.0.0.1:4646", "10.0.0.1:4646"});
    EXPECT_TRUE(open.contains("10.0.0.1:4646")) << open;
    EXPECT_NE(acl_disabled_warning({"[::]:4646"}), "");
}

TEST(SecuritySettings, warns_of_unprotected_ports_and_ignored_settings) {
    const auto tls = [](const std::string& keys) { return "tls {\n" + tls_files + keys + "}\n"; };
    const std::string rpc = "rpc = true\nverify_server_hostname = true\n";
    const std::string http = "http = true\nverify_https_client = true\n";
    const std::pair<std::string, std::string> gaps[] = {
        {"", "access control is off: anyone who can reach 10.0.0.1:4646"},
        {tls(http), "access control is off: anyone who can reach 10.0.0.1:4647"},
        {acl_on + tls(http), "access control is on, but RPC is not encrypted"},
        {acl_on + tls(rpc), "access control is on, but tokens reach 10.0.0.1:4646 unencrypted"},
        {acl_on + tls(http + "rpc = true\n"), "tls.verify_server_hostname is off"},
        {acl_on + tls(http + rpc + "rpc_upgrade_mode = true\n"), "tls.rpc_upgrade_mode is on"},
        {tls(rpc + "verify_https_client = true\n"), "tls.verify_https_client has no effect"},
        {tls(http + rpc + "tls_min_version = \"tls10\"\n"), "tls.tls_min_version = tls10 has no"},
    };
    for (const auto& [text, named] : gaps)
        EXPECT_TRUE(security_warnings_for(text).starts_with(named)) << security_warnings_for(text);
    EXPECT_EQ(security_warnings_for(acl_on + tls(rpc + "http = true\n")), "");
    EXPECT_EQ(security_warnings_for(tls(rpc + http)), "");
    EXPECT_EQ(security_warnings_for(acl_on, "127.0.0.1"), "");
}

TEST(SecuritySettings, warns_30_days_or_a_third_of_its_life_before_a_certificate_expires) {
    const auto day = [](int number) { return WallTime{1} + std::chrono::days{number}; };
    const auto problem = [&](int life, int today) {
        return validity_warning({.begins = day(1), .ends = day(1 + life)}, day(1 + today))
            .value_or("");
    };
    EXPECT_EQ(problem(365, 334), "");
    EXPECT_TRUE(problem(365, 336).starts_with("expires at 1971-01-02"));
    EXPECT_EQ(problem(6, 3), "");
    EXPECT_TRUE(problem(6, 5).starts_with("expires at"));
    EXPECT_TRUE(problem(6, 7).starts_with("has expired"));
    EXPECT_TRUE(problem(6, -1).starts_with("is not valid before"));
}

}  // namespace
}  // namespace drover::agent
