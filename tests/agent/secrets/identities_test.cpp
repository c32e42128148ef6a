// Identities of real tasks and nodes.
#include "agent/jwt/jwt.hpp"
#include "agent/secrets/identity_calls.hpp"
#include "tests/agent/secrets/secret_agent.hpp"

namespace drover::agent::cluster {
namespace {

constexpr const char* with_acl = "acl {\n enabled = true\n}\n";
constexpr const char* with_client =
    "client {\n enabled = true\n}\nplugin \"raw_exec\" {\n config {\n enabled = true\n }\n}\n";

constexpr const char* job_with_identities = R"(
job "web" {
  group "g" {
    task "t" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args = ["-c", <<-SCRIPT
          trap 'touch local/told' HUP
          printf %s $NOMAD_TOKEN > local/env
          while :; do sleep 0.1; done
        SCRIPT
        ]
      }
      identity {
        env  = true
        file = true
      }
      identity {
        name          = "db"
        aud           = ["db.example.com"]
        file          = true
        ttl           = "2s"
        change_mode   = "signal"
        change_signal = "sighup"
      }
    }
  }
})";

// Runs the job, and returns the folder of its task once that has written its variable.
std::filesystem::path run_identified_task(const SecretAgent& agent) {
    agent.cli({"job", "run", "-detach", agent.folder.write("web.hcl", job_with_identities)});
    std::filesystem::path task;
    EXPECT_TRUE(eventually([&] {
        const Json all = agent.json("GET", "/v1/job/web/allocations");
        if (items(all).empty()) return false;
        task = agent.data() / "alloc" / text(items(all)[0], {"ID"}) / "t";
        return !content_of(task / "local/env").empty();
    }));
    return task;
}

TEST(WorkloadIdentity, ReadsItsOwnVariablesAndIsRenewedAlsoAfterARestart) {
    SecretAgent agent{one_server() + with_acl + with_client};
    ASSERT_TRUE(agent.await_leader());
    agent.bootstrap();
    for (const std::string job : {"web", "web2"})
        agent.json("PUT", "/v1/var/nomad/jobs/" + job, R"({"Items":{"k":"v"}})");
    const auto task = run_identified_task(agent);
    const std::string token = content_of(task / "secrets/nomad_token");
    ASSERT_EQ(content_of(task / "local/env"), token);
    const auto status_with = [&](const std::string& used, const std::string& job = "web") {
        return agent.send("GET", "/v1/var/nomad/jobs/" + job, "", used).status;
    };
    EXPECT_EQ(status_with(token), 200U);
    EXPECT_EQ(status_with(token, "web2"), 403U);
    EXPECT_EQ(status_with(token.substr(0, token.size() - 4) + "AAAA"), 403U);
    EXPECT_EQ(status_with(content_of(task / "secrets/nomad_db.jwt")), 403U);
    const std::string allocation = task.parent_path().filename();
    EXPECT_FALSE(mentions(agent.send("GET", "/v1/allocation/" + allocation).body, token));

    agent.machine.kill();
    const std::string before = content_of(task / "secrets/nomad_db.jwt");
    std::filesystem::remove(task / "local/told");
    agent.machine.start();
    EXPECT_TRUE(eventually([&] { return content_of(task / "secrets/nomad_db.jwt") != before; }));
    EXPECT_TRUE(eventually([&] { return std::filesystem::exists(task / "local/told"); }));
    EXPECT_EQ(status_with(token), 200U);

    agent.json("DELETE", "/v1/job/web");
    EXPECT_TRUE(eventually([&] { return status_with(token) == 403; }));
    EXPECT_FALSE(mentions(agent.log(), token));
}

