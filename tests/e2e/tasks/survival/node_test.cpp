// Tests how a real node survives the loss of its servers, a full disk, and an allocation that
// crashes its agent.
#include <gtest/gtest.h>
#include <stdlib.h>

#include <algorithm>
#include <fstream>

#include "tests/e2e/harness/job_file.hpp"
#include "tests/e2e/harness/small_disk.hpp"
#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

namespace fs = std::filesystem;

// Runs one server and one node as processes. Each task appends its PID to a file every time it
// starts.
class Survival : public testing::Test {
protected:
    void start(const std::string& common = "") {
        server.emplace("server", root, common + server_block());
        node.emplace("node", root,
                     common + raw_exec_block +
                         client_block({server->rpc()}, "gc_disk_usage_threshold = 100"));
        server->start();
        node->start();
    }

    // Runs a CLI command and returns its output, or an empty string if the command failed.
    std::string command(const Machine& machine, std::vector<std::string> words) const {
        if (!token.empty()) words.push_back("-token=" + token);
        std::string output;
        return machine.command(std::move(words), output) == 0 ? output + "\n" : "";
    }
    bool succeeds(const std::vector<std::string>& words) const {
        return eventually([&] { return !command(*server, words).empty(); });
    }
    bool prints(const Machine& machine, const std::vector<std::string>& words,
                const std::string& part) const {
        return eventually([&] {
            pause_for(std::chrono::milliseconds{200});
            return mentions(command(machine, words), part);
        });
    }
    bool has_metric(const std::string& name, std::uint64_t value) const {
        return eventually([&] {
            const Json metrics = node->api().get("/v1/metrics").value_or(Json{});
            return std::ranges::any_of(items(at(metrics, {"Gauges"})), [&](const Json& gauge) {
                return text(gauge, {"Name"}).ends_with(name) && number(gauge, {"Value"}) == value;
            });
        });
    }
    bool is_healthy() const { return node->api().get("/v1/agent/health").has_value(); }
    void bootstrap() {
        token.clear();
        std::string secret;
        ASSERT_TRUE(eventually([&] {
            secret = command(*server, {"acl", "bootstrap", "-t={{.SecretID}}"});
            return !secret.empty();
        }));
        token = secret.substr(0, 36);
    }
    void submit(const std::string& id, const std::string& more = "",
                const std::string& task = "t") {
        const JobFile file{
            .id = id,
            .script =
                "echo $$ >> $NOMAD_ALLOC_DIR/data/$NOMAD_JOB_ID; while echo out; do sleep 1; done",
            .in_group = no_rescheduling + small_disk,
            .in_task = small_logs + resources_block(20, 32) + more,
            .task = task};
        ASSERT_TRUE(succeeds({"job", "run", "-detach", folder.write("job.hcl", file.hcl())}));
    }
    // Returns the PID of each start of the job's task, one per line, or an empty string if the file
    // does not exist.
    std::string starts(const std::string& id) const {
        std::error_code error;
        for (const auto& entry : fs::directory_iterator{root / "node/data/alloc", error}) {
            const fs::path file = entry.path() / "alloc/data" / id;
            if (fs::exists(file, error)) return content_of(file);
        }
        return {};
    }
    std::string run_job(const std::string& id, const std::string& more = "") {
        submit(id, more);
        EXPECT_TRUE(eventually([&] { return !starts(id).empty(); })) << id;
        return starts(id);
    }
    bool lives(const std::string& start) const {
        return !start.empty() && node->has_process(std::stoi(start));
    }
    void lose_server() {
        server->kill();
        fs::remove_all(server->directory() / "data");
        server->start();
    }
    void restore_after_loss(bool has_acl);

    const ScratchFolder folder;
    const fs::path root = folder.path();
    std::optional<Machine> server, node;
    std::string token;
};

