// Tests the Consul and Vault integration of a real agent with real tasks, against fake Consul and
// Vault servers.
#include "agent/client/consul_vault/records.hpp"
#include "engine/consul_vault/token.hpp"
#include "tests/agent/client/consul_vault/stand_ins.hpp"
#include "tests/e2e/harness/job_file.hpp"
#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

using external::header_in;

class NodeAgent : public TestAgent {
public:
    explicit NodeAgent(const std::string& blocks)
        : TestAgent{server_block() + client_block() + raw_exec_block + blocks} {
        EXPECT_TRUE(await_leader());
    }

    // Runs a job and returns its task directory. The task writes its environment to local/env and
    // creates local/told on SIGHUP.
    std::filesystem::path run(const std::string& job, const std::string& blocks,
                              int count = 1) const {
        const JobFile file{
            .id = job,
            .script = "trap 'touch local/told' HUP; env > local/env; while :; do sleep 0.1; done",
            .in_group = no_rescheduling + "count = " + std::to_string(count) + R"(
                network {
                  port "http" {}
                }
                update { min_healthy_time = "10ms" }
                restart { delay = "10ms" })",
            .in_task = blocks};
        run_job(file.hcl());
        EXPECT_TRUE(eventually([&] { return !allocations(job).empty(); }));
        return data() / "alloc" / text(first_allocation(job), {"ID"}) / "t";
    }
    [[nodiscard]] bool has_event(const std::string& job, const std::string& event) const {
        return eventually([&] { return mentions(schema::print_json(allocations(job)), event); });
    }
    [[nodiscard]] Json attributes() const {
        Json nodes;
        EXPECT_TRUE(eventually([&] { return !items(nodes = json("GET", "/v1/nodes")).empty(); }));
        return at(json("GET", "/v1/node/" + text(items(nodes).at(0), {"ID"})), {"Attributes"});
    }
    void crash_and_start() {
        kill();
        start();
        EXPECT_TRUE(await_leader());
    }
};

::testing::AssertionResult eventually_contains(const std::filesystem::path& file,
                                               const std::string& part) {
    if (eventually([&] { return mentions(content_of(file), part); }))
        return ::testing::AssertionSuccess();
    return ::testing::AssertionFailure() << file << " holds: " << content_of(file);
}

bool is_requested_again(external::StandIn& server, const std::string& path) {
    const std::size_t before = server.seen(path).size();
    return eventually([&] { return server.seen(path).size() > before; });
}

std::string template_of(const std::string& content) {
    return "template {\n destination = \"local/out\"\n change_mode = \"noop\"\n"
           "wait {\n min = \"1ms\"\n max = \"5ms\"\n}\n data = <<EOT\n" +
           content + "\nEOT\n}\n";
}

constexpr const char* checked_service = R"(
    service {
      name = "${NOMAD_JOB_NAME}-api"
      port = "http"
      tags = ["a"]
      check {
        name     = "page"
        type     = "http"
        path     = "/up"
        interval = "2s"
        timeout  = "1s"
      }
      check {
        name     = "script"
        type     = "script"
        command  = "/bin/echo"
        args     = ["fine"]
        interval = "1s"
        timeout  = "9s"
      }
    })";

// Leaves an orphaned Consul service, as if the agent had been killed between deleting an allocation
// and deregistering its service.
void leave_service_behind(const NodeAgent& agent, external::ConsulStandIn& consul) {
    consul.http.with([&] { consul.services.set("left", Json::Object{}); });
    const consul_vault::Token none{external::Product::consul, "default"};
    const external::Records records{agent.data() / "client/external/services"};
    EXPECT_TRUE(records.save(
        "left", Json::Object{{"ID", "left"}, {"Allocation", "forgotten"}, {"Token", none.json()}}));
}

