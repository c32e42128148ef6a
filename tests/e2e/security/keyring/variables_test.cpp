// Tests variables and the keyring on real servers, through the HTTP API and the CLI.
#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

constexpr const char* marked = "MARKED-7f3a9c-SECRET";
constexpr const char* keys_path = "/v1/operator/keyring/keys";

std::string with_item(const std::string& value) { return R"({"Items":{"k":")" + value + "\"}}"; }

std::string item_at(const TestAgent& agent, const std::string& path) {
    return text(agent.json("GET", "/v1/var/" + path), {"Items", "k"});
}

TEST(Variables, AreCheckedAndSetAndLockedAsNomadsClientsExpect) {
    const TestAgent agent{server_block()};
    ASSERT_TRUE(agent.await_leader());
    EXPECT_EQ(agent.send("PUT", "/v1/var/a/b", "{}").body,
              "variable missing required Items object");
    EXPECT_EQ(agent.send("PUT", "/v1/var/a/b", with_item(std::string(65536, 'x'))).status, 400U);
    EXPECT_EQ(agent.send("PUT", "/v1/var/nomad/x", with_item("1")).status, 400U);
    const auto missing = agent.send("GET", "/v1/var/a/b");
    EXPECT_EQ(missing.status, 404U);
    for (const auto& empty : {missing, agent.send("GET", "/v1/vars")}) {
        const std::string* const index = io::find_header(empty.headers, "X-Nomad-Index");
        EXPECT_TRUE(index != nullptr && *index != "0");  // a blocking query can use this index
        EXPECT_NE(io::find_header(empty.headers, "X-Nomad-KnownLeader"), nullptr);
    }
    EXPECT_EQ(
        agent.send("PUT", "/v1/var/a/b", R"({"Items":{"k":"1"},"Lock":{"TTL":"20s"}})").status,
        400U);

    const Json stored = agent.json("PUT", "/v1/var/a/b?cas=0", with_item("1"));
    EXPECT_EQ(text(stored, {"Items", "k"}), "1");
    EXPECT_EQ(agent.json("GET", "/v1/var/a/b"), stored);
    for (const char* method : {"PUT", "DELETE"}) {
        const auto lost = agent.send(method, "/v1/var/a/b?cas=1", with_item("2"));
        EXPECT_EQ(lost.status, 409U);
        EXPECT_EQ(schema::parse_json(lost.body).value(), stored);
    }

    const Json locked = agent.json("PUT", "/v1/var/a/b?lock-acquire", "{}");
    EXPECT_EQ(text(locked, {"Lock", "TTL"}), "15s");
    EXPECT_EQ(locked.find("Items"), nullptr);  // the writer may lack read permission
    EXPECT_EQ(agent.send("PUT", "/v1/var/a/b?lock-acquire", "{}").status, 409U);
    EXPECT_EQ(agent.send("PUT", "/v1/var/a/b", with_item("2")).status, 409U);
    const std::string held = schema::print_json(locked);
    EXPECT_EQ(at(agent.json("PUT", "/v1/var/a/b?lock-renew", held), {"Lock"}),
              at(locked, {"Lock"}));
    EXPECT_TRUE(at(agent.json("PUT", "/v1/var/a/b?lock-release", held), {"Lock"}).is_null());
    EXPECT_EQ(agent.send("PUT", "/v1/var/a/b?lock-renew", held).status, 409U);
    Json late = locked;
    late.set("Items", at(stored, {"Items"}));
    EXPECT_EQ(agent.send("PUT", "/v1/var/a/b", schema::print_json(late)).status, 409U);
    EXPECT_EQ(item_at(agent, "a/b"), "1");
    EXPECT_EQ(agent.send("GET", "/v1/vars?next_token=later").body, "[]");
    EXPECT_EQ(agent.send("DELETE", "/v1/var/a/b").status, 204U);
    EXPECT_EQ(agent.send("GET", "/v1/vars").body, "[]");
}

