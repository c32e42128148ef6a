// Tests workload identities, node identities and the secrets directory on real agents.
#include <sys/mount.h>
#include <sys/statfs.h>

#include "agent/crypto/jwt.hpp"
#include "agent/server/keyring/identity_endpoint.hpp"
#include "tests/e2e/harness/job_file.hpp"
#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

const std::string with_client = client_block() + raw_exec_block;

const JobFile job_with_identities{.id = "web",
                                  .script =
                                      "trap 'touch local/told' HUP; printf %s $NOMAD_TOKEN > "
                                      "local/env; while :; do sleep 0.1; done",
                                  .in_task = R"(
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
      })"};

// Runs the job, waits until the task has written NOMAD_TOKEN to local/env, and returns the task
// directory.
std::filesystem::path run_identified_task(const TestAgent& agent) {
    agent.run_job(job_with_identities.hcl());
    std::filesystem::path task;
    EXPECT_TRUE(eventually([&] {
        task = agent.data() / "alloc" / text(agent.first_allocation("web"), {"ID"}) / "t";
        return !content_of(task / "local/env").empty();
    }));
    return task;
}

TEST(WorkloadIdentity, ReadsItsOwnVariablesAndIsRenewedAlsoAfterARestart) {
    TestAgent agent{server_block() + acl_block + with_client};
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

    agent.kill();
    const std::string before = content_of(task / "secrets/nomad_db.jwt");
    std::filesystem::remove(task / "local/told");
    agent.start();
    EXPECT_TRUE(eventually([&] { return content_of(task / "secrets/nomad_db.jwt") != before; }));
    EXPECT_TRUE(eventually([&] { return std::filesystem::exists(task / "local/told"); }));
    EXPECT_EQ(status_with(token), 200U);

    const std::string signer = "/v1/operator/keyring/key/" + jwt::read(token).value().key_id;
    agent.json("PUT", "/v1/operator/keyring/rotate?algo=aes256-gcm-eddsa&full");
    EXPECT_TRUE(
        eventually([&] { return mentions(agent.send("DELETE", signer).body, allocation); }));
    EXPECT_EQ(status_with(token), 200U);

    agent.json("DELETE", "/v1/job/web");
    EXPECT_TRUE(eventually([&] { return status_with(token) == 403; }));
    EXPECT_EQ(agent.send("DELETE", signer).status, 200U);
    EXPECT_FALSE(mentions(agent.logged(), token));
}

TEST(WorkloadIdentity, IsVerifiedByThePublishedKeysWithoutAccessControl) {
    const TestAgent agent{server_block("oidc_issuer = \"https://id.example.com\"") + with_client};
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

TEST(NodeIdentity, AuthenticatesItsNodeFollowsThePoolsTtlAndIsReadThroughAServer) {
    TestAgent server{server_block() + acl_block};
    ASSERT_TRUE(server.await_leader());
    server.bootstrap();
    server.json("PUT", "/v1/node/pools", R"({"Name":"brief","NodeIdentityTTL":"3s"})");
    TestAgent node{client_block({server.rpc()}, "node_pool = \"brief\"") + acl_block, "node"};
    ASSERT_TRUE(eventually([&] { return items(server.json("GET", "/v1/nodes")).size() == 1; }));
    const std::string id = text(items(server.json("GET", "/v1/nodes")).at(0), {"ID"});
    const std::string target = "/v1/client/identity?node_id=" + id;
    ASSERT_TRUE(eventually([&] { return server.send("GET", target).status == 200; }));
    const Json identity = server.json("GET", target);
    EXPECT_EQ(text(identity, {"Claims", "nomad_node_id"}), id);
    EXPECT_EQ(number(identity, {"Claims", "exp"}) - number(identity, {"Claims", "iat"}), 3U);

    const auto held = [&] { return content_of(node.data() / "client/node_identity.jwt"); };
    node.kill();
    const std::string first = held();
    node.start();
    EXPECT_TRUE(eventually([&] { return held() != first; }));
    EXPECT_TRUE(
        eventually([&] { return server.send("GET", "/v1/node/" + id, "", first).status == 403; }));

    server.json("PUT", "/v1/node/pools", R"({"Name":"brief"})");
    ASSERT_TRUE(eventually([&] {
        return server.send("PUT", "/v1/client/identity/renew", R"({"NodeID":")" + id + "\"}")
                   .body == "{}";
    }));
    const auto own = server.send("GET", "/v1/node/" + id, "", held());
    EXPECT_EQ(own.status, 200U);
    EXPECT_FALSE(mentions(own.body, content_of(node.data() / "client/secret-id").substr(0, 36)));
    for (const std::string& other : {std::string{"/v1/nodes"}, std::string{"/v1/jobs"}, target})
        EXPECT_EQ(server.send("GET", other, "", held()).status, 403U) << other;
    EXPECT_EQ(server.send("PUT", "/v1/client/identity/renew?node_id=" + id, "", held()).status,
              403U);
}