TEST(Consul, AServiceIsRegisteredOnceCheckedByConsulRepairedAndRemoved) {
    external::ConsulStandIn consul;
    const Json foreign = external::parsed(R"({"_nomad-task-of-another-node":{}})");
    consul.http.with([&] { consul.services = foreign; });
    NodeAgent agent{"consul {\n auto_advertise = false\n address = \"" + consul.http.url() +
                    "\"\n service_identity {\n aud = [\"consul.io\"]\n ttl = \"1h\"\n}\n}\n"};
    const auto has_script_passed = [&] {
        return mentions(consul.http.with([&] { return schema::print_json(consul.checks); }),
                        "fine");
    };
    agent.run("web", checked_service);
    ASSERT_TRUE(eventually(has_script_passed));
    const auto request = consul.http.seen("/v1/agent/service/register").at(0);
    const Json body = external::parsed(request.body);
    EXPECT_EQ(text(body, {"Name"}), "web-api");
    EXPECT_TRUE(text(items(at(body, {"Checks"})).at(0), {"HTTP"})
                    .ends_with(":" + std::to_string(number(body, {"Port"})) + "/up"));
    EXPECT_EQ(text(items(at(body, {"Checks"})).at(1), {"TTL"}), "32s");
    const Json claims =
        consul.http.with([&] { return consul.tokens.at(header_in(request, "X-Consul-Token")); });
    EXPECT_EQ(text(claims, {"nomad_service"}), "web-api");
    EXPECT_EQ(text(claims, {"aud"}), "consul.io");

    EXPECT_EQ(text(agent.get("/v1/job/web/deployment"), {"Status"}), "running");
    consul.http.with([&] {
        for (auto& [id, check] : *consul.checks.object()) check.set("Status", "passing");
    });
    EXPECT_TRUE(eventually(
        [&] { return text(agent.get("/v1/job/web/deployment"), {"Status"}) == "successful"; }));

    consul.http.fail_with({{500, {}, "away"}});
    leave_service_behind(agent, consul);
    agent.crash_and_start();
    EXPECT_TRUE(is_requested_again(consul.http, "/v1/agent/services"));
    EXPECT_EQ(text(agent.attributes(), {"consul.datacenter"}), "east");
    consul.http.fail_with({});
    EXPECT_TRUE(is_requested_again(consul.http, "/v1/agent/check/update"));
    EXPECT_EQ(consul.http.seen("/v1/agent/service/register").size(), 1U);
    EXPECT_TRUE(eventually(
        [&] { return consul.http.with([&] { return !consul.services.find("left"); }); }));

    consul.http.with([&] {
        consul.services = foreign;
        consul.checks = Json::Object{};
    });
    EXPECT_TRUE(eventually(has_script_passed));
    agent.json("DELETE", "/v1/job/web");
    EXPECT_TRUE(eventually([&] {
        return consul.http.with(
            [&] { return consul.services == foreign && consul.tokens.empty(); });
    }));
    EXPECT_FALSE(mentions(agent.logged(), "consul-secret"));
}

TEST(Consul, ATemplateWaitsForItsKeyAndFollowsBlockingQueriesWhoseIndexGoesBack) {
    external::ConsulStandIn consul;
    consul.publish("/v1/kv/app",
                   R"([{"Key":"app/"},{"Key":"app/a","Value":"MQ=="},{"Key":"app/b/c"}])", 11);
    consul.publish("/v1/catalog/services", R"({"web":["b","a"],"db":null})", 12);
    const NodeAgent agent{"consul {\n auto_advertise = false\n address = \"" + consul.http.url() +
                          "\"\n task_identity {\n aud = [\"consul.io\"]\n}\n}\n"};
    const auto task = agent.run(
        "web", template_of(R"({{key "k"}} {{keyOrDefault "no" "d"}} {{keyExists "no"}} )"
                           R"({{range ls "app"}}{{.Key}}={{.Value}}{{end}} {{len (tree "app")}} )"
                           R"({{range services}}{{.Name}}{{.Tags}}{{end}} {{len nodes}} )"
                           R"(<{{range service "v1.db|passing,warning"}}{{.Address}}:{{.Port}})"
                           R"({{.ServiceMeta.nope}}{{index .NodeMeta "nope"}}{{end}}>)"));
    EXPECT_TRUE(agent.has_event("web", "kv.block(k)"));
    consul.publish("/v1/kv/k", R"([{"Key":"k","Value":"aGk="}])", 13);
    EXPECT_TRUE(eventually_contains(task / "local/out", "hi d false a=1 2 db[]web[a b] 0 <>"));
    EXPECT_TRUE(eventually_contains(task / "local/env", "CONSUL_TOKEN=consul-secret-0"));
    EXPECT_EQ(content_of(task / "secrets/consul_token"), "consul-secret-0");
    consul.publish("/v1/health/service/db", R"([
        {"Node":{"Address":"n"},"Service":{"Port":1},"Checks":[{"Status":"warning"}]},
        {"Node":{"Address":"m"},"Service":{"Port":2},"Checks":[{"Status":"critical"}]}])",
                   3);
    EXPECT_TRUE(eventually_contains(task / "local/out", "<n:1>"));
    const auto request = consul.http.seen("/v1/health/service/db").back();
    EXPECT_TRUE(mentions(request.target, "tag=v1"));
    EXPECT_EQ(header_in(request, "X-Consul-Token"), "consul-secret-0");
    agent.json("DELETE", "/v1/job/web");
    EXPECT_TRUE(
        eventually([&] { return consul.http.with([&] { return consul.tokens.empty(); }); }));
}

