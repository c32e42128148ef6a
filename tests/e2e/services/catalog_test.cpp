// Tests service discovery and health checks on a real server and node, with ACLs and DNS enabled.
// Tasks use mock_driver and advertise the address of an HTTP server in the test process.
#include <unistd.h>

#include <atomic>

#include "io/http/http_server.hpp"
#include "tests/agent/dns/dns_client.hpp"
#include "tests/e2e/harness/job_file.hpp"
#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

struct TwoAgents {
    static std::string common(int dns_port) {
        return "acl {\n enabled = true\n}\ndns {\n port = " + std::to_string(dns_port) + "\n}\n";
    }

    Ports dns{2};
    TestAgent server{server_block() + common(dns.first()), "server"};
    TestAgent node{common(dns.first() + 1) + client_block({server.rpc()}) + raw_exec_block, "node"};
};

// The parts of the test job that vary between tests.
struct WebJob {
    std::string name;
    std::string group{}, update{}, service{}, check{}, task{};
    std::string path = "/";
};

class Services : public testing::Test {
protected:
    static void SetUpTestSuite() {
        agents_ = std::make_unique<TwoAgents>();
        ASSERT_TRUE(server().await_leader());
        server().bootstrap();
        agents_->node.token = server().token;
    }
    static void TearDownTestSuite() { agents_.reset(); }
    static TestAgent& server() { return agents_->server; }

    static Json get(const std::string& path) { return server().json("GET", path); }
    void run(const WebJob& job) const {
        server().run_job(
            "job \"" + job.name + "\" {\n group \"g\" {\n" + job.group +
            "\n update {\n min_healthy_time = \"100ms\"\n" + job.update +
            "\n}\n network {\n port \"http\" {}\n}\n task \"t\" {\n driver = \"mock_driver\"\n" +
            job.task + "\n config {\n run_for = \"1h\"\n driver_ip = \"127.0.0.1\"\n" +
            "driver_advertise = true\n driver_port_map = \"http:" + port_ + "\"\n}\n" +
            "resources {\n cpu = 1\n memory = 10\n}\n service {\n provider = \"nomad\"\n" +
            "name = \"" + job.name + "\"\n port = \"http\"\n" + job.service +
            "\n check {\n name = \"alive\"\n type = \"http\"\n address_mode = \"driver\"\n" +
            "interval = \"1s\"\n timeout = \"30s\"\n path = \"" + job.path + "\"\n" + job.check +
            "\n}\n}\n}\n}\n}\n");
    }
    static Json::Array instances(const std::string& name) {
        return items(get("/v1/service/" + name));
    }
    static bool deployment_becomes(const std::string& job, const std::string& status) {
        return eventually(
            [&] { return text(get("/v1/job/" + job + "/deployment"), {"Status"}) == status; });
    }
    static Json allocation_of(const std::string& job) {
        Json::Array all;
        EXPECT_TRUE(eventually([&] {
            all = server().allocations(job);
            return !all.empty() && text(all[0], {"ClientStatus"}) != "pending";
        }));
        return all.at(0);
    }
    // Polls the check status through the server, which forwards the request to the node.
    static bool check_becomes(const std::string& job, const std::string& status,
                              const std::string& output = {}) {
        const std::string id = text(allocation_of(job), {"ID"});
        return eventually([&] {
            const std::string checks =
                server().send("GET", "/v1/allocation/" + id + "/checks").body;
            return mentions(checks, "\"Status\":\"" + status + "\"") && mentions(checks, output);
        });
    }
    // Waits until the DNS servers of both agents return this answer.
    static bool resolves_to(const std::string& name, const std::string& answer) {
        const std::uint16_t port = agents_->dns.first();
        return eventually([&] {
            return DnsClient{port}.ask(name).text() == answer &&
                   DnsClient{static_cast<std::uint16_t>(port + 1)}.ask(name).text() == answer;
        });
    }

    static inline std::unique_ptr<TwoAgents> agents_;
    std::atomic<unsigned> status_{200};
    std::atomic<int> probes_{0};
    const std::unique_ptr<io::HttpServer> web_ =
        io::HttpServer::start({}, [this](const io::HttpRequest& request, const auto& responder) {
            ++probes_;
            responder.respond({request.path == "/" ? status_.load() : 404, {}, "not yet"});
        }).value();
    const std::string port_ = web_->address().substr(web_->address().find(':') + 1);
};