TEST(Variables, GoThroughTheCommandLineAndItsFiles) {
    const TestAgent agent{server_block()};
    ASSERT_TRUE(agent.await_leader());
    const std::string odd = "a \"${b}\"\n<\\";
    agent.cli({"var", "put", "app/db", "odd key=" + odd, std::string{"k="} + marked});
    const std::string refusal = agent.cli({"var", "put", "app/db", "k=2"}, 1);
    EXPECT_TRUE(mentions(refusal, "-force") && !mentions(refusal, marked)) << refusal;
    for (const std::string format : {"hcl", "json"}) {
        const std::string saved = agent.cli({"var", "get", "-out=" + format, "app/db"});
        agent.cli({"var", "put", "@" + agent.folder.write("saved", "\xEF\xBB\xBF" + saved), "k=2"});
        EXPECT_EQ(agent.cli({"var", "get", "-item=odd key", "app/db"}), odd);
    }
    EXPECT_EQ(agent.cli({"var", "list", "-out=terse", "app"}), "app/db\n");
    EXPECT_TRUE(
        mentions(agent.cli({"var", "get", "app/db"}), "\n  \"Items\": {\n    \"k\": \"2\""));
    EXPECT_TRUE(mentions(agent.cli({"var", "get", "-out=hcl", "app/db"}), "\n  k = \"2\"\n"));
    EXPECT_TRUE(mentions(agent.cli({"var", "list"}), "{\n        \"CreateIndex\""));
    EXPECT_TRUE(mentions(agent.cli({"var", "get", "-namespace=*", "app/db"}, 1), "wildcard"));
    EXPECT_TRUE(
        agent.cli({"var", "put", "-out=table", "nomad/sentinel", "k=1"}).starts_with("Namespace"));

    const std::string proof = agent.folder.path() / "ran";
    agent.cli({"var", "lock", "-shell=false", "app/db", "/no/such/program"}, 127);
    EXPECT_TRUE(at(agent.json("GET", "/v1/var/app/db"), {"Lock"}).is_null());
    agent.cli({"var", "lock", "app/db", "touch " + proof + "; exit 7"}, 7);
    EXPECT_TRUE(std::filesystem::remove(proof));
    EXPECT_EQ(item_at(agent, "app/db"), "2");
    agent.json("PUT", "/v1/var/taken?lock-acquire", "{}");
    agent.cli({"var", "lock", "-early-return", "taken", "touch", proof});
    EXPECT_FALSE(std::filesystem::exists(proof));
    std::string output;
    for (const std::string& command : {"var get -address=" + agent.url() + " app/db",
                                       std::string{"operator gossip keyring generate"}}) {
        const std::string to_full_disk = R"("$0" )" + command + " >/dev/full";
        EXPECT_EQ(agent.offline({"-c", to_full_disk, tested_program()}, output, "/bin/sh"), 1);
        EXPECT_TRUE(mentions(output, "Error writing to standard output")) << command << output;
    }
    agent.cli({"var", "purge", "app/db"});
    agent.cli({"var", "get", "app/db"}, 1);
}

TEST(Variables, AreInNoFileOrListAndComeBackFromASnapshotOnANewServer) {
    TestAgent first{server_block()};
    const TestAgent second{server_block()};
    ASSERT_TRUE(first.await_leader() && second.await_leader());
    first.json("PUT", "/v1/var/planted", with_item(marked));
    const std::string snapshot = first.send("GET", "/v1/operator/snapshot").body;
    EXPECT_FALSE(mentions(snapshot, marked));
    EXPECT_FALSE(mentions(first.send("GET", "/v1/vars").body, marked));
    EXPECT_EQ(first.stop(), 0);
    std::string entries;
    EXPECT_EQ(first.offline({"operator", "raft", "logs", first.data()}, entries), 0);
    EXPECT_TRUE(mentions(entries, "planted"));
    EXPECT_FALSE(mentions(entries, marked) || mentions(entries, "Wrapped"));
    for (const auto& file : std::filesystem::recursive_directory_iterator{first.folder.path()})
        EXPECT_FALSE(file.is_regular_file() && mentions(content_of(file), marked)) << file;

    second.json("PUT", "/v1/var/own", with_item("under another key"));
    EXPECT_EQ(second.send("PUT", "/v1/operator/snapshot", snapshot).status, 200U);
    EXPECT_EQ(item_at(second, "planted"), marked);
    second.json("PUT", "/v1/var/later", with_item("1"));
    EXPECT_EQ(item_at(second, "later"), "1");
}

TEST(Keyring, NamesTheKeyFileThatARestoreLacksAndDoesNotRotateWithAWrongOne) {
    const ScratchFolder keys;
    const std::string original = keys.write("original", std::string(43, 'A') + "=\n");
    const std::string copy = keys.write("copy", std::string(42, 'B') + "A=\n");
    const auto wrapped_by = [](const std::string& file) {
        return server_block() + "keyring \"aead\" {\n key_file = \"" + file + "\"\n}\n";
    };
    const TestAgent first{wrapped_by(original)};
    const TestAgent second{wrapped_by(copy)};
    ASSERT_TRUE(first.await_leader() && second.await_leader());
    first.json("PUT", "/v1/var/a", with_item("1"));
    const std::string snapshot = first.send("GET", "/v1/operator/snapshot").body;
    EXPECT_TRUE(mentions(second.send("PUT", "/v1/operator/snapshot", snapshot).body, original));
    EXPECT_TRUE(mentions(second.send("GET", "/v1/var/a").body, original));
    const std::string rotate = "/v1/operator/keyring/rotate?algo=aes256-gcm-eddsa";
    EXPECT_TRUE(mentions(second.send("PUT", rotate).body, original));
    EXPECT_EQ(items(second.json("GET", keys_path)).size(), 1U);
    keys.write("copy", std::string(43, 'A') + "=\r\n");
    EXPECT_EQ(item_at(second, "a"), "1");

    // Replace the key file with a wrong key after the server has already unwrapped the active key.
    keys.write("copy", std::string(42, 'B') + "A=\n");
    EXPECT_TRUE(mentions(second.send("PUT", rotate).body, original));
    EXPECT_EQ(items(second.json("GET", keys_path)).size(), 1U);
    second.json("PUT", rotate + "&force");
    EXPECT_EQ(items(second.json("GET", keys_path)).size(), 2U);
}

