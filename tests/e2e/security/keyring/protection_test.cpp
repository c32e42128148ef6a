// Tests which secrets a real server's snapshots and Raft log expose: after key_file is added to a
// cluster with existing keys, for auth method secrets, and after `snapshot redact`.

#include "tests/e2e/harness/cluster.hpp"
#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

constexpr const char* keyring_list = "/v1/operator/keyring/keys";
constexpr const char* keyring_rotate = "/v1/operator/keyring/rotate?algo=aes256-gcm-eddsa";
constexpr const char* client_secret = "MARKED-client-secret-of-more-than-32-bytes";
constexpr const char* stored_wrapping_key = R"("Key":")";

// Restarts the agent. `change` takes the current configuration text and returns the new text.
template <class Change>
void restart_with(Machine& agent, Change change) {
    ASSERT_EQ(agent.stop(), 0);
    const auto file = agent.directory() / "agent.hcl";
    const std::string changed = change(content_of(file));
    std::ofstream{file} << changed;
    agent.start();
    ASSERT_TRUE(agent.await_leader());
}

void restart_with_key_file(Machine& agent, char digit = 'A') {
    const std::string file = agent.write("root.key", std::string(42, digit) + "A=\n");
    restart_with(agent, [&](const std::string& settings) {
        if (mentions(settings, "key_file")) return settings;
        return settings + "keyring \"aead\" {\n key_file = \"" + file + "\"\n}\n";
    });
}

void upgrade_from_level_3(Machine& agent) {
    restart_with(agent, [](std::string settings) {
        return settings.replace(settings.find("level = 3"), 9, "level = 4");
    });
    ASSERT_TRUE(eventually(
        [&] { return agent.send("PUT", "/v1/operator/upgrade/finalize").status == 200; }));
}

std::string snapshot_of(const Machine& agent) {
    const auto response = agent.send("GET", "/v1/operator/snapshot");
    EXPECT_EQ(response.status, 200U) << response.body;
    return response.body;
}

bool puts_password(const Machine& agent, const std::string& path) {
    return agent.send("PUT", "/v1/var/" + path, R"({"Items":{"k":"password"}})").status == 200;
}

bool shows_password(const Machine& agent, const std::string& path) {
    return mentions(agent.send("GET", "/v1/var/" + path).body, "password");
}

std::string key_in_state(const Machine& agent, const std::string& state) {
    const Json keys = agent.json("GET", keyring_list);
    for (const Json& key : items(keys)) {
        if (text(key, {"State"}) == state) return text(key, {"KeyID"});
    }
    return {};
}

void put_method(const Machine& agent, const std::string& name, const std::string& secret) {
    agent.json("PUT", "/v1/acl/auth-method",
               R"({"Name":")" + name +
                   R"(","Type":"OIDC","TokenLocality":"local","MaxTokenTTL":"5m",
                   "Config":{"OIDCDiscoveryURL":"https://idp.example.com","OIDCClientID":"drover",
                   "OIDCClientAssertion":{"KeySource":"client_secret"},"OIDCClientSecret":")" +
                   secret + "\"}}");
}

TEST(KeyFile, ReplacesTheKeysThatExistBeforeAnotherVariableIsSealed) {
    TestAgent agent{server_block("supported_feature_level = 3")};
    const TestAgent fresh{server_block()};
    ASSERT_TRUE(agent.await_leader() && fresh.await_leader());
    ASSERT_TRUE(puts_password(agent, "under-inactive"));
    agent.json("PUT", keyring_rotate);
    ASSERT_TRUE(puts_password(agent, "under-active"));
    agent.json("PUT", std::string{keyring_rotate} + "&publish_time=4000000000000000000");
    const std::string unprotected = key_in_state(agent, "active");

    ASSERT_NO_FATAL_FAILURE(restart_with_key_file(agent));
    ASSERT_TRUE(puts_password(agent, "later"));
    fresh.send("PUT", "/v1/operator/snapshot", snapshot_of(agent));
    EXPECT_TRUE(mentions(fresh.send("GET", "/v1/var/later").body, "root.key"));
    EXPECT_NE(key_in_state(agent, "active"), unprotected);

    // Release 0.3.0 cannot rewrap a key, so at feature level 3 the variables are only re-encrypted
    // with the new key.
    EXPECT_TRUE(eventually([&] {
        return mentions(agent.logged(), "they are wrapped after") &&
               key_in_state(agent, "rekeying").empty() &&
               key_in_state(agent, "prepublished").empty();
    }));
    fresh.send("PUT", "/v1/operator/snapshot", snapshot_of(agent));
    for (const char* path : {"under-inactive", "under-active"})
        EXPECT_TRUE(mentions(fresh.send("GET", std::string{"/v1/var/"} + path).body, "root.key"));

    const Json published = agent.json("GET", "/.well-known/jwks.json");
    ASSERT_NO_FATAL_FAILURE(upgrade_from_level_3(agent));
    EXPECT_TRUE(eventually([&] { return !mentions(snapshot_of(agent), stored_wrapping_key); }));
    ASSERT_NO_FATAL_FAILURE(restart_with_key_file(agent));
    for (const char* path : {"under-inactive", "under-active", "later"})
        EXPECT_TRUE(shows_password(agent, path)) << path;
    EXPECT_EQ(agent.json("GET", "/.well-known/jwks.json"), published) << "identities stay valid";
}

