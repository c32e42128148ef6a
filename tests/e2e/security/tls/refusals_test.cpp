// Tests each kind of bad certificate on every port of a server and a node, and certificate files
// that other tools created.
#include <openssl/pem.h>

#include "io/http/web_socket_client.hpp"
#include "io/tls/openssl.hpp"
#include "tests/e2e/security/tls/rig.hpp"

namespace drover::agent::tls_setup {
namespace {

namespace ssl = io::openssl;

// Returns a PEM revocation list that revokes the certificate. The list has expired, as if the
// operator had forgotten to renew it.
std::string revocation_of(const io::TestAuthority& authority, const io::CredentialFiles& files) {
    const auto ca = ssl::certificates_in(authority.pair().certificate);
    const auto own = ssl::certificates_in(cluster::content_of(files.certificate));
    const std::unique_ptr<X509_CRL, ssl::Free<::X509_CRL_free>> list{::X509_CRL_new()};
    const std::unique_ptr<ASN1_TIME, ssl::Free<::ASN1_TIME_free>> past{
        ::X509_gmtime_adj(nullptr, -30)};
    ::X509_CRL_set_issuer_name(list.get(), ::X509_get_subject_name(ca.front().get()));
    ::X509_CRL_set1_lastUpdate(list.get(), past.get());
    ::X509_CRL_set1_nextUpdate(list.get(), past.get());
    X509_REVOKED* const entry = ::X509_REVOKED_new();
    ::X509_REVOKED_set_serialNumber(entry, ::X509_get_serialNumber(own.front().get()));
    ::X509_REVOKED_set_revocationDate(entry, past.get());
    ::X509_CRL_add0_revoked(list.get(), entry);
    EXPECT_NE(::X509_CRL_sign(list.get(), ssl::key_in(authority.pair().key).get(), ::EVP_sha256()),
              0);
    const ssl::BioPtr memory{::BIO_new(::BIO_s_mem())};
    ::PEM_write_bio_X509_CRL(memory.get(), list.get());
    return ssl::text_in(memory.get());
}

io::HttpClientOptions https_with(const Machine& agent, const io::CredentialFiles& files) {
    io::HttpClientOptions options;
    options.address = "https://127.0.0.1:" + std::to_string(agent.http());
    options.https.files = files;
    return options;
}

// Any HTTP status counts as success, because the TLS handshake happens before routing.
bool gets_an_answer(const Machine& agent, const io::CredentialFiles& files) {
    const io::HttpClientOptions options = https_with(agent, files);
    const bool answers =
        io::HttpClient::create(options).value()->request("GET", "/v1/regions").has_value();
    const auto socket = io::WebSocketClient::open(
        options, "/v1/job/web/action",
        {[](const std::string&) {}, [] {}, [](const io::WebSocketEnd&) {}});
    EXPECT_EQ(socket.has_value(), answers);
    return answers;
}

class BadCertificates : public testing::Test {
protected:
    // The certificate has a server's name, so that only the defect under test can cause its
    // rejection.
    [[nodiscard]] io::CredentialFiles issue(const io::TestAuthority& by, const std::string& name,
                                            int days_ago = 0) const {
        io::CredentialFiles files =
            by.issue(name, {.dns_names = {server_name}, .valid = std::chrono::days{1}},
                     io::wall_now() + -Duration{std::chrono::days{days_ago}});
        files.ca_file = rig.authority.ca_file();
        return files;
    }
    [[nodiscard]] std::string tls_settings_for(const std::string& name) const {
        io::CredentialFiles files = rig.authority.issue(name);
        files.ca_file = rig.authority.path("believed.pem");
        return tls_block(files, strict_rpc + "http = true\nverify_https_client = true\n");
    }
    void write_trusted_cas(const std::string& more) const {
        rig.authority.write("believed.pem", rig.authority.pair().certificate + more);
    }