TEST_F(Services, are_listed_for_prometheus_traefik_and_the_cli) {
    run(WebJob{.name = "listed", .group = "count = 3", .service = R"(tags = ["b", "a"])"});
    ASSERT_TRUE(deployment_becomes("listed", "successful"));
    const std::string query = "?namespace=default&region=global&stale=";
    EXPECT_TRUE(mentions(server().send("GET", "/v1/services" + query).body,
                         R"({"ServiceName":"listed","Tags":["a","b"]})"));
    const Json::Array all = instances("listed" + query);
    ASSERT_EQ(all.size(), 3U);
    const std::string id = text(all[0], {"ID"}), allocation = text(all[0], {"AllocID"});
    EXPECT_EQ(id, "_nomad-task-" + allocation + "-t-listed-http");
    EXPECT_EQ(text(all[0], {"Address"}), "127.0.0.1");
    EXPECT_EQ(std::to_string(number(all[0], {"Port"})), port_);
    EXPECT_EQ(text(all[0], {"Datacenter"}), "dc1");
    EXPECT_EQ(instances("listed?filter=Tags+contains+%22a%22").size(), 3U);
    EXPECT_EQ(instances("listed?filter=Tags+contains+%22c%22").size(), 0U);
    EXPECT_EQ(instances("listed?per_page=2").size(), 2U);
    EXPECT_EQ(instances("listed?choose=2|key").size(), 2U);
    for (const std::string bad : {"2", "2|", "x|key", "-1|key"})
        EXPECT_EQ(server().send("GET", "/v1/service/listed?choose=" + bad).status, 400U) << bad;
    EXPECT_EQ(items(get("/v1/job/listed/services")).size(), 3U);
    EXPECT_EQ(items(get("/v1/allocation/" + allocation + "/services")).size(), 1U);
    EXPECT_EQ(server().send("GET", "/v1/service/none").body, "[]");

    EXPECT_TRUE(mentions(server().cli({"service", "list"}), "[a,b]"));
    EXPECT_TRUE(mentions(server().cli({"service", "list", "-name=other"}), "No service"));
    EXPECT_TRUE(mentions(server().cli({"service", "info", "-verbose", "list"}), id));
    EXPECT_TRUE(mentions(server().cli({"alloc", "checks", allocation}), "nomad: http ok"));
    EXPECT_TRUE(mentions(server().cli({"alloc", "status", allocation}), "healthiness  success"));
    server().cli({"service", "delete", "listed", id});
    EXPECT_EQ(instances("listed").size(), 2U);
    server().cli({"service", "delete", "listed", id}, 1);
}

TEST_F(Services, whose_check_cannot_pass_fail_their_deployment_and_are_reverted) {
    WebJob job{.name = "reverted", .update = "auto_revert = true"};
    run(job);
    ASSERT_TRUE(deployment_becomes("reverted", "successful"));
    job.path = "/missing";
    job.update += "\nhealthy_deadline = \"2s\"\nprogress_deadline = \"3s\"";
    job.task = "kill_timeout = \"1s\"\nenv {\n VERSION = \"2\"\n}";
    run(job);
    ASSERT_TRUE(eventually([] { return number(get("/v1/job/reverted"), {"Version"}) == 2; }));
    EXPECT_FALSE(mentions(server().send("GET", "/v1/job/reverted").body, "/missing"));
    EXPECT_TRUE(mentions(server().send("GET", "/v1/job/reverted/deployments").body,
                         "rolling back to job version 0"));
}

TEST_F(Services, are_healthy_and_in_dns_while_their_check_passes_and_not_before) {
    status_ = 503;
    run(WebJob{.name = "late"});
    ASSERT_TRUE(check_becomes("late", "failure", "not yet"));
    ASSERT_TRUE(eventually([&] { return probes_ >= 2; }));
    EXPECT_TRUE(at(allocation_of("late"), {"DeploymentStatus", "Healthy"}).is_null());
    EXPECT_TRUE(resolves_to("late.service.drover", "NOERROR"));
    status_ = 200;
    EXPECT_TRUE(deployment_becomes("late", "successful"));
    EXPECT_TRUE(resolves_to("late.service.drover", "A 127.0.0.1"));
    status_ = 503;
    EXPECT_TRUE(resolves_to("late.service.drover", "NOERROR"));
    EXPECT_EQ(instances("late").size(), 1U);
}

