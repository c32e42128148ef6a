// Tests the HTTP API and the CLI over TLS, the `tls` commands, certificate reloads, and connection
// limits.

#include "tests/e2e/harness/raw_connection.hpp"
#include "tests/e2e/security/tls/rig.hpp"

namespace drover::agent::tls_setup {
namespace {

const std::string strict_https = "http = true\nverify_https_client = true\n";

std::string https_of(const Machine& machine) {
    return "https://127.0.0.1:" + std::to_string(machine.http());
}

using cluster::RawConnection;

// The per-client limits apply to connections from 127.0.0.2.
RawConnection counted_connection(int port, std::string_view request = {}) {
    return RawConnection{port, request, {.from = INADDR_LOOPBACK + 1}};
}

RawConnection counted_request(const Machine& agent) {
    return counted_connection(agent.http(), "GET /v1/agent/members HTTP/1.1\r\nHost: here\r\n\r\n");
}

TEST(Https, the_command_line_makes_certificates_and_names_the_remedy_for_each_refusal) {
    Rig rig;
    ASSERT_EQ(rig.type({"tls", "ca", "create", "-name-constraint"}).code, 0);
    for (const char* const role : {"-server", "-cli"})
        ASSERT_EQ(rig.type({"tls", "cert", "create", role}).code, 0);
    const std::string here = rig.root() + "/";
    Machine& server =
        rig.add_server(tls_block({here + "nomad-agent-ca.pem", "", here + "global-server-nomad.pem",
                                  here + "global-server-nomad-key.pem"},
                                 strict_https + strict_rpc));
    ASSERT_TRUE(server.boot());
    const auto list = [&](std::vector<std::string> flags,
                          const std::vector<std::string>& variables) {
        flags.insert(flags.begin(), {"namespace", "list", "-address=" + https_of(server)});
        return rig.type(flags, variables).output;
    };
    const std::string ca = "NOMAD_CACERT=nomad-agent-ca.pem",
                      cert = "NOMAD_CLIENT_CERT=global-cli-nomad.pem",
                      key = "NOMAD_CLIENT_KEY=global-cli-nomad-key.pem";
    const std::string answered = "default";
    ASSERT_TRUE(eventually([&]() -> bool { return says(list({}, {ca, cert, key}), answered); }));
    EXPECT_TRUE(says(list({"-tls-server-name=" + server_name}, {ca, cert, key}), answered));
    EXPECT_TRUE(says(list({}, {"NOMAD_SKIP_VERIFY=true", cert, key}), answered));
    std::filesystem::create_directory(here + "cas");
    std::filesystem::copy(here + "nomad-agent-ca.pem", here + "cas");
    EXPECT_TRUE(says(list({"-ca-path=cas"}, {cert, key}), answered));

    EXPECT_TRUE(says(list({}, {cert, key}), "Name the cluster's CA with -ca-cert"));
    EXPECT_TRUE(says(list({}, {ca}), "NOMAD_CLIENT_CERT and NOMAD_CLIENT_KEY"));
    const io::CredentialFiles foreign = rig.authority.issue("cli.global.nomad");
    EXPECT_TRUE(
        says(list({"-client-cert=" + foreign.certificate, "-client-key=" + foreign.key}, {ca}),
             "refuses this one's certificate"));
    EXPECT_TRUE(says(list({"-tls-server-name=other"}, {ca, cert, key}), "NOMAD_TLS_SERVER_NAME"));
    EXPECT_TRUE(says(list({}, {"NOMAD_SKIP_VERIFY=maybe"}), "write true or false"));
    const std::string plain = list({"-address=" + server.url()}, {ca});
    EXPECT_TRUE(says(plain, "Warning: NOMAD_CACERT has no effect"));
    EXPECT_TRUE(says(plain, "write https:// in front"));
}

TEST(Https, the_tls_commands_replace_no_file_and_refuse_what_would_not_work) {
    const Rig rig;
    const auto tls = [&](std::vector<std::string> arguments) {
        arguments.insert(arguments.begin(), "tls");
        return rig.type(arguments).output;
    };
    EXPECT_TRUE(says(tls({"cert", "create", "-cli"}), "`drover tls ca create`"));
    EXPECT_TRUE(says(tls({"ca", "create", "-days=0"}), "-days \"0\""));
    EXPECT_TRUE(says(tls({"ca", "create", "-name-constraint", "-additional-domain=example"}),
                     "saved to: nomad-agent-ca.pem"));
    EXPECT_TRUE(says(tls({"ca", "create"}), "'nomad-agent-ca.pem' already exists"));
    EXPECT_TRUE(says(tls({"ca", "info", "nomad-agent-ca.pem"}), "[nomad localhost example]"));
    EXPECT_TRUE(
        says(tls({"cert", "create", "-server", "-cli"}), "either -server, -client, or -cli"));
    EXPECT_TRUE(says(tls({"cert", "create", "-cli", "-region=../up"}), "-region \"../up\""));
    EXPECT_TRUE(says(tls({"cert", "create", "-cli", "-additional-dnsname=a.org"}),
                     "may not sign for a.org"));
    EXPECT_TRUE(says(tls({"cert", "create", "-client", "-region=east",
                          "-additional-dnsname=a.example", "-additional-ipaddress=10.0.0.1"}),
                     "east-client-nomad-key.pem"));
    const std::string shown = tls({"cert", "info", "east-client-nomad.pem"});
    EXPECT_TRUE(says(shown, "[a.example client.east.nomad localhost]"));
    EXPECT_TRUE(says(shown, "IP Addresses   [10.0.0.1 127.0.0.1]"));
    using std::filesystem::perms;
    EXPECT_EQ(std::filesystem::status(rig.root() + "/east-client-nomad-key.pem").permissions(),
              perms::owner_read | perms::owner_write);
}

TEST(Https, sighup_renews_the_certificate_and_keeps_connections_and_refuses_a_bad_one) {
    Rig rig;
    const auto files = rig.authority.issue(server_name, {.valid = std::chrono::days{100}},
                                           io::wall_now() + -Duration{std::chrono::days{95}});
    Machine& server = rig.add_server(tls_block(files, "http = true\n" + strict_rpc));
    ASSERT_TRUE(server.boot());
    EXPECT_TRUE(server.await_log(files.certificate + " expires at"));
    const auto client_for = [&](const std::string& name) {
        io::HttpClientOptions options;
        options.address = https_of(server);
        options.https = {{.ca_file = files.ca_file}, name, false};
        return std::move(*io::HttpClient::create(options));
    };
    const auto answers = [](const std::unique_ptr<io::HttpClient>& client) {
        return client->request("GET", "/v1/agent/members").has_value();
    };
    // `kept` verifies a name that only the first certificate has, so it works later only if its
    // connection stays open.
    rig.authority.issue(server_name, {.dns_names = {"first"}});
    server.ask_to_reload();
    ASSERT_TRUE(server.await_log("new connections use the certificate"));
    const auto kept = client_for("first");
    ASSERT_TRUE(answers(kept));

    rig.authority.issue(server_name, {.dns_names = {"second"}});
    server.amend(tls_block(files, strict_https + strict_rpc));
    server.ask_to_reload();
    ASSERT_TRUE(server.await_log("tls.verify_https_client has changed; restart the agent"));
    EXPECT_TRUE(answers(client_for("second")));
    EXPECT_FALSE(answers(client_for("first")));
    EXPECT_TRUE(answers(kept));

    const auto wrong = rig.authority.issue(node_name);
    std::filesystem::rename(wrong.certificate, files.certificate);
    std::filesystem::rename(wrong.key, files.key);
    server.ask_to_reload();
    ASSERT_TRUE(server.await_log("the earlier certificates stay in use"));
    EXPECT_TRUE(answers(client_for("second")));
}

TEST(ConnectionLimits, connections_beyond_the_per_address_limit_are_rejected) {
    Rig rig;
    Machine& server = rig.add_server(
        "limits {\nhttp_max_conns_per_client = 2\nrpc_max_conns_per_client = "
        "1\nrpc_handshake_timeout = \"0\"\n}\n");
    ASSERT_TRUE(server.boot());
    std::deque<RawConnection> held;
    for (int i = 0; i < 2; ++i)
        EXPECT_TRUE(says(held.emplace_back(counted_request(server)).read(), "200 OK"));
    const std::string refusal = counted_connection(server.http()).read();
    EXPECT_TRUE(says(refusal, "HTTP/1.1 429"));
    EXPECT_TRUE(says(refusal, "Your IP is issuing too many concurrent connections"));
    EXPECT_TRUE(server.api().get("/v1/agent/members")) << "another address has its own";
    held.pop_front();
    EXPECT_TRUE(
        eventually([&]() -> bool { return says(counted_request(server).read(), "200 OK"); }));

    held.push_back(counted_connection(server.http() + 1));
    EXPECT_TRUE(counted_connection(server.http() + 1).ends_without_a_response());
    EXPECT_TRUE(server.await_log("limits.rpc_max_conns_per_client"));
}

TEST(ConnectionLimits, apply_by_default) {
    Rig rig;
    Machine& server = rig.add_server("");
    ASSERT_TRUE(server.boot());
    std::deque<RawConnection> held;
    for (int i = 0; i < 100; ++i)
        ASSERT_TRUE(says(held.emplace_back(counted_request(server)).read(), "200 OK"));
    EXPECT_TRUE(says(counted_connection(server.http()).read(), "HTTP/1.1 429"));
    for (int i = 0; i < 101; ++i) held.push_back(counted_connection(server.http() + 1));
    EXPECT_TRUE(server.await_log("limits.rpc_max_conns_per_client"));
}

TEST(ConnectionLimits, a_handshake_timeout_closes_the_connection) {
    Rig rig;
    Machine& server = rig.add_server(
        tls_block(rig.authority.issue(server_name), strict_https + strict_rpc) +
        "limits {\nhttps_handshake_timeout = \"50ms\"\nrpc_handshake_timeout = \"50ms\"\n}\n");
    ASSERT_TRUE(server.boot());
    for (int port = server.http(); port < server.http() + 3; ++port)
        EXPECT_TRUE(counted_connection(port).ends_without_a_response()) << port - server.http();
}

}  // namespace
}  // namespace drover::agent::tls_setup