TEST(NodeIdentity, KeepsItsRootKeyFromBeingCollected) {
    const TestAgent agent{server_block("root_key_rotation_threshold = \"1s\"\n"
                                       "root_key_gc_threshold = \"1s\"\n"
                                       "root_key_gc_interval = \"1s\"") +
                          with_client};
    ASSERT_TRUE(agent.await_leader());
    ASSERT_TRUE(eventually([&] { return agent.send("GET", "/v1/client/identity").status == 200; }));
    const auto token = jwt::read(content_of(agent.data() / "client/node_identity.jwt"));
    agent.json("PUT", "/v1/operator/keyring/rotate?algo=aes256-gcm-eddsa");
    const auto keys = [&] { return agent.json("GET", "/v1/operator/keyring/keys"); };
    ASSERT_TRUE(eventually([&] { return items(keys()).size() >= 6; }));
    EXPECT_EQ(text(items(keys()).at(0), {"KeyID"}), token.value().key_id);
}

constexpr const char* job_with_secrets = R"(
job "keep" {
  group "g" {
    restart {
      delay = "5ms"
    }
    task "t" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "cat secrets/* > local/new; mv local/new local/seen; exec sleep 600"]
      }
      resources {
        secrets = 2
      }
      artifact {
        source      = "/alloc/data/a"
        destination = "secrets/a"
        mode        = "file"
      }
    }
    task "first" {
      driver = "raw_exec"
      lifecycle {
        hook = "prestart"
      }
      config {
        command = "/bin/sh"
        args    = ["-c", "printf fetched > ../alloc/data/a"]
      }
      template {
        data        = "x"
        destination = "${NOMAD_SECRETS_DIR}/x"
      }
    }
    task "plain" {
      driver = "raw_exec"
      lifecycle {
        hook = "prestart"
      }
      config {
        command = "/bin/true"
      }
    }
  }
})";

// Returns the size of the tmpfs mounted at the directory, or 0 if it is not a tmpfs mount.
std::uint64_t tmpfs_bytes_of(const std::filesystem::path& folder) {
    struct statfs facts{};
    if (!mentions(content_of("/proc/self/mounts"), " " + folder.string() + " tmpfs ") ||
        ::statfs(folder.c_str(), &facts) != 0)
        return 0;
    return facts.f_blocks * static_cast<std::uint64_t>(facts.f_bsize);
}