TEST_F(Services, are_restarted_by_check_restart) {
    status_ = 500;
    run(WebJob{.name = "restarted",
               .group = "restart {\n delay = \"100ms\"\n}",
               .check = "check_restart {\n limit = 2\n grace = \"0s\"\n}"});
    EXPECT_TRUE(eventually(
        [] { return number(allocation_of("restarted"), {"TaskStates", "t", "Restarts"}) > 0; }));
    server().cli({"job", "stop", "-detach", "restarted"});
}

TEST_F(Services, leave_the_catalogue_before_the_shutdown_delay) {
    run(WebJob{.name = "delayed", .task = "shutdown_delay = \"10m\""});
    ASSERT_TRUE(resolves_to("delayed.service.drover", "A 127.0.0.1"));
    server().cli({"job", "stop", "-detach", "delayed"});
    EXPECT_TRUE(resolves_to("delayed.service.drover", "NXDOMAIN"));
    EXPECT_TRUE(instances("delayed").empty());
    EXPECT_EQ(text(allocation_of("delayed"), {"TaskStates", "t", "State"}), "running");
}

TEST_F(Services, of_a_canary_have_its_tags_until_the_promotion) {
    WebJob job{.name = "tagged",
               .update = "canary = 1",
               .service = "tags = [\"live\"]\ncanary_tags = [\"trial\"]"};
    run(job);
    ASSERT_TRUE(deployment_becomes("tagged", "successful"));
    job.task = "env {\n VERSION = \"2\"\n}";
    run(job);
    ASSERT_TRUE(resolves_to("trial.tagged.service.drover", "A 127.0.0.1"));
    const std::string canary = text(instances("tagged?filter=trial+in+Tags").at(0), {"ID"});
    ASSERT_TRUE(eventually([] {
        return number(get("/v1/job/tagged/deployment"), {"TaskGroups", "g", "HealthyAllocs"}) == 1;
    }));
    EXPECT_TRUE(mentions(server().cli({"job", "promote", "-detach", "-group=no", "tagged"}, 1),
                         "is not in the deployment"));
    server().cli({"job", "promote", "-detach", "tagged"});
    EXPECT_TRUE(eventually([&] {
        const Json::Array live = instances("tagged?filter=live+in+Tags");
        return live.size() == 1 && text(live[0], {"ID"}) == canary;
    }));
    EXPECT_TRUE(resolves_to("trial.tagged.service.drover", "NXDOMAIN"));
}

TEST_F(Services, run_a_script_in_their_task_and_kill_it_at_its_timeout) {
    if (::geteuid() != 0) GTEST_SKIP() << "raw_exec needs root here";
    const std::string script = server().folder.write("check.sh", "echo in $NOMAD_TASK_NAME");
    const std::string service =
        "service {\n provider = \"nomad\"\n check {\n type = \"script\"\n interval = \"1s\"\n"
        "timeout = \"1s\"\n command = \"/bin/sh\"\n args = [\"" +
        script + "\"]\n}\n}";
    server().run_job(
        JobFile{.id = "scripted", .script = "exec sleep 600", .in_task = service}.hcl());
    EXPECT_TRUE(check_becomes("scripted", "success", "in t"));
    server().folder.write("check.sh", "echo $$ >> " + script + ".pids; exec sleep 600");
    EXPECT_TRUE(check_becomes("scripted", "failure", "timed out"));
    ASSERT_TRUE(eventually([&] { return !content_of(script + ".pids").empty(); }));
    const pid_t first = std::stoi(content_of(script + ".pids"));
    EXPECT_TRUE(eventually([&] { return !agents_->node.has_process(first); }));
    server().cli({"job", "stop", "-detach", "scripted"});
}

TEST_F(Services, stay_as_they_are_when_their_agent_is_killed_and_comes_back) {
    run(WebJob{.name = "steady"});
    ASSERT_TRUE(deployment_becomes("steady", "successful"));
    // The index increases with every change to a service instance, including its health.
    const auto index = [] {
        return *io::find_header(server().send("GET", "/v1/service/steady").headers,
                                "X-Nomad-Index");
    };
    const std::string before = index();
    agents_->node.kill();
    probes_ = 0;
    agents_->node.start();
    ASSERT_TRUE(eventually([&] { return probes_ >= 3; }));
    EXPECT_TRUE(check_becomes("steady", "success"));
    EXPECT_TRUE(resolves_to("steady.service.drover", "A 127.0.0.1"));
    EXPECT_EQ(index(), before);
}

}  // namespace
}  // namespace drover::agent::cluster
