// Tests the metrics, log streams, profiles and metadata routes of real agents, including requests
// forwarded between agents.
#include <arpa/inet.h>
#include <google/protobuf/io/gzip_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/unknown_field_set.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <deque>
#include <set>
#include <thread>

#include "engine/schema/json/json_text.hpp"
#include "io/os/files/posix.hpp"
#include "tests/e2e/harness/job_file.hpp"
#include "tests/e2e/harness/test_agent.hpp"
#include "tests/io/certificates.hpp"

namespace drover::agent::cluster {
namespace {

const std::string no_such_node = "11111111-1111-1111-1111-111111111111";

std::string node_block(const std::string& settings = "") {
    return client_block({}, "meta { zone = \"a\" }\n" + settings) + raw_exec_block;
}

std::string status_and_body(const io::HttpResponse& response) {
    return std::to_string(response.status) + " " + response.body;
}

// Reads a streaming response until it contains `expected`. Calls `on_chunk` after each chunk.
bool streams(
    const TestAgent& agent, const std::string& target, const std::string& expected,
    const std::function<void()>& on_chunk = [] {}) {
    const auto deadline = Clock::now() + patience;
    std::string seen;
    (void)agent.connect()->stream("GET", target, {}, [&](std::string_view chunk) {
        seen += chunk;
        on_chunk();
        return !mentions(seen, expected) && Clock::now() < deadline;
    });
    return mentions(seen, expected);
}

// Returns the value of the first Prometheus sample of this metric whose line contains `label`, or
// -1 if no sample matches.
double scraped(const TestAgent& agent, const std::string& name, const std::string& label = "") {
    std::istringstream lines{agent.send("GET", "/v1/metrics?format=prometheus").body};
    for (std::string line; std::getline(lines, line);) {
        if (line.starts_with("nomad_" + name + "{") && mentions(line, label))
            return std::stod(line.substr(line.rfind(' ')));
    }
    return -1;
}

bool receives_datagram(const drivers::UniqueFd& sink, const std::string& part) {
    return eventually([&] {
        std::string datagram(2048, '\0');
        return ::recv(sink.get(), datagram.data(), datagram.size(), MSG_DONTWAIT) > 0 &&
               mentions(datagram, part);
    });
}

std::string ready_node(const TestAgent& agent) {
    EXPECT_TRUE(agent.wait_until_ready());
    return text(items(agent.get("/v1/nodes")).at(0), {"ID"});
}

TEST(LoneServer, serves_metrics_without_a_leader_and_denies_profiles) {
    const TestAgent agent{"server { enabled = true }\n"};
    ASSERT_TRUE(eventually([&] { return agent.send("GET", "/v1/metrics").status == 200; }));
    EXPECT_FALSE(items(at(agent.json("GET", "/v1/metrics"), {"Gauges"})).empty());
    for (const auto& [target, expected] : std::map<std::string, std::string>{
             {"/v1/metrics?format=prometheus", "415 Prometheus is not enabled"},
             {"/v1/agent/pprof/heap", "403 Permission denied"},
             {"/v1/agent/host", "403 Permission denied"},
             {"/v1/agent/servers", "501 Invalid method"},
             {"/v1/agent/monitor?server_id=leader", "500 No cluster leader"},
             {"/v1/agent/monitor?log_level=loud", "400 Unknown log level: loud"},
             {"/v1/agent/monitor/export?on_disk=true", "400 No nomad log file defined"},
             {"/v1/client/metadata", "400 No local Node and node_id not provided"},
             {"/v1/agent/health?type=client",
              R"(500 {"client":{"message":"client not enabled","ok":false}})"}})
        EXPECT_EQ(status_and_body(agent.send("GET", target)), expected) << target;
}

TEST(LoneServer, pushes_metrics_to_a_unix_socket_that_appears_late_and_is_recreated) {
    const ScratchFolder folder;
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    const std::string path = folder.path() / "dsd";
    path.copy(address.sun_path, sizeof address.sun_path - 1);
    const TestAgent agent{
        "server { enabled = true }\ntelemetry {\n collection_interval = \"50ms\"\n datadog_address "
        "= \"unix://" +
        path + "\"\n}\n"};
    ASSERT_TRUE(agent.await_log("did not reach datadog_address"));
    for (int life = 0; life < 2; ++life) {
        const drivers::UniqueFd sink{::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
        std::filesystem::remove(path);
        ASSERT_EQ(::bind(sink.get(), reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
        EXPECT_TRUE(receives_datagram(sink, "nomad.runtime.alloc_bytes:")) << life;
    }
}

class WholeAgent : public ::testing::Test {
protected:
    static void SetUpTestSuite() {
        sink.reset(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        socklen_t size = sizeof address;
        ASSERT_EQ(::bind(sink.get(), reinterpret_cast<sockaddr*>(&address), size), 0);
        ASSERT_EQ(::getsockname(sink.get(), reinterpret_cast<sockaddr*>(&address), &size), 0);
        agent.emplace(server_block() + node_block() + R"(
            enable_debug = true
            telemetry {
              prometheus_metrics         = true
              publish_node_metrics       = true
              publish_allocation_metrics = true
              use_node_name              = true
              prefix_filter              = ["-nomad.raft.peers"]
              datadog_tags               = ["env:test"]
              datadog_address            = "127.0.0.1:)" +
                      std::to_string(ntohs(address.sin_port)) + "\"\n}\n");
        node = ready_node(*agent);
    }
    static void TearDownTestSuite() { agent.reset(); }

    static inline drivers::UniqueFd sink;
    static inline std::optional<TestAgent> agent;
    static inline std::string node;
};

TEST_F(WholeAgent, metadata_places_a_blocked_job_and_the_metrics_follow) {
    Json body = job("web", 2);
    body.find("Job")->set("Constraints", Json::Array(1, Json::Object{{"LTarget", "${meta.rack}"},
                                                                     {"Operand", "="},
                                                                     {"RTarget", "r7"}}));
    agent->json("PUT", "/v1/jobs", schema::print_json(body));
    EXPECT_TRUE(
        eventually([] { return scraped(*agent, "nomad_blocked_evals_total_blocked") == 1; }));
    EXPECT_EQ(scraped(*agent, "nomad_job_summary_queued", "job=\"web\""), 2);
    agent->json("POST", "/v1/client/metadata", R"({"Meta":{"rack":"r7"}})");
    ASSERT_TRUE(eventually([] { return scraped(*agent, "nomad_job_summary_running") == 2; }));
    EXPECT_TRUE(
        eventually([] { return scraped(*agent, "client_allocations_running", node) == 2; }));
    for (const auto& [name, expected] :
         std::map<std::string, double>{{"client_allocated_cpu", 40},
                                       {"client_allocs_cpu_allocated", 20},
                                       {"client_allocs_running", 1},
                                       {"nomad_job_status_running", 1},
                                       {"nomad_job_register_count", 1},
                                       {"nomad_heartbeat_active", 1},
                                       {"nomad_autopilot_healthy", 1},
                                       {"raft_peers", -1}})
        EXPECT_EQ(scraped(*agent, name, "host=\"one\""), expected) << name;
    for (const char* name : {"raft_commitTime_sum", "nomad_worker_invoke_scheduler_service_count",
                             "client_host_memory_total", "runtime_alloc_bytes",
                             "nomad_agent_http_connections", "runtime_buffer_bytes_events",
                             "runtime_buffer_bytes_raft_log", "runtime_buffer_bytes_memtables"})
        EXPECT_GT(scraped(*agent, name), 0) << name;
    if (::geteuid() == 0) {
        EXPECT_GT(scraped(*agent, "client_allocs_memory_rss"), 0);
    }
    EXPECT_EQ(text(agent->json("GET", "/v1/agent/self"), {"stats", "client", "num_allocations"}),
              "2");
    agent->json("DELETE", "/v1/job/web");
    EXPECT_TRUE(eventually([] { return scraped(*agent, "client_allocations_terminal") == 2; }));
    EXPECT_EQ(scraped(*agent, "client_allocated_cpu"), 0);
}

TEST_F(WholeAgent, metadata_is_checked_and_outlasts_a_restart) {
    const auto change = [](const std::string& meta) {
        return agent->send("POST", "/v1/client/metadata", R"({"Meta":)" + meta + "}");
    };
    EXPECT_EQ(status_and_body(change("{}")), "400 missing required Meta object");
    EXPECT_EQ(status_and_body(change(R"({"":"x"})")), "400 metadata keys must not be empty");
    for (const std::string key : {"a b", "a..b", "a.", "1a", "*"})
        EXPECT_EQ(change("{\"" + key + "\":\"x\"}").status, 400U) << key;
    const auto changed = change(R"({"zone":null,"a.b-c":"x","never":null})");
    ASSERT_EQ(agent->stop(), 0);
    agent->start();
    ASSERT_TRUE(agent->await_leader());
    EXPECT_EQ(agent->send("GET", "/v1/client/metadata").body, changed.body);
    const Json meta = agent->json("GET", "/v1/client/metadata");
    EXPECT_EQ(text(meta, {"Static", "zone"}), "a");
    EXPECT_TRUE(mentions(changed.body, R"("zone":null)") && !mentions(changed.body, "never"));
    EXPECT_EQ(at(meta, {"Meta"}).find("zone"), nullptr);
    EXPECT_TRUE(eventually([&] {
        return at(agent->json("GET", "/v1/node/" + node), {"Meta"}) == at(meta, {"Meta"});
    }));
}

TEST_F(WholeAgent, pushes_its_metrics_with_their_tags) {
    EXPECT_TRUE(receives_datagram(sink, "nomad.nomad.autopilot.healthy:1|g|#env:test,host:one\n"));
}

TEST_F(WholeAgent, profiles_are_protobuf_with_samples_or_text) {
    for (const std::string name : {"heap", "goroutine", "profile"}) {
        const std::string bytes = agent->send("GET", "/v1/agent/pprof/" + name).body;
        google::protobuf::io::ArrayInputStream plain{bytes.data(), static_cast<int>(bytes.size())};
        google::protobuf::io::GzipInputStream unzipped{&plain};
        google::protobuf::UnknownFieldSet fields;
        ASSERT_TRUE(fields.ParseFromZeroCopyStream(&unzipped)) << name;
        int samples = 0;
        for (int i = 0; i < fields.field_count(); ++i) samples += fields.field(i).number() == 2;
        EXPECT_GT(samples, 0) << name;
    }
    EXPECT_TRUE(mentions(agent->send("GET", "/debug/pprof/heap?debug=1").body, "[anonymous]"));
    EXPECT_EQ(items(agent->json("GET", "/v1/agent/pprof/trace")).size(), 10U);
    EXPECT_EQ(agent->send("GET", "/v1/agent/pprof/invalid").status, 404U);
}

TEST_F(WholeAgent, updates_its_scheduler_count_and_server_list) {
    const auto put = [](int count, const std::string& types) {
        return agent->send("PUT", "/v1/agent/schedulers/config",
                           R"({"num_schedulers":)" + std::to_string(count) +
                               R"(,"enabled_schedulers":[)" + types + "]}");
    };
    EXPECT_EQ(status_and_body(put(-1, R"("_core")")), "400 Invalid request");
    EXPECT_EQ(status_and_body(put(0, R"("system")")), "400 Invalid request");
    EXPECT_TRUE(mentions(put(1, R"("_core")").body, "every type of job"));
    EXPECT_EQ(put(0, R"("_core","system")").body, R"({"server_id":"one.global","num_schedulers":0,)"
                                                  R"("enabled_schedulers":["_core","system"]})");
    EXPECT_EQ(items(at(agent->json("GET", "/v1/agent/schedulers"), {"schedulers"})).size(), 1U);
    EXPECT_EQ(status_and_body(agent->send("PUT", "/v1/agent/servers?address=" + agent->rpc())),
              "200 ");
    EXPECT_EQ(agent->send("GET", "/v1/agent/servers").body, "[\"" + agent->rpc() + "\"]");
}

// Returns a job whose task ignores stop signals and runs until the file `release` exists.
std::string stubborn_job(const std::string& release, const std::string& version) {
    const JobFile slow{
        .id = "slow",
        .script = "trap '' INT TERM; until [ -e " + release + " ]; do sleep 0.05; done",
        .in_job = R"(meta = { team = "outer", cost-centre = "c1", job = "x", version = ")" +
                  version + "\" }",
        .in_group = "network { mbits = 10 }",
        .in_task = "meta = { team = \"inner\" }\n kill_timeout = \"30s\"\n resources { cpu = 20 }"};
    return slow.hcl();
}

class MeasuredAgent : public ::testing::Test {
protected:
    static void SetUpTestSuite() {
        authority.emplace();
        const io::CredentialFiles files =
            authority->issue("server.global.nomad", {.dns_names = {"client.global.nomad"}});
        agent.emplace(server_block("num_schedulers = 1") + node_block() +
                      tls_block(files, "rpc = true\n") + R"(
            telemetry {
              prometheus_metrics                = true
              publish_allocation_metrics        = true
              include_alloc_metadata_in_metrics = true
              allowed_metadata_keys_in_metrics  = ["team", "cost-centre", "job"]
            })");
        ready_node(*agent);
    }
    static void TearDownTestSuite() {
        agent.reset();
        authority.reset();
    }
    static bool reaches(const std::string& name, double value, const std::string& label = "") {
        return eventually([&] { return scraped(*agent, name, label) == value; });
    }

    static inline std::optional<io::TestAuthority> authority;
    static inline std::optional<TestAgent> agent;
};

TEST_F(MeasuredAgent, reports_a_blocked_jobs_resources_and_evaluation_times) {
    const JobFile big{.id = "big",
                      .script = "true",
                      .in_job = batch_type,
                      .in_group = "count = 3",
                      .in_task = "resources { memory = 9000000 }"};
    agent->run_job(big.hcl());
    EXPECT_TRUE(reaches("nomad_blocked_evals_job_memory", 27'000'000, "job=\"big\""));
    EXPECT_EQ(scraped(*agent, "nomad_blocked_evals_memory",
                      R"(datacenter="dc1",node_class="",node_pool="default")"),
              27'000'000);
    EXPECT_EQ(scraped(*agent, "nomad_blocked_evals_cpu"), 0);
    const std::string labels =
        R"(job="big",namespace="default",eval_type="batch",triggered_by="job-register")";
    EXPECT_EQ(scraped(*agent, "nomad_broker_response_time_count", labels), 1);
    const double whole = scraped(*agent, "nomad_broker_response_time_sum", labels);
    EXPECT_GT(whole, 0);
    EXPECT_NEAR(scraped(*agent, "nomad_broker_wait_time_sum", labels) +
                    scraped(*agent, "nomad_broker_process_time_sum", labels),
                whole, 1e-6);
    EXPECT_GE(scraped(*agent, "nomad_worker_update_eval_count"), 1);
    agent->json("DELETE", "/v1/job/big?purge=true");
    EXPECT_TRUE(reaches("nomad_blocked_evals_job_memory", -1));
    EXPECT_EQ(scraped(*agent, "nomad_fsm_deregister_job_count"), 1);
}

TEST_F(MeasuredAgent, counts_a_replacement_as_blocked_and_labels_tasks_with_their_meta) {
    if (::geteuid() != 0) GTEST_SKIP() << "raw_exec needs root";
    const std::string release = agent->folder.path() / "release";
    agent->run_job(stubborn_job(release, "1"));
    ASSERT_TRUE(reaches("client_allocs_cpu_allocated", 20,
                        R"(job="slow",namespace="default",task_group="g",task="t",)"
                        R"(cost_centre="c1",team="inner",host=)"));
    EXPECT_EQ(scraped(*agent, "client_allocated_network"), 10);
    EXPECT_EQ(scraped(*agent, "client_allocations_blocked", "eligibility=\"eligible\""), 0);
    EXPECT_EQ(scraped(*agent, "client_allocations_migrating"), 0);
    for (const std::string name : {"plan_evaluate", "plan_apply", "plan_submit",
                                   "worker_submit_plan", "fsm_apply_plan_results"}) {
        EXPECT_EQ(scraped(*agent, "nomad_" + name + "_count"), 1) << name;
    }
    EXPECT_GT(scraped(*agent, "nomad_plan_submit_sum"), scraped(*agent, "nomad_plan_apply_sum"));
    agent->run_job(stubborn_job(release, "2"));
    EXPECT_TRUE(reaches("client_allocations_blocked", 1));
    EXPECT_EQ(scraped(*agent, "client_allocations_pending"), 0);
    agent->folder.write("release", "");
    EXPECT_TRUE(reaches("client_allocations_blocked", 0));
    agent->json("DELETE", "/v1/job/slow?purge=true");
}

TEST_F(MeasuredAgent, reports_evaluation_delays_lock_timers_and_certificate_expiry) {
    const JobFile late{.id = "late",
                       .script = "false",
                       .in_job = batch_type,
                       .in_group = no_restarts + "reschedule { delay = \"1h\" }",
                       .in_task = "resources { cpu = 20 }"};
    agent->run_job(late.hcl());
    const auto waiting = [] { return scraped(*agent, "nomad_broker_eval_waiting", "\"late\""); };
    if (::geteuid() == 0) {
        EXPECT_TRUE(eventually([&] { return waiting() > 0; }));
        EXPECT_LE(waiting(), 3600);
    }
    agent->json("PUT", "/v1/var/door?lock-acquire", R"({"Lock":{"TTL":"1h"}})");
    EXPECT_EQ(scraped(*agent, "variables_locks_ttl_timer_num"), 1);
    EXPECT_EQ(scraped(*agent, "variables_locks_delay_timer_num"), 0);
    const double own = scraped(*agent, "agent_tls_cert_expiration_seconds");
    EXPECT_GT(own, 86'400);
    EXPECT_GT(scraped(*agent, "agent_tls_ca_expiration_seconds"), own);
    EXPECT_EQ(scraped(*agent, "nomad_leader_barrier_count"), 1);
    EXPECT_EQ(scraped(*agent, "nomad_leader_establish_leadership_count"), 1);
    EXPECT_GT(scraped(*agent, "state_snapshotIndex"), 0);
}

TEST_F(MeasuredAgent, plans_with_more_schedulers_than_it_started_with) {
    if (std::thread::hardware_concurrency() < 2) GTEST_SKIP() << "each scheduler needs a core";
    agent->json("PUT", "/v1/agent/schedulers/config",
                R"({"num_schedulers":2,"enabled_schedulers":)"
                R"(["_core","service","batch","system","sysbatch"]})");
    std::set<std::string> workers;
    const Json listed = agent->json("GET", "/v1/agent/schedulers");
    for (const Json& one : items(at(listed, {"schedulers"}))) workers.insert(text(one, {"id"}));
    EXPECT_EQ(workers.size(), 2U);
    const std::string evaluation =
        text(agent->json("PUT", "/v1/jobs", schema::print_json(job("more", 0))), {"EvalID"});
    EXPECT_TRUE(eventually([&] {
        return text(agent->json("GET", "/v1/evaluation/" + evaluation), {"Status"}) == "complete";
    }));
}

// Runs two servers and one node with ACLs enabled.
class ThreeAgents : public ::testing::Test {
protected:
    static void SetUpTestSuite() {
        const std::string server = std::string{acl_block} +
                                   "telemetry { prometheus_metrics = true }\n" +
                                   "server {\n enabled = true\n bootstrap_expect = 2\n";
        agents.emplace_back(server + "}\n", "first");
        agents.emplace_back(server + " retry_join = [\"" + agents[0].serf() + "\"]\n}\n", "second");
        agents.emplace_back(acl_block + node_block("servers = [\"" + agents[0].rpc() + "\"]"),
                            "node");
        ASSERT_TRUE(agents[0].await_leader());
        ASSERT_TRUE(eventually([] { return agents[0].try_bootstrap(); }));
        agents[1].token = agents[2].token = agents[0].token;
        node = ready_node(agents[0]);
        ASSERT_TRUE(eventually([] {
            return agents[1].send("GET", "/v1/client/metadata?node_id=" + node).status == 200;
        }));
    }
    static void TearDownTestSuite() { agents.clear(); }

    static inline std::deque<TestAgent> agents;
    static inline std::string node;
};

TEST_F(ThreeAgents, every_agent_forwards_requests_to_every_other) {
    const bool first_leads =
        text(agents[0].json("GET", "/v1/agent/self"), {"stats", "raft", "state"}) == "Leader";
    const std::map<std::string, std::string> targets{
        {"server_id=first.global", "first.global"},
        {"server_id=second", "second.global"},
        {"server_id=leader", first_leads ? "first.global" : "second.global"},
        {"node_id=" + node, node}};
    for (const TestAgent& queried : agents) {
        for (const auto& [target, id] : targets) {
            EXPECT_EQ(text(queried.json("GET", "/v1/agent/host?" + target), {"AgentID"}), id);
            EXPECT_TRUE(streams(queried, "/v1/agent/monitor?plain=true&log_level=debug&" + target,
                                "[DEBUG] monitor: "));
        }
        const Json meta =
            queried.json("POST", "/v1/client/metadata",
                         R"({"NodeID":")" + node + R"(","Meta":{"by":")" + queried.name() + "\"}}");
        EXPECT_EQ(text(meta, {"Dynamic", "by"}), queried.name());
        EXPECT_GT(number(queried.json("GET", "/v1/client/stats?node_id=" + node), {"Uptime"}), 0U);
        EXPECT_EQ(status_and_body(queried.send("PUT", "/v1/client/gc?node_id=" + node)), "200 ");
        for (const auto& [target, expected] : std::map<std::string, std::string>{
                 {"/v1/agent/pprof/profile?server_id=x.global",
                  "500 unknown Nomad server x.global"},
                 {"/v1/agent/monitor?server_id=x", "400 unknown Nomad server x"},
                 {"/v1/agent/host?node_id=" + no_such_node,
                  "404 Unknown node \"" + no_such_node + "\""},
                 {"/v1/client/stats?node_id=" + no_such_node, "404 Unknown node " + no_such_node},
                 {"/v1/agent/monitor?server_id=leader&node_id=" + node,
                  "400 Cannot target node and server simultaneously"}})
            EXPECT_EQ(status_and_body(queried.send("GET", target)), expected) << queried.name();
    }
}

TEST_F(ThreeAgents, the_leader_times_replication_and_the_follower_its_appends) {
    const auto samples = [](const std::string& name) {
        return std::minmax({scraped(agents[0], name), scraped(agents[1], name)});
    };
    EXPECT_GT(samples("raft_replication_appendEntries_rpc_count").second, 0);
    EXPECT_GT(samples("raft_rpc_appendEntries_count").second, 0);
    EXPECT_TRUE(eventually([&] { return samples("nomad_fsm_register_node_count").first > 0; }));
}

TEST_F(ThreeAgents, an_idle_monitor_sends_heartbeats_and_ends_when_its_token_is_deleted) {
    TestAgent& queried = agents[2];
    queried.json("PUT", "/v1/acl/policy/look",
                 R"({"Name":"look","Rules":"agent { policy = \"read\" }"})");
    const Json token =
        queried.json("PUT", "/v1/acl/token", R"({"Type":"client","Policies":["look"]})");
    queried.token = text(token, {"SecretID"});
    const std::string target = "/v1/agent/monitor?log_level=error&server_id=second";
    EXPECT_EQ(queried.send("GET", "/v1/agent/pprof/heap?server_id=second").status, 403U);
    int chunks = 0;
    const auto began = Clock::now();
    EXPECT_FALSE(streams(queried, target, "never", [&] {
        if (++chunks == 2) agents[0].send("DELETE", "/v1/acl/token/" + text(token, {"AccessorID"}));
    }));
    EXPECT_GE(chunks, 2);
    EXPECT_LT(Clock::now(), began + patience) << "the reader gave up before the agent ended it";
    queried.token = agents[0].token;
}

TEST_F(ThreeAgents, a_node_accepts_only_reachable_servers_and_a_stopped_node_has_no_path) {
    const std::string put = "/v1/agent/servers?address=";
    const std::string no_server = "127.0.0.1:" + std::to_string(agents[2].http() + 1);
    EXPECT_TRUE(mentions(status_and_body(agents[2].send("PUT", put + no_server)),
                         "400 Server at address " + no_server + " failed ping"));
    EXPECT_EQ(agents[2].send("PUT", put + agents[1].rpc()).status, 200U);
    EXPECT_TRUE(mentions(agents[2].send("GET", "/v1/agent/servers").body, agents[1].rpc()));
    EXPECT_EQ(agents[2].stop(), 0);
    EXPECT_TRUE(eventually([] {
        return status_and_body(agents[0].send("GET", "/v1/agent/host?node_id=" + node)) ==
               "404 No path to node";
    }));
}

}  // namespace
}  // namespace drover::agent::cluster