TEST(Consul, ATemplateNeedsNoLeaderUnlessTheAnswerIsOlderThanMaxStale) {
    external::ConsulStandIn consul;
    consul.http.with([&] { consul.has_leader = false; });
    consul.publish("/v1/kv/k", R"([{"Key":"k","Value":"b25l"}])", 11);
    const NodeAgent agent{
        "client {\n template {\n max_stale = \"1m\"\n}\n}\n"
        "consul {\n address = \"" +
        consul.http.url() + "\"\n}\n"};
    const auto out = agent.run("web", template_of(R"({{key "k"}})")) / "local/out";
    ASSERT_TRUE(eventually_contains(out, "one"));

    consul.http.with([&] { consul.last_contact_ms = "60001"; });
    consul.publish("/v1/kv/k", R"([{"Key":"k","Value":"dHdv"}])", 12);
    ASSERT_TRUE(eventually([&] {
        return std::ranges::any_of(consul.http.seen("/v1/kv/k"),
                                   [](const auto& one) { return !mentions(one.target, "stale"); });
    }));
    EXPECT_TRUE(mentions(content_of(out), "one"));
    consul.http.with([&] { consul.has_leader = true; });
    EXPECT_TRUE(eventually_contains(out, "two"));
}

std::string vault_at(const external::VaultStandIn& vault, const std::string& more = "") {
    return "vault {\n enabled = true\n create_from_role = \"app\"\n address = \"" +
           vault.http.url() + "\"\n" + more + "\n}\n";
}

TEST(Vault, ATaskWaitsForASealedVaultAndItsTokenIsRenewedReplacedAndRevoked) {
    external::VaultStandIn vault;
    vault.http.fail_with({{503, {}, R"({"errors":["Vault is sealed"]})"}});
    const NodeAgent agent{vault_at(vault, R"(default_identity {
        aud          = ["ours"]
        extra_claims = { who = "${job.id}/${task.name}" }
    })")};
    const auto task = agent.run("web", "vault {}");
    EXPECT_TRUE(agent.has_event("web", "Vault is sealed"));
    vault.http.fail_with({});
    ASSERT_TRUE(eventually_contains(task / "local/env", "VAULT_TOKEN=vault-secret-1"));
    const Json claims = vault.http.with([&] { return vault.tokens.at("vault-secret-1"); });
    EXPECT_EQ(text(claims, {"sub"}), "global:default:web:g:t:vault_default");
    EXPECT_EQ(text(claims, {"aud"}), "ours");
    EXPECT_EQ(text(claims, {"extra_claims", "who"}), "web/t");

    vault.http.with([&] { vault.tokens.clear(); });
    EXPECT_TRUE(eventually_contains(task / "local/env", "VAULT_TOKEN=vault-secret-2"));
    EXPECT_EQ(content_of(task / "secrets/vault_token"), "vault-secret-2");
    EXPECT_TRUE(agent.has_event("web", "new Vault token"));

    agent.run("wrong", "vault {\n role = \"other\"\n}");
    agent.run("elsewhere", "vault {\n cluster = \"b\"\n}");
    EXPECT_TRUE(agent.has_event("wrong", "no such role"));
    EXPECT_TRUE(agent.has_event("elsewhere", "a vault block with enabled = true"));
    agent.json("DELETE", "/v1/job/web");
    EXPECT_TRUE(eventually([&] { return vault.http.with([&] { return vault.tokens.empty(); }); }));
    EXPECT_TRUE(
        eventually([&] { return text(agent.attributes(), {"vault.version"}) == "1.18.2"; }));
    EXPECT_FALSE(mentions(agent.logged(), "vault-secret"));
}