void Survival::restore_after_loss(bool has_acl) {
    start(has_acl ? acl_block : "");
    if (has_acl) bootstrap();
    const std::string old_token = token;
    ASSERT_TRUE(succeeds({"var", "put", "-force", "nomad/jobs/kept", "a=b"}));
    const std::string kept = run_job("kept", R"(template {
        data = "{{ range nomadVarList \"nomad/jobs/kept\" }}{{ .Path }}{{ end }}"
        destination = "local/list"
        splay = "0s"
      }
    )");
    const fs::path file = root / "saved.snapshot";
    ASSERT_TRUE(succeeds({"operator", "snapshot", "save", file}));
    const std::string later = run_job("later");

    lose_server();
    ASSERT_TRUE(node->await_log("the servers do not know this node's cluster"));
    EXPECT_FALSE(is_healthy());
    EXPECT_TRUE(has_metric("client.cluster_unknown", 1));
    node->kill();
    node->start();
    EXPECT_TRUE(has_metric("client.cluster_unknown", 1));
    EXPECT_TRUE(lives(kept) && lives(later));

    if (has_acl) bootstrap();
    ASSERT_TRUE(succeeds({"operator", "snapshot", "restore", file}));
    token = old_token;
    EXPECT_TRUE(eventually([&] { return is_healthy() && !lives(later); }));
    EXPECT_TRUE(node->await_log("until `drover node gc` removes them"));
    node->kill();
    node->start();
    EXPECT_TRUE(has_metric("client.allocations.orphaned", 1));
    EXPECT_FALSE(run_job("next").empty());
    EXPECT_TRUE(prints(*server, {"job", "allocs", "kept"}, "running"));
    EXPECT_TRUE(lives(kept));
    EXPECT_EQ(starts("kept"), kept);
    EXPECT_EQ(starts("later"), later);
    EXPECT_FALSE(command(*node, {"node", "gc", "-self"}).empty());
    EXPECT_TRUE(eventually([&] { return starts("later").empty(); }));
}

TEST_F(Survival, tasks_and_files_outlive_the_loss_of_all_servers) { restore_after_loss(false); }
TEST_F(Survival, tasks_and_files_outlive_the_loss_of_all_servers_with_acls) {
    restore_after_loss(true);
}

TEST_F(Survival, an_operator_can_abandon_the_old_cluster) {
    start();
    const std::string old = run_job("old");
    EXPECT_TRUE(command(*node, {"node", "abandon-cluster"}).empty());
    lose_server();
    ASSERT_TRUE(node->await_log("the servers do not know this node's cluster"));
    EXPECT_FALSE(command(*node, {"node", "abandon-cluster"}).empty());
    EXPECT_TRUE(eventually([&] { return is_healthy() && !lives(old); }));
    EXPECT_FALSE(run_job("new").empty());
    EXPECT_EQ(starts("old"), old);
}

TEST_F(Survival, a_node_that_its_own_servers_have_purged_joins_again) {
    start();
    const std::string old = run_job("old");
    const std::string id = text(items(*server->api().get("/v1/nodes")).at(0), {"ID"});
    node->kill();
    ASSERT_TRUE(succeeds({"operator", "api", "-X=PUT", "/v1/node/" + id + "/purge"}));
    ASSERT_TRUE(prints(*server, {"job", "allocs", "old"}, "lost"));
    node->start();
    EXPECT_TRUE(eventually([&] { return is_healthy() && !lives(old); }));
}

TEST_F(Survival, an_agent_without_its_state_never_removes_the_folders_that_it_found) {
    const fs::path found = root / "node/data/alloc/11111111-2222-3333-4444-555555555555";
    const fs::path leftover = root / "node/data/alloc/21111111-2222-3333-4444-555555555555";
    fs::create_directories(found);
    start();
    EXPECT_FALSE(run_job("first").empty());
    node->kill();
    fs::create_directories(leftover);
    node->start();
    EXPECT_FALSE(run_job("second").empty());
    EXPECT_TRUE(eventually([&] { return !fs::exists(leftover); }));
    EXPECT_TRUE(fs::exists(found));
}

