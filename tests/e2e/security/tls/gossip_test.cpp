// Tests gossip encryption: which messages the serf port rejects, and key rotation across all
// servers.
#include <future>

#include "agent/server/membership/gossip_keyring.hpp"
#include "agent/server/membership/gossip_rotation.hpp"
#include "tests/e2e/security/tls/rig.hpp"

namespace drover::agent::tls_setup {
namespace {

std::string encrypting(const std::string& key) {
    return "server {\nencrypt = \"" + key + "\"\n}\n";
}

std::shared_ptr<GossipKeyring> keyring_in(const io::TemporaryDirectory& folder,
                                          const std::string& name, const std::string& key) {
    return GossipKeyring::open(folder.path() / name, key).value();
}

TEST(GossipKeys, a_message_decrypts_only_if_unmodified_and_with_the_right_key_and_purpose) {
    const io::TemporaryDirectory folder;
    const auto other = keyring_in(folder, "other", generate_gossip_key());
    for (const std::string& key :
         {std::string(22, 'A') + "==", std::string(32, 'B'), generate_gossip_key()}) {
        const auto keyring = keyring_in(folder, std::to_string(key.size()), key);
        const std::string sealed = keyring->seal("a plain text", "join");
        EXPECT_EQ(keyring->unseal(sealed, "join"), "a plain text");
        EXPECT_FALSE(says(sealed, "plain"));
        EXPECT_NE(keyring->seal("a plain text", "join"), sealed);
        EXPECT_FALSE(keyring->unseal(sealed, "handshake"));
        EXPECT_FALSE(other->unseal(sealed, "join"));
        for (std::size_t i = 0; i < sealed.size(); ++i) {
            std::string changed = sealed;
            changed[i] ^= 1;
            EXPECT_FALSE(keyring->unseal(changed, "join")) << i;
            EXPECT_FALSE(keyring->unseal(sealed.substr(0, i), "join")) << i;
        }
    }
}

TEST(GossipKeys, a_recorded_keyring_request_cannot_be_replayed) {
    const io::TemporaryDirectory folder;
    const std::string first = generate_gossip_key(), second = generate_gossip_key();
    const auto here = keyring_in(folder, "here", first), there = keyring_in(folder, "there", first);
    std::vector<std::string> recorded;
    const AskKeyring ask = [&](const std::string&, const std::string& bytes,
                               const io::RequestCallback& callback) {
        recorded.push_back(bytes);
        callback(answer_keyring_request(*there, bytes).value());
    };
    const std::vector<KeyringServer> servers{{"here", ""}, {"there", "somewhere"}};
    ASSERT_TRUE(
        apply_to_all_keyrings(*here, {GossipKeyRequest::Verb::install, second}, servers, ask));
    const std::string installing = recorded.back();
    EXPECT_EQ(there->contents().keys, (std::vector{first, second}));
    ASSERT_TRUE(
        apply_to_all_keyrings(*here, {GossipKeyRequest::Verb::remove, second}, servers, ask));
    EXPECT_TRUE(answer_keyring_request(*there, installing));
    EXPECT_EQ(there->contents().keys, std::vector{first});
}

TEST(GossipKeys, servers_rotate_and_persist_their_key_and_reject_peers_without_it) {
    Rig rig;
    const std::string first = generate_gossip_key();
    std::string second = rig.type({"operator", "gossip", "keyring", "generate"}).output;
    second.pop_back();
    Machine& one = rig.add_server(encrypting(first), 2);
    Machine& two = rig.add_server(encrypting(first), 2);
    const auto keyring = [&](const Machine& asked, const std::string& verb,
                             const std::string& more) {
        return rig.type({"operator", "gossip", "keyring", verb, more, "-address=" + asked.url()});
    };
    const auto lists = [&](const std::string& part) {
        return eventually(
            [&]() -> bool { return says(keyring(one, "list", "-verbose").output, part); });
    };
    ASSERT_TRUE(one.boot() && two.boot());
    ASSERT_TRUE(eventually([&] { return one.api().get("/v1/jobs") && two.api().get("/v1/jobs"); }));
    ASSERT_TRUE(lists(first + "  2/2        2/2"));

    EXPECT_TRUE(says(keyring(one, "install", "short").output, "400 (the key is not base64"));
    EXPECT_TRUE(says(keyring(one, "use", second).output, "does not have the key"));
    EXPECT_EQ(keyring(one, "install", second).code, 0);
    EXPECT_TRUE(says(keyring(one, "remove", first).output, "encrypts with this key"));
    EXPECT_EQ(keyring(two, "use", second).code, 0);
    EXPECT_EQ(keyring(two, "remove", first).code, 0);

    ASSERT_EQ(two.stop(), 0);
    EXPECT_TRUE(says(keyring(one, "install", first).output, "no keyring was changed"));
    ASSERT_TRUE(two.boot());
    EXPECT_TRUE(has_logged(two, "server.encrypt has no effect"));
    ASSERT_TRUE(lists(second + "  2/2        2/2"));
    EXPECT_FALSE(says(keyring(one, "list", "-json").output, first));

    Machine& plain = rig.add_server("", 2);
    Machine& outdated = rig.add_server(encrypting(first), 2);
    ASSERT_TRUE(plain.boot() && outdated.boot());
    EXPECT_TRUE(one.await_log("set server.encrypt to the same key on every server"));
    EXPECT_TRUE(one.await_log("different gossip keys"));
    EXPECT_TRUE(says(rig.type({"server", "join", one.serf(), "-address=" + plain.url()}).output,
                     "only one side encrypts"));
    EXPECT_TRUE(says(keyring(plain, "list", "-json").output, "has no gossip keyring"));
    for (const Machine* const machine : {&one, &two, &outdated})
        EXPECT_FALSE(has_logged(*machine, first) || has_logged(*machine, second));
}

TEST(GossipKeys, a_request_to_an_unresponsive_server_does_not_block_statistics) {
    Rig rig;
    const std::string key = encrypting(generate_gossip_key());
    Machine& one = rig.add_server(key + cluster::client_block({}, without_container_runtimes), 2);
    Machine& two = rig.add_server(key, 2);
    ASSERT_TRUE(one.boot() && two.boot());
    const auto list = [&] { return one.api(cluster::patience).get("/v1/agent/keyring/list"); };
    ASSERT_TRUE(eventually(
        [&] { return cluster::number(list().value_or(cluster::Json{}), {"NumNodes"}) == 2; }));
    two.pause();
    // Retry, because one attempt can fail on a busy machine. If statistics requests queued behind
    // keyring requests, every attempt would fail.
    EXPECT_TRUE(eventually([&] {
        std::vector<std::future<std::optional<cluster::Json>>> pending(4);
        for (auto& one_request : pending) one_request = std::async(std::launch::async, list);
        // let the keyring requests arrive first
        cluster::pause_for(std::chrono::milliseconds{200});
        return one.api(cluster::patience).get("/v1/client/stats").has_value() &&
               std::ranges::any_of(pending, [](const auto& one_request) {
                   return one_request.wait_for(Duration{}) != std::future_status::ready;
               });
    }));
    two.resume();
}

TEST(GossipKeys, a_replayed_handshake_authorizes_no_message_or_request) {
    Rig rig;
    const std::string key = generate_gossip_key();
    Machine& server = rig.add_server(encrypting(key));
    ASSERT_TRUE(server.boot());
    const io::TemporaryDirectory folder;
    const std::string copied = keyring_in(folder, "keyring", key)->seal("", "handshake");
    const TestPeer peer{std::nullopt, "",
                        [&](io::TransportOptions& options) { options.self.proof = copied; }};
    peer.transport->send(io::Address{server.serf()}, io::Lane::general, "in plain text");
    EXPECT_TRUE(server.await_log("no gossip key of this server decrypts it"));
    EXPECT_TRUE(says(peer.ask(server.serf()), "takes no requests"));
}

TEST(GossipKeys, the_keyring_needs_a_token_where_access_control_is_on) {
    Rig rig;
    const std::string key = generate_gossip_key();
    Machine& server = rig.add_server(encrypting(key) + "acl {\nenabled = true\n}\n");
    ASSERT_TRUE(server.boot());
    EXPECT_TRUE(eventually([&]() -> bool {
        const auto typed =
            rig.type({"operator", "gossip", "keyring", "list", "-address=" + server.url()});
        EXPECT_FALSE(says(typed.output, key));
        return says(typed.output, "403 (Permission denied)");
    }));
}

}  // namespace
}  // namespace drover::agent::tls_setup