TEST(TaskSecrets, UseTmpfsUnlessAlreadyOnDiskAndAreRemovedWithTheirAllocation) {
    TestAgent agent{server_block() + with_client};
    const ScratchFolder probe;
    if (::mount("tmpfs", probe.path().c_str(), "tmpfs", 0, nullptr) != 0)
        GTEST_SKIP() << "it needs the right to mount";
    ::umount2(probe.path().c_str(), MNT_DETACH);
    ASSERT_TRUE(agent.await_leader());
    agent.run_job(job_with_secrets);
    ASSERT_TRUE(eventually([&] { return !agent.allocations("keep").empty(); }));
    const std::string id = text(agent.first_allocation("keep"), {"ID"});
    const auto task = agent.data() / "alloc" / id / "t";
    const auto secrets = task / "secrets";
    const auto sees = [&](const std::string& expected) {
        return eventually([&] { return content_of(task / "local/seen") == expected; });
    };
    const auto restart = [&] {
        std::filesystem::remove(task / "local/seen");
        return eventually([&] {
            return agent.send("PUT", "/v1/client/allocation/" + id + "/restart", "{}").status ==
                   200;
        });
    };
    ASSERT_TRUE(sees("fetched"));
    EXPECT_EQ(tmpfs_bytes_of(secrets), 2U << 20U);
    EXPECT_EQ(tmpfs_bytes_of(task.parent_path() / "first/secrets"), 16U << 20U);
    EXPECT_EQ(tmpfs_bytes_of(task.parent_path() / "plain/secrets"), 0U);
    EXPECT_TRUE(mentions(agent.send("GET", "/v1/client/fs/cat/" + id + "?path=t/secrets/a").body,
                         "Reading secret file prohibited"));

    std::ofstream{secrets / "b"} << ", kept";
    ASSERT_TRUE(restart() && sees("fetched, kept"));

    ASSERT_EQ(::umount2(secrets.c_str(), MNT_DETACH), 0);  // simulates a reboot
    EXPECT_TRUE(std::filesystem::is_empty(secrets));
    ASSERT_TRUE(restart() && sees("fetched"));

    ASSERT_EQ(::umount2(secrets.c_str(), MNT_DETACH), 0);
    std::ofstream{secrets / "old"} << "of 0.2.0";
    ASSERT_TRUE(restart() && sees("of 0.2.0"));
    EXPECT_EQ(tmpfs_bytes_of(secrets), 0U);

    agent.kill();
    agent.start();
    ASSERT_TRUE(agent.await_leader());
    agent.json("DELETE", "/v1/job/keep");
    EXPECT_TRUE(eventually([&] {
        (void)agent.send("GET", "/v1/client/gc");
        return !std::filesystem::exists(task.parent_path());
    }));
    EXPECT_FALSE(mentions(content_of("/proc/self/mounts"), id));
}

// A fake engine reports the secret "right" for every node and places every allocation on node 'a'.
TEST(WorkloadIdentity, IsRefusedToAWrongSecretAndToAnotherNode) {
    const FrontEnd::Engine engine{
        [](const server::RequestPtr& request, const OnResponse& reply, io::Wake) {
            auto response = std::make_shared<schema::Response>();
            if (request->query().has_node()) {
                response->mutable_node()->set_id(request->query().node());
                response->mutable_node()->set_secret_id("right");
            } else {
                response->mutable_allocation()->set_node_id(std::string(16, 'a'));
            }
            reply(response);
            return RequestHandle{};
        },
        {}};
    const Config config{};
    secrets::BlockingRequests requests{engine};
    secrets::Keyring keyring{requests, {}};
    secrets::IdentityEndpoint calls{config, requests, keyring};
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
    EXPECT_EQ(refusal('a', "right"), Errc::not_found);  // authorized, but the task does not exist
}

TEST(Introduction, LetsOnlyTheNamedNodeRegisterAndGrantsNothingElse) {
    TestAgent server{server_block("client_introduction {\n enforcement = \"strict\"\n}") +
                     acl_block};
    ASSERT_TRUE(server.await_leader());
    server.bootstrap();
    const auto introduce = [&](const std::string& name) {
        return server.cli({"node", "intro", "create", "-node-name=" + name}, 0, 3);
    };
    const std::string other = introduce("other");
    const std::string foreign = other.substr(0, other.size() - 1);
    EXPECT_EQ(server.send("GET", "/v1/nodes", "", foreign).status, 403U);

    TestAgent node{client_block({server.rpc()}) + acl_block, "new"};
    const auto restart_with = [&](const std::string& token) {
        node.kill();
        std::filesystem::remove(node.log());
        std::ofstream{node.data() / "client/intro_token.jwt"} << token;
        node.start();
    };
    ASSERT_TRUE(node.await_log("introduction token"));
    restart_with(other);
    ASSERT_TRUE(node.await_log("introduction token"));
    EXPECT_TRUE(items(server.json("GET", "/v1/nodes")).empty());
    restart_with(introduce("new"));
    EXPECT_TRUE(eventually([&] { return items(server.json("GET", "/v1/nodes")).size() == 1; }));
}

}  // namespace
}  // namespace drover::agent::cluster