TEST(Vault, SecretsReachTemplatesAndARestartedAgentKeepsTokenAndLease) {
    external::VaultStandIn vault;
    NodeAgent agent{vault_at(vault)};
    const auto task = agent.run(
        "web", R"(
        vault {
          change_mode  = "signal"
          env          = false
        }
        secret "db" {
          provider = "vault"
          path     = "kv2/db"
          config {
            engine = "kv_v2"
          }
        }
        env {
          WORD = "${secret.db.word}"
        }
        )" + template_of(
                   R"({{(secret "kv1/db").Data.word}} {{(secret "kv2/data/db").Data.data.word}} )"
                   R"({{with secret "kv2/db?version=1"}}{{.Data.data.word}}{{end}} )"
                   R"({{secrets "kv2/"}} {{(secret "echo/it" "a=b=c").Data.a}} )"
                   R"({{with pkiCert "pki/issue/r"}}{{range .CAChain}}{{.}}{{end}}{{end}})"
                   R"({{with secret "db/creds/app"}}{{.Data.user}}{{end}})"));
    ASSERT_TRUE(eventually_contains(task / "local/out", "plain new old [db z] b=c one\ntwo\nu1"));
    ASSERT_TRUE(eventually_contains(task / "local/env", "WORD=new"));
    EXPECT_FALSE(mentions(content_of(task / "local/env"), "VAULT_TOKEN"));
    EXPECT_EQ(text(vault.http.with([&] { return vault.tokens.at("vault-secret-1"); }), {"aud"}),
              "vault.io");

    agent.crash_and_start();
    EXPECT_TRUE(is_requested_again(vault.http, "/v1/sys/leases/renew"));
    EXPECT_EQ(vault.http.with([&] { return vault.logins + vault.credentials; }), 2);

    vault.http.with([&] { vault.renews_leases = false; });
    EXPECT_TRUE(eventually_contains(task / "local/out", "u2"));
    EXPECT_FALSE(std::filesystem::exists(task / "local/told"));
    vault.http.with([&] { vault.tokens.clear(); });
    EXPECT_TRUE(eventually([&] { return std::filesystem::exists(task / "local/told"); }));
}

TEST(Vault, AnAppRolesSecretIdIsReplacedBeforeItsTtlEnds) {
    external::VaultStandIn vault;
    const NodeAgent agent{vault_at(vault)};
    const auto task = agent.run(
        "web", "vault {}\n" + template_of(R"({{(secret "auth/approle/role/app/secret-id" ""))"
                                          R"(.Data.secret_id}})"));
    ASSERT_TRUE(eventually_contains(task / "local/out", "s"));
    const std::string first = content_of(task / "local/out");
    EXPECT_TRUE(eventually([&] { return content_of(task / "local/out") != first; }));
}

TEST(Vault, TasksThatWaitForItHoldNoThreadsAndCanBeStopped) {
    constexpr int count = 40;
    external::VaultStandIn vault;
    vault.http.fail_with({{503, {}, R"({"errors":["Vault is sealed"]})"}});
    NodeAgent agent{vault_at(vault)};
    (void)agent.attributes();
    const auto before = agent.thread_count();
    agent.run("many", "vault {}\n resources {\n cpu = 1\n memory = 10\n}", count);
    ASSERT_TRUE(agent.await_allocations("many", count, "Vault is sealed"));
    EXPECT_TRUE(eventually([&] { return agent.thread_count() < before + count / 2; }));
    agent.json("DELETE", "/v1/job/many");
    EXPECT_TRUE(agent.await_allocations("many", count, R"("ClientStatus":"complete")"));
}