TEST(KeyFile, IsNotUsedUntilEveryServerHasTheSameOne) {
    Cluster servers{OnLoopback{.servers = 3}};
    servers.start();
    for (const Machine* server : servers.machines()) ASSERT_TRUE(server->await_leader());
    Machine& one = servers.server(0);
    ASSERT_TRUE(eventually([&] { return puts_password(one, "before"); }));
    const std::string unprotected = key_in_state(one, "active");

    ASSERT_NO_FATAL_FAILURE(restart_with_key_file(one));
    ASSERT_NO_FATAL_FAILURE(restart_with_key_file(servers.server(1), 'B'));
    EXPECT_TRUE(eventually([&] {
        return mentions(one.logged(), "server-3.global has no key_file") &&
               mentions(one.logged(), "server-2.global has another key");
    }));
    ASSERT_TRUE(eventually([&] { return puts_password(one, "meanwhile"); }));
    EXPECT_TRUE(shows_password(servers.server(2), "meanwhile"));
    EXPECT_TRUE(mentions(one.send("PUT", keyring_rotate).body, "the same file first"));
    EXPECT_EQ(key_in_state(one, "active"), unprotected);

    ASSERT_NO_FATAL_FAILURE(restart_with_key_file(servers.server(1)));
    ASSERT_NO_FATAL_FAILURE(restart_with_key_file(servers.server(2)));
    EXPECT_TRUE(eventually([&] {
        const auto saved = one.send("GET", "/v1/operator/snapshot");
        return saved.status == 200 && !mentions(saved.body, stored_wrapping_key);
    }));
    for (const Machine* server : servers.machines())
        EXPECT_TRUE(shows_password(*server, "before") && shows_password(*server, "meanwhile"));
}

TEST(AuthMethodSecrets, AreInNoFileAndFollowAFullRotationAlsoWithoutAccessControl) {
    TestAgent agent{server_block() + acl_block};
    ASSERT_TRUE(agent.await_leader());
    agent.bootstrap();
    put_method(agent, "idp", client_secret);
    put_method(agent, "idp", "redacted");
    EXPECT_FALSE(mentions(snapshot_of(agent), client_secret));
    const std::string first = "/v1/operator/keyring/key/" + key_in_state(agent, "active");
    agent.json("PUT", keyring_rotate);
    EXPECT_TRUE(mentions(agent.send("DELETE", first).body, "auth method idp"));

    ASSERT_NO_FATAL_FAILURE(restart_with(
        agent, [](std::string settings) { return settings.erase(settings.find(acl_block)); }));
    agent.json("PUT", std::string{keyring_rotate} + "&full");
    EXPECT_TRUE(eventually([&] { return key_in_state(agent, "rekeying").empty(); }));
    agent.json("DELETE", first);
    EXPECT_EQ(agent.stop(), 0);
    for (const auto& file : std::filesystem::recursive_directory_iterator{agent.folder.path()})
        EXPECT_FALSE(file.is_regular_file() && mentions(content_of(file), client_secret)) << file;
}

TEST(AuthMethodSecrets, StayUnencryptedUntilTheUpgradeIsFinalized) {
    TestAgent agent{server_block("supported_feature_level = 3") + acl_block};
    ASSERT_TRUE(agent.await_leader());
    agent.bootstrap();
    put_method(agent, "idp", client_secret);
    const Json shown = agent.json("GET", "/v1/acl/auth-method/idp");
    const std::string plain = snapshot_of(agent);
    EXPECT_TRUE(mentions(plain, client_secret));

    const auto is_sealed = [&] { return !mentions(snapshot_of(agent), client_secret); };
    ASSERT_NO_FATAL_FAILURE(upgrade_from_level_3(agent));
    EXPECT_TRUE(eventually(is_sealed));
    EXPECT_EQ(agent.json("GET", "/v1/acl/auth-method/idp"), shown);
    EXPECT_EQ(agent.send("PUT", "/v1/operator/snapshot", plain).status, 200U);
    EXPECT_TRUE(eventually(is_sealed));
}

TEST(SnapshotRedact, LeavesNoFieldThatIsMarkedAsSecret) {
    TestAgent agent{server_block("supported_feature_level = 3") + acl_block + client_block()};
    ASSERT_TRUE(agent.await_leader());
    agent.bootstrap();
    ASSERT_TRUE(eventually([&] { return !items(agent.json("GET", "/v1/nodes")).empty(); }));
    put_method(agent, "named-method", client_secret);
    ASSERT_TRUE(puts_password(agent, "db"));
    const std::vector<std::string> marks{
        client_secret, stored_wrapping_key, agent.token,
        content_of(agent.data() / "client/secret-id").substr(0, 36),
        text(agent.json("PUT", "/v1/acl/token/onetime"), {"OneTimeToken", "OneTimeSecretID"})};
    const std::string file = agent.folder.write("whole.snapshot", snapshot_of(agent));
    for (const std::string& mark : marks) EXPECT_TRUE(mentions(content_of(file), mark)) << mark;

    const std::string saved = agent.folder.path() / "saved.snapshot";
    agent.cli({"operator", "snapshot", "save", "-redact", saved}, 0, 3);
    std::string output;
    EXPECT_EQ(agent.offline({"operator", "snapshot", "redact", file}, output), 0) << output;
    for (const std::string& redacted : {file, saved}) {
        for (const std::string& mark : marks)
            EXPECT_FALSE(mentions(content_of(redacted), mark)) << mark;
        EXPECT_EQ(agent.offline({"operator", "snapshot", "state", redacted}, output), 0);
        EXPECT_TRUE(mentions(output, "named-method"));
        EXPECT_NE(agent.send("PUT", "/v1/operator/snapshot", content_of(redacted)).status, 200U);
    }
}

}  // namespace
}  // namespace drover::agent::cluster