TEST(Keyring, RekeysVariablesSoThatTheOldKeyCanBeRemoved) {
    const TestAgent agent{server_block()};
    ASSERT_TRUE(agent.await_leader());
    const std::string old = text(items(agent.json("GET", keys_path)).at(0), {"KeyID"});
    const Json stored = agent.json("PUT", "/v1/var/a", with_item("1"));
    const std::vector<std::string> remove{"operator", "root", "keyring", "remove",
                                          old.substr(0, 8)};
    EXPECT_TRUE(mentions(agent.cli(remove, 1, 4), "active root key"));
    agent.json("PUT", "/v1/operator/keyring/rotate?algo=aes256-gcm-eddsa");
    EXPECT_TRUE(mentions(agent.cli(remove, 1, 4), "in use"));
    agent.cli({"operator", "root", "keyring", "rotate", "-now", "-full"}, 0, 4);
    EXPECT_TRUE(
        eventually([&] { return !mentions(agent.send("GET", keys_path).body, "rekeying"); }));
    agent.cli(remove, 0, 4);
    EXPECT_EQ(agent.json("GET", "/v1/var/a"), stored);
}

TEST(Keyring, RotatesAndCollectsByItselfAndKeepsWhatVariablesNeed) {
    const TestAgent agent{
        server_block("root_key_rotation_threshold = \"1s\"\n"
                     "root_key_gc_threshold = \"1s\"\n"
                     "root_key_gc_interval = \"1s\"")};
    ASSERT_TRUE(agent.await_leader());
    agent.json("PUT", "/v1/var/a", with_item("1"));
    EXPECT_TRUE(agent.await_log("was removed because it is no longer in use"));
    EXPECT_EQ(item_at(agent, "a"), "1");
}

TEST(Keyring, NotesWhenAKeyThatIsOverdueBecomesActive) {
    const TestAgent agent{server_block()};
    ASSERT_TRUE(agent.await_leader());
    agent.json("PUT", "/v1/operator/keyring/rotate?algo=aes256-gcm-eddsa&publish_time=5");
    Json key;
    ASSERT_TRUE(eventually([&] {
        key = items(agent.json("GET", keys_path)).at(1);
        return text(key, {"State"}) == "active";
    }));
    EXPECT_GE(number(key, {"PublishTime"}), number(key, {"CreateTime"}));
    EXPECT_TRUE(mentions(
        agent.send("DELETE", "/v1/operator/keyring/key/11111111-1111-1111-1111-111111111111").body,
        "root key not found"));
}

TEST(Keyring, IsNotCreatedBelowItsFeatureLevelOrForAnAnonymousCaller) {
    const TestAgent old{server_block("supported_feature_level = 2")};
    TestAgent closed{server_block() + acl_block};
    ASSERT_TRUE(old.await_leader() && closed.await_leader());
    EXPECT_TRUE(mentions(old.send("PUT", "/v1/var/a", with_item("1")).body, "upgrade finalize"));
    EXPECT_TRUE(mentions(old.send("GET", keys_path).body, "upgrade finalize"));

    EXPECT_EQ(closed.send("PUT", "/v1/var/a", with_item("1")).status, 403U);
    EXPECT_EQ(closed.send("PUT", "/v1/operator/keyring/rotate").status, 403U);
    EXPECT_EQ(closed.send("GET", keys_path).status, 403U);
    EXPECT_EQ(closed.send("PUT", "/v1/acl/identity/client-introduction-token").status, 403U);
    closed.bootstrap();
    const Json token = closed.json("GET", "/v1/acl/token/self");
    EXPECT_GT(number(items(closed.json("GET", keys_path)).at(0), {"CreateIndex"}),
              number(token, {"CreateIndex"}));
}

}  // namespace
}  // namespace drover::agent::cluster