TEST_F(Survival, a_full_disk_gets_no_work_until_it_has_space_again) {
    if (!SmallDisk::refusal().empty()) GTEST_SKIP() << SmallDisk::refusal();
    SmallDisk disk;
    disk.mount(root / "node/data", 32 << 10);
    start();
    const std::string kept = run_job("kept");
    const std::string stopped = run_job("stopped");
    disk.fill(0);
    EXPECT_TRUE(prints(*node, {"node", "status", "-self"}, "Node takes no new allocations"));
    EXPECT_TRUE(has_metric("client.disk_full", 1));
    EXPECT_FALSE(is_healthy());
    ASSERT_TRUE(succeeds({"job", "stop", "-detach", "stopped"}));
    EXPECT_TRUE(eventually([&] { return !lives(stopped); }));
    submit("waits");
    EXPECT_TRUE(prints(*server, {"eval", "list", "-job=waits"}, "blocked"));

    disk.free();
    EXPECT_TRUE(eventually([&] { return is_healthy() && !starts("waits").empty(); }));
    EXPECT_TRUE(prints(*node, {"node", "status", "-self"}, "Node has disk space again"));
    EXPECT_TRUE(lives(kept));
    EXPECT_EQ(starts("kept"), kept);
}

TEST_F(Survival, a_node_whose_state_could_not_be_written_recovers_by_itself) {
    start();
    const std::string kept = run_job("kept");
    const std::string stopped = run_job("stopped");
    node->kill();
    ::setenv("LD_PRELOAD", DROVER_FAILING_SYNC, 1);
    ::setenv("DROVER_FAIL_SYNC", (root / "order").c_str(), 1);
    node->start();
    ::unsetenv("LD_PRELOAD");
    ::unsetenv("DROVER_FAIL_SYNC");
    ASSERT_TRUE(eventually([&] { return is_healthy(); }));
    std::ofstream{root / "order"} << ".log";
    ASSERT_TRUE(succeeds({"job", "stop", "-detach", "stopped"}));
    EXPECT_TRUE(node->await_log("the agent cannot store its state"));
    ASSERT_TRUE(node->await_log("the agent can store its state again"));
    EXPECT_FALSE(run_job("next").empty());
    EXPECT_TRUE(lives(kept));
    EXPECT_TRUE(eventually([&] { return !lives(stopped); }));
}

TEST_F(Survival, an_allocation_that_crashes_its_agent_twice_fails_alone) {
    start();
    const std::string kept = run_job("kept");
    const auto start_node = [&] {
        ::setenv("LD_PRELOAD", DROVER_CRASHING_MKDIR, 1);
        node->start();
        ::unsetenv("LD_PRELOAD");
    };
    node->kill();
    start_node();
    submit("bad", "", "poison");
    for (int crash = 0; crash < 2; ++crash) {
        ASSERT_EQ(node->wait_for_end(), 128 + SIGABRT);
        start_node();
    }
    ASSERT_TRUE(prints(*server, {"job", "allocs", "bad"}, "failed"));
    const Json failed = server->first_allocation("bad");
    EXPECT_TRUE(node->await_log("allocation " + text(failed, {"ID"}) + " (bad.g[0]) has failed"));
    const Json event = items(at(failed, {"TaskStates", "poison", "Events"})).back();
    EXPECT_TRUE(mentions(text(event, {"DisplayMessage"}), "crashed twice"));
    EXPECT_FALSE(run_job("next").empty());
    EXPECT_TRUE(lives(kept));
    EXPECT_EQ(starts("kept"), kept);
}

TEST(Region, a_server_rejects_the_data_of_another_region) {
    for (const char* const settings :
         {"", "raft_snapshot_threshold = 4\nraft_trailing_logs = 1\n"}) {
        LoneServer machine{settings};
        machine.register_jobs(12);
        ASSERT_EQ(machine.stop(), 0);
        machine.amend("region = \"west\"");
        machine.start();
        EXPECT_EQ(machine.wait_for_end(), 1);
        EXPECT_TRUE(
            mentions(machine.logged(),
                     R"(region is "west", but this server's data belongs to region "global")"));
        machine.amend("");
        machine.start();
        EXPECT_TRUE(eventually([&] { return machine.api().get("/v1/job/job-12").has_value(); }));
    }
}

}  // namespace
}  // namespace drover::agent::cluster