TEST(WorkloadIdentity, IsVerifiedByThePublishedKeysWithoutAccessControl) {
    const SecretAgent agent{one_server("oidc_issuer = \"https://id.example.com\"") + with_client};
    ASSERT_TRUE(agent.await_leader());
    const auto token = jwt::read(content_of(run_identified_task(agent) / "secrets/nomad_db.jwt"));
    ASSERT_TRUE(token);
    EXPECT_EQ(text(token->claims, {"sub"}), "global:default:web:g:t:db");
    EXPECT_EQ(text(token->claims, {"iss"}), "https://id.example.com");
    const Json published = items(at(agent.json("GET", "/.well-known/jwks.json"), {"keys"})).at(0);
    EXPECT_EQ(text(published, {"kid"}), token->key_id);
    EXPECT_TRUE(jwt::is_signed_by(*token, jwt::key_from_jwk(published).value()));
    EXPECT_EQ(text(agent.json("GET", "/.well-known/openid-configuration"), {"jwks_uri"}),
              "https://id.example.com/.well-known/jwks.json");

    const Json first = agent.json("GET", "/v1/client/identity");
    EXPECT_EQ(at(first, {"Claims"}).object()->size(), 10U);
    EXPECT_EQ(agent.json("GET", "/v1/client/identity"), first);
    agent.cli({"node", "identity", "renew"}, 0, 3);
    EXPECT_NE(agent.json("GET", "/v1/client/identity"), first);
}

// The engine is a stand-in that knows one node, and one allocation on another.
TEST(WorkloadIdentity, IsRefusedToAWrongSecretAndToAnotherNode) {
    const Reception::Engine engine{
        [](const server::RequestPtr& request, const Reception::OnResponse& reply, io::Wake) {
            auto response = std::make_shared<schema::Response>();
            if (request->query().has_node()) {
                response->mutable_node()->set_id(request->query().node());
                response->mutable_node()->set_secret_id("right");
            } else {
                response->mutable_allocation()->set_node_id(std::string(16, 'a'));
            }
            reply(response);
            return Reception::Asked{};
        },
        {},
        {}};
    const Config config{};
    secrets::Inquiries inquiries{engine};
    secrets::Keyring keyring{inquiries, ""};
    secrets::IdentityCalls calls{config, inquiries, keyring};
    const auto refusal = [&](char node, const char* secret) {
        schema::Request call;
        call.mutable_host_call()->set_name("workload-identity");
        call.mutable_host_call()->set_payload("{}");
        call.mutable_authentication()->set_node_id(std::string(16, node));
        call.mutable_authentication()->set_node_secret(secret);
        const auto answer = calls.answer(call);
        return answer ? Errc{} : answer.error().code;
    };
    EXPECT_EQ(refusal('a', "wrong"), Errc::permission_denied);
    EXPECT_EQ(refusal('a', ""), Errc::permission_denied);
    EXPECT_EQ(refusal('b', "right"), Errc::permission_denied);
    EXPECT_EQ(refusal('a', "right"), Errc::not_found);  // it passes, and finds no such task
}

TEST(Introduction, LetsOnlyTheNamedNodeRegisterAndGrantsNothingElse) {
    SecretAgent server{one_server("client_introduction {\n enforcement = \"strict\"\n}") +
                       with_acl};
    ASSERT_TRUE(server.await_leader());
    server.bootstrap();
    const auto introduce = [&](const std::string& name) {
        return server.cli({"node", "intro", "create", "-node-name=" + name}, 0, 3);
    };
    const std::string other = introduce("other");
    const std::string foreign = other.substr(0, other.size() - 1);
    EXPECT_EQ(server.send("GET", "/v1/nodes", "", foreign).status, 403U);

    SecretAgent node{
        "client {\n enabled = true\n servers = [\"" + server.machine.rpc() + "\"]\n}\n" + with_acl,
        "new"};
    const auto restart_with = [&](const std::string& token) {
        node.machine.kill();
        std::filesystem::remove(node.machine.log());
        std::ofstream{node.data() / "client/intro_token.jwt"} << token;
        node.machine.start();
    };
    const auto is_refused = [&] { return mentions(node.log(), "introduction token"); };
    ASSERT_TRUE(eventually(is_refused));
    restart_with(other);
    ASSERT_TRUE(eventually(is_refused));
    EXPECT_TRUE(items(server.json("GET", "/v1/nodes")).empty());
    restart_with(introduce("new"));
    EXPECT_TRUE(eventually([&] { return items(server.json("GET", "/v1/nodes")).size() == 1; }));
}

}  // namespace
}  // namespace drover::agent::cluster
