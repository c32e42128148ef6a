// Tests what a peer may do on the RPC and serf ports, depending on the role in its certificate.
#include "agent/rpc/peer_rights.hpp"
#include "tests/e2e/security/tls/rig.hpp"

namespace drover::agent::tls_setup {
namespace {

std::string node_id_of(const Machine& node) {
    return cluster::content_of(node.data() / "client/client-id").substr(0, 36);
}

bool reaches(const Machine& from, const Machine& node) {
    return from.send("GET", "/v1/client/stats?node_id=" + node_id_of(node)).status == 200;
}

class TlsRoles : public testing::Test {
protected:
    void SetUp() override { ASSERT_TRUE(server.boot()); }
    [[nodiscard]] std::string answer_to(const std::optional<io::CredentialFiles>& files) const {
        return TestPeer{files}.ask(server.rpc());
    }

    Rig rig;
    const io::CredentialFiles of_server = rig.authority.issue(server_name);
    const io::CredentialFiles of_node = rig.authority.issue(node_name);
    Machine& server = rig.add_server(tls_block(of_server, strict_rpc));
};

TEST_F(TlsRoles, only_a_valid_certificate_of_an_agent_of_this_region_gets_an_answer) {
    EXPECT_EQ(answer_to(of_node), "answered");
    EXPECT_EQ(answer_to(of_server), "answered");
    EXPECT_TRUE(says(answer_to(std::nullopt), "takes encrypted connections only"));
    EXPECT_NE(answer_to(io::CredentialFiles{.ca_file = rig.authority.ca_file()}), "answered");
    for (const std::string name : {"cli.global.nomad", "client.east.nomad", "server.east.nomad",
                                   "*.global.nomad", "server.global.nomad.example"}) {
        EXPECT_TRUE(says(answer_to(rig.authority.issue(name)), "may not connect to the RPC port"));
    }
    const io::TestAuthority foreign;
    io::CredentialFiles strange = foreign.issue(server_name);
    strange.ca_file = rig.authority.ca_file();
    EXPECT_NE(answer_to(strange), "answered");
    EXPECT_TRUE(server.await_log("signed by a CA that this side does not believe"));
    const auto expired =
        rig.authority.issue("old", {.dns_names = {node_name}, .valid = std::chrono::days{1}},
                            io::wall_now() + -Duration{std::chrono::days{2}});
    EXPECT_NE(answer_to(expired), "answered");
    EXPECT_TRUE(server.await_log("the certificate of the other side has expired"));
}

TEST_F(TlsRoles, a_node_does_not_count_as_a_server) {
    const std::string own_address = rig.add_server("").rpc();  // this server is never started
    EXPECT_TRUE(
        says(TestPeer(of_node, own_address).ask(server.rpc()), "may not connect as a server"));
    EXPECT_EQ(TestPeer(of_server, own_address).ask(server.rpc()), "answered");
    EXPECT_TRUE(says(TestPeer{of_node}.ask(server.serf()), "may not use the serf port"));
    EXPECT_TRUE(says(TestPeer{std::nullopt}.ask(server.serf()), "encrypted connections only"));
    EXPECT_TRUE(says(TestPeer{of_server}.ask(server.serf()), "takes no requests")) << "admitted";
}

TEST_F(TlsRoles, a_node_sends_no_raft_message_on_either_lane) {
    const std::string reached_raft = "a peer's message was dropped";
    TestPeer node{of_node};
    node.transport->send(io::Address{server.rpc()}, io::Lane::raft, "\xff");
    ASSERT_TRUE(node.failures.wait_for_count(1));
    EXPECT_TRUE(says(node.failures.values().front(), "may not connect as a server"));
    node.transport->send(io::Address{server.rpc()}, io::Lane::general, "\xff");
    EXPECT_EQ(node.ask(server.rpc()), "answered");
    EXPECT_TRUE(server.await_log("may not send Raft messages"));
    EXPECT_FALSE(has_logged(server, reached_raft));
    const TestPeer other{of_server};
    other.transport->send(io::Address{server.rpc()}, io::Lane::raft, "\xff");
    EXPECT_TRUE(server.await_log(reached_raft));
}

TEST(TlsDialling, a_node_rejects_a_server_that_has_a_client_certificate) {
    Rig rig;
    const io::CredentialFiles of_node = rig.authority.issue(node_name);
    const auto listens = [](io::TransportOptions& options) { options.listen = "127.0.0.1:0"; };
    TestPeer posing{of_node, "", listens}, real{rig.authority.issue(server_name), "", listens};
    Machine& misled = rig.add_node(tls_block(of_node, strict_rpc), posing.transport->address());
    Machine& led = rig.add_node(tls_block(of_node, strict_rpc), real.transport->address());
    ASSERT_TRUE(misled.boot() && led.boot());
    EXPECT_TRUE(misled.await_log("may not answer as a server"));
    EXPECT_TRUE(real.requests.wait_for_count(1));
    EXPECT_TRUE(posing.requests.values().empty() && posing.proofs.values().empty())
        << "a handshake and a registration hold the node's secret";
}

// A misrouted request would give the caller's ACL token to the wrong node.
TEST(TlsNodes, a_node_gets_no_request_that_is_meant_for_another) {
    Rig rig;
    const std::string acl = cluster::acl_block;
    const io::CredentialFiles of_node = rig.authority.issue(node_name);
    Machine& server = rig.add_server(acl + tls_block(rig.authority.issue(server_name), strict_rpc));
    Machine& node = rig.add_node(acl + tls_block(of_node, strict_rpc), server.rpc());
    ASSERT_TRUE(server.boot());
    ASSERT_TRUE(eventually([&] { return server.try_bootstrap(); }));
    ASSERT_TRUE(node.boot());
    const std::string id = node_id_of(node);
    ASSERT_TRUE(eventually([&] { return reaches(server, node); }));

    TestPeer posing{of_node, "", [&](io::TransportOptions& own) {
                        own.self.node = id;
                        own.self.proof = TestPeer::id;
                    }};
    ASSERT_EQ(posing.ask(server.rpc()), "answered");
    EXPECT_TRUE(server.await_log("claims to be node " + id + " without its secret"));
    EXPECT_TRUE(reaches(server, node));
    ASSERT_EQ(node.stop(), 0);
    EXPECT_GE(server.send("GET", "/v1/client/stats?node_id=" + id).status, 400U);
    EXPECT_TRUE(posing.openings.values().empty());
}

TEST(TlsNodes, a_node_that_is_a_server_too_is_reached_through_every_other_server) {
    Rig rig;
    const std::string both = cluster::acl_block +
                             cluster::client_block({}, without_container_runtimes) +
                             tls_block(rig.authority.issue(server_name), strict_rpc);
    Machine& one = rig.add_server(both, 2);
    Machine& two = rig.add_server(both, 2);
    ASSERT_TRUE(one.boot() && two.boot());
    ASSERT_TRUE(eventually([&] { return one.try_bootstrap(); }));
    two.token = one.token;
    const auto reach_each_other = [&] { return reaches(one, two) && reaches(two, one); };
    EXPECT_TRUE(eventually(reach_each_other));
    ASSERT_TRUE(two.boot());
    EXPECT_TRUE(eventually(reach_each_other));
}

TEST(TlsDialling, an_agent_does_not_start_with_the_certificate_of_another_role_or_region) {
    Rig rig;
    Machine& server = rig.add_server("");
    for (const std::string& name : {node_name, std::string{"server.east.nomad"}}) {
        server.amend(tls_block(rig.authority.issue(name), strict_rpc));
        EXPECT_FALSE(server.boot());
        EXPECT_TRUE(has_logged(server, "`drover tls cert create -server -region global`"));
    }
}

// This test calls the permission check directly, because the handshake rejects a node before it can
// attempt most of these actions.
TEST(PeerRights, each_action_is_allowed_only_for_its_roles) {
    const auto may = [](const std::string& name, PeerAction act, bool checks_names = true) {
        io::Peer peer;
        peer.certificate = io::Certificate{.name = "somebody", .dns_names = {"localhost", name}};
        return PeerRights{"global", checks_names}.check(peer, act).has_value();
    };
    for (int number = 0; number <= static_cast<int>(PeerAction::join); ++number) {
        const auto act = static_cast<PeerAction>(number);
        const bool is_for_nodes = act == PeerAction::connect || act == PeerAction::send_request ||
                                  act == PeerAction::open_stream;
        EXPECT_TRUE(may("Server.Global.nomad", act)) << number;
        EXPECT_EQ(may(node_name, act), is_for_nodes) << number;
        EXPECT_FALSE(may("cli.global.nomad", act)) << number;
        EXPECT_FALSE(may("server.east.nomad", act)) << number;
        EXPECT_TRUE(may("anybody", act, false)) << number;
    }
}

}  // namespace
}  // namespace drover::agent::tls_setup