TEST(Vault, ARestartReplacesARevokedTokenThatMayExpireAlsoInTemplates) {
    external::VaultStandIn vault;
    const NodeAgent agent{vault_at(vault)};
    const auto task = agent.run("web", "vault {\n allow_token_expiration = true\n}\n" +
                                           template_of(R"({{env "VAULT_TOKEN"}})"));
    ASSERT_TRUE(eventually_contains(task / "local/out", "vault-secret-1"));
    ASSERT_TRUE(agent.has_event("web", R"("Type":"Started")"));
    vault.http.with([&] { vault.tokens.clear(); });
    agent.cli({"alloc", "restart", task.parent_path().filename().string()});
    EXPECT_TRUE(eventually_contains(task / "local/out", "vault-secret-2"));
    EXPECT_EQ(vault.http.seen("/v1/auth/token/lookup-self").size(), 1U);
}

TEST(Consul, AServiceInTheDefaultNamespaceIsRemovedThereThoughTheAgentHasAnother) {
    external::ConsulStandIn consul;
    NodeAgent agent{"consul {\n auto_advertise = false\n namespace = \"team\"\n address = \"" +
                    consul.http.url() + "\"\n}\n"};
    leave_service_behind(agent, consul);
    agent.crash_and_start();
    const std::string removal = "/v1/agent/service/deregister/left";
    ASSERT_TRUE(eventually([&] { return !consul.http.seen(removal).empty(); }));
    const auto request = consul.http.seen(removal).at(0);
    EXPECT_FALSE(mentions(request.target + header_in(request, "X-Consul-Namespace"), "team"));
}

TEST(Clusters, AJobSelectsConsulAndVaultClustersByName) {
    std::map<std::string, external::ConsulStandIn> consuls;
    std::map<std::string, external::VaultStandIn> vaults;
    std::string blocks;
    for (const std::string name : {"a", "b"}) {
        consuls[name].publish("/v1/catalog/services", "{\"in-" + name + "\":null}", 11);
        blocks += vault_at(vaults[name], "name = \"" + name + "\"");
        blocks += "consul {\n name = \"" + name + "\"\n address = \"" + consuls[name].http.url() +
                  "\"\n task_identity {\n aud = [\"consul.io\"]\n}\n}\n";
    }
    const NodeAgent agent{blocks};
    for (const std::string name : {"a", "b"}) {
        const std::string choice = " {\n cluster = \"" + name + "\"\n}\n";
        std::string task_blocks = template_of(
            R"({{range services}}{{.Name}}{{end}} {{(secret "db/creds/app").Data.user}})");
        task_blocks.append("vault").append(choice).append("consul").append(choice);
        task_blocks += "service {\n name = \"web-" + name + "\"\n port = \"http\"\n}";
        const auto task = agent.run(name, task_blocks);
        EXPECT_TRUE(eventually_contains(task / "local/out", "in-" + name + " u1"));
        EXPECT_TRUE(
            eventually_contains(task / "local/env", "VAULT_ADDR=" + vaults[name].http.url()));
    }
    for (const std::string name : {"a", "b"}) {
        external::StandIn& consul = consuls[name].http;
        ASSERT_TRUE(eventually([&] { return !consul.seen("/v1/agent/service/register").empty(); }));
        for (const auto& request : consul.seen("/v1/agent/service/register"))
            EXPECT_EQ(text(external::parsed(request.body), {"Name"}), "web-" + name);
        const Json of_consul =
            consul.with([&] { return consuls[name].tokens.at("consul-secret-0"); });
        EXPECT_TRUE(text(of_consul, {"sub"}).ends_with(":t:consul_" + name));
        const auto of_vault = vaults[name].http.with([&] { return vaults[name].tokens; });
        ASSERT_EQ(of_vault.size(), 1U);
        EXPECT_TRUE(text(of_vault.begin()->second, {"sub"}).ends_with(":t:vault_" + name));
    }
}

}  // namespace
}  // namespace drover::agent::cluster