    Rig rig;
    const io::TestAuthority foreign;
    const io::CredentialFiles revoked = issue(rig.authority, "revoked");
};

TEST_F(BadCertificates, are_refused_at_every_port_of_server_and_node) {
    write_trusted_cas("");
    Machine& server = rig.add_server(tls_settings_for(server_name));
    Machine& node = rig.add_node(tls_settings_for(node_name), server.rpc());
    ASSERT_TRUE(server.boot() && node.boot());
    const auto ports_open_to = [&](const io::CredentialFiles& files) {
        std::string open;
        if (gets_an_answer(server, files)) open += "https ";
        if (gets_an_answer(node, files)) open += "node ";
        if (TestPeer{files}.ask(server.rpc()) == "answered") open += "rpc ";
        if (says(TestPeer{files}.ask(server.serf()), "takes no requests")) open += "serf";
        return open;
    };
    const std::string all = "https node rpc serf";
    EXPECT_EQ(ports_open_to(revoked), all);
    write_trusted_cas(revocation_of(rig.authority, revoked));
    for (const Machine* agent : {&server, &node}) {
        agent->ask_to_reload();
        ASSERT_TRUE(agent->await_log("new connections use the certificate"));
    }
    EXPECT_EQ(ports_open_to(revoked), "");
    EXPECT_TRUE(server.await_log("the certificate of the other side is revoked"));
    EXPECT_EQ(ports_open_to(issue(rig.authority, "good")), all);
    EXPECT_EQ(ports_open_to({.ca_file = rig.authority.ca_file()}), "");
    EXPECT_EQ(ports_open_to(issue(foreign, "foreign")), "");
    EXPECT_EQ(ports_open_to(issue(rig.authority, "expired", 2)), "");
    EXPECT_EQ(ports_open_to(issue(rig.authority, "early", -1)), "");
    EXPECT_EQ(ports_open_to(rig.authority.issue("cli.global.nomad")), "https node ");
}

TEST_F(BadCertificates, get_nothing_from_a_node_that_dials_them) {
    write_trusted_cas(revocation_of(rig.authority, revoked));
    const std::pair<io::CredentialFiles, std::string> posers[]{
        {revoked, "is revoked"},
        {issue(rig.authority, "expired", 2), "has expired"},
        {issue(foreign, "foreign"), "a CA that this side does not believe"}};
    for (const auto& [files, why] : posers) {
        TestPeer posing{files, "", [](io::TransportOptions& own) { own.listen = "127.0.0.1:0"; }};
        Machine& node = rig.add_node(tls_settings_for(node_name), posing.transport->address());
        node.start();
        EXPECT_TRUE(node.await_log(why));
        EXPECT_TRUE(posing.requests.values().empty() && posing.proofs.values().empty());
    }
}

TEST_F(BadCertificates, of_the_agent_itself_are_logged_and_do_not_replace_a_good_one) {
    write_trusted_cas("");
    Machine& server = rig.add_server(tls_settings_for(server_name));
    ASSERT_TRUE(server.boot());
    EXPECT_FALSE(has_logged(server, "does not chain to a CA"));
    const io::CredentialFiles strange = foreign.issue(server_name);
    rig.authority.write(server_name + ".pem", cluster::content_of(strange.certificate));
    rig.authority.write(server_name + "-key.pem", cluster::content_of(strange.key));
    server.ask_to_reload();
    EXPECT_TRUE(server.await_log("the earlier certificates stay in use: tls.cert_file"));
    EXPECT_TRUE(gets_an_answer(server, revoked));
    ASSERT_TRUE(server.boot());
    EXPECT_TRUE(has_logged(server, "does not chain to a CA in tls.ca_file"));
}

TEST(CertificateFiles, a_damaged_revocation_list_and_a_chain_in_the_wrong_order_are_named) {
    const io::TestAuthority authority;
    const io::CredentialFiles files = authority.issue(server_name);
    const std::string& ca = authority.pair().certificate;
    authority.write("ca.pem", ca + revocation_of(authority, files).substr(0, 100));
    EXPECT_TRUE(says(io::Credentials::load(files).error().message, "revocation list"));
    authority.write(server_name + ".pem", ca + cluster::content_of(files.certificate));
    EXPECT_TRUE(says(io::Credentials::load(files).error().message, "put that one first"));
}

TEST(CertificateFiles, a_ca_with_an_ed25519_key_signs) {
    const io::TestAuthority model;
    const ssl::KeyPtr key{::EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519")};
    const auto ca = ssl::certificates_in(model.pair().certificate);
    ::X509_set_pubkey(ca.front().get(), key.get());
    ASSERT_NE(::X509_sign(ca.front().get(), key.get(), nullptr), 0);
    const ssl::BioPtr pem{::BIO_new(::BIO_s_mem())};
    ::PEM_write_bio_X509(pem.get(), ca.front().get());
    ::PEM_write_bio_PrivateKey(pem.get(), key.get(), nullptr, nullptr, 0, nullptr, nullptr);
    const std::string both = ssl::text_in(pem.get());
    const auto made = io::sign_certificate({both, both}, {.common_name = "a", .dns_names = {"a"}},
                                           io::wall_now());
    ASSERT_TRUE(made) << made.error().message;
    EXPECT_EQ(::X509_verify(ssl::certificates_in(made->certificate).front().get(), key.get()), 1);
}

}  // namespace
}  // namespace drover::agent::tls_setup
