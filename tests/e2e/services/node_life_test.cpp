// Tests a real node with hanging downloads, tasks that use secrets, and agent restarts.
#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <fstream>

#include "engine/client/records/records.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/processes/process.hpp"
#include "io/store/store.hpp"
#include "tests/e2e/harness/job_file.hpp"
#include "tests/e2e/harness/two_agents.hpp"

namespace drover::agent::cluster {
namespace {

class NodeLife : public testing::Test {
protected:
    static void SetUpTestSuite() {
        if (::geteuid() == 0) agents_ = new TwoAgents{false, "gc_max_allocs = 1000"};
    }
    static void TearDownTestSuite() { delete agents_; }
    void SetUp() override {
        if (::geteuid() != 0) GTEST_SKIP() << "raw_exec tasks need root";
        ASSERT_NE(agents_, nullptr);
    }

    static void run(const std::string& id, const std::string& script,
                    const std::string& in_task = "", const std::string& in_group = "") {
        const JobFile file{.id = id,
                           .script = script,
                           .in_group = in_group,
                           .in_task = resources_block(1, 20) + in_task};
        agents_->run(file.hcl());
    }
    static std::string secret_of(const std::string& id) {
        return "secret \"s\" {\n provider = \"nomad\"\n path = \"nomad/jobs/" + id + "\"\n}\n";
    }
    // Waits for an allocation of the job that has an event containing `part`, and returns it.
    static Json with_event(const std::string& id, const std::string& part) {
        Json found;
        std::string seen;
        EXPECT_TRUE(eventually([&] {
            for (const Json& one : agents_->server().allocations(id)) {
                seen = TwoAgents::events(one);
                if (seen.contains(part)) found = one;
            }
            return !found.is_null();
        })) << seen;
        return found;
    }
    static void expect_file(const Json& allocation, const std::string& path,
                            const std::string& content) {
        EXPECT_TRUE(eventually([&] { return agents_->file(allocation, path) == content; }))
            << agents_->file(allocation, path) << agents_->node().logged();
    }
    // Waits until the task has written its PID to the file `pid`, and returns that process.
    static drivers::ProcessId process_of(const Json& allocation) {
        EXPECT_TRUE(eventually([&] { return agents_->file(allocation, "pid").ends_with('\n'); }));
        return drivers::identify(std::atoi(agents_->file(allocation, "pid").c_str()))
            .value_or(drivers::ProcessId{});
    }

    static inline TwoAgents* agents_ = nullptr;
};

TEST_F(NodeLife, hanging_downloads_hold_no_threads_and_block_no_other_task) {
    // This socket listens but never accepts, so downloads from it hang.
    const Ports ports{1};
    const drivers::UniqueFd silent{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    const sockaddr_in address{AF_INET, htons(ports.first()), {htonl(INADDR_LOOPBACK)}, {}};
    ASSERT_EQ(::bind(silent.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
    ASSERT_EQ(::listen(silent.get(), 16), 0);
    const auto before = agents_->node().thread_count();
    run("slow", "true",
        "artifact {\n source = \"http://127.0.0.1:" + std::to_string(ports.first()) + "/file\"\n}",
        "count = 40");
    ASSERT_TRUE(agents_->server().await_allocations("slow", 40, "downloading artifacts"));
    EXPECT_TRUE(eventually([&] { return agents_->node().thread_count() < before + 10; }));

    run("other", "trap 'echo hup > got' HUP; echo $$ > pid; while :; do sleep 9 & wait; done");
    const Json other = with_event("other", "Started");
    (void)process_of(other);
    agents_->put("/v1/client/allocation/" + text(other, {"ID"}) + "/signal",
                 Json::Object{{"Signal", "SIGHUP"}});
    expect_file(other, "got", "hup\n");
    EXPECT_EQ(agents_->server().send("DELETE", "/v1/job/slow").status, 200U);
    EXPECT_TRUE(agents_->server().await_allocations("slow", 40, R"("Type":"Killed")"));
}

TEST_F(NodeLife, a_template_beyond_its_budget_fails_its_task) {
    run("deep", "true",
        "template {\n destination = \"local/a\"\n data = \"{{ define `x` }}{{ template "
        "`x` . }}{{ end }}{{ template `x` (loop 100000) }}\"\n}");
    EXPECT_FALSE(with_event("deep", "the limit is 500 levels").is_null());
}

TEST_F(NodeLife, a_task_fails_if_it_interpolates_a_large_value_too_often) {
    const std::string large(60'000, 'a');
    std::string names, secrets;
    for (int i = 0; i < 1000; ++i) names += "${A}", secrets += "${secret.s.k}";
    agents_->set_variable("nomad/jobs/large", "k", large);
    run("of-job", names, "env {\n A = \"" + large + "\"\n}");
    run("in-config", secrets, secret_of("large"));
    run("in-env", "true", secret_of("large") + "env {\n A = \"" + secrets + "\"\n}");
    for (const char* const job : {"of-job", "in-config", "in-env"})
        EXPECT_FALSE(with_event(job, "more than 32 MiB").is_null()) << job;
}

TEST_F(NodeLife, events_hold_the_config_before_interpolation) {
    agents_->set_variable("nomad/jobs/direct", "k", "hunter2");
    run("direct", "", secret_of("direct") + "config {\n command = \"/no/${secret.s.k}\"\n}");
    run("through", "",
        "template {\n destination = \"local/env\"\n env = true\n data = \"P={{ with nomadVar "
        "`nomad/jobs/direct` }}{{ .k }}{{ end }}\"\n}\nconfig {\n command = \"/no/${P}\"\n}");
    run("source", "true", "env {\n T = \"hunter2\"\n}\nartifact {\n source = \"local/${T}\"\n}");
    for (const Json& one : {with_event("direct", "/no/${secret.s.k}"),
                            with_event("through", "/no/${P}"), with_event("source", "local/${T}")})
        EXPECT_FALSE(schema::print_json(one).contains("hunter2"));
    EXPECT_FALSE(agents_->node().logged().contains("hunter2"));
}

// Release 0.2.0 records a running task as failed if it does not have the task's driver.
TEST_F(NodeLife, a_process_is_killed_if_an_earlier_release_recorded_its_task_as_failed) {
    run("left", "echo $$ > pid; exec sleep 1000");
    run("stays", "echo $$ > pid; exec sleep 1000");
    const Json left = with_event("left", "Started");
    const auto abandoned = process_of(left), retained = process_of(with_event("stays", "Started"));
    ASSERT_EQ(agents_->node().stop(), 0);
    {
        const auto store = io::RocksStore::open(agents_->node().directory() / "data/client/state");
        ASSERT_TRUE(store);
        schema::ClientTaskRecord record;
        record.set_stage(schema::ClientTaskRecord::ENDED);
        record.set_attempt(2);
        record.mutable_state()->set_state("dead");
        record.mutable_state()->set_failed(true);
        io::KvBatch batch;
        batch.put(client::records::task_key(*Uuid::from_text(text(left, {"ID"})), "t"),
                  record.SerializeAsString());
        ASSERT_TRUE((*store)->write(std::move(batch)));
    }
    ASSERT_TRUE(drivers::is_alive(abandoned));
    agents_->node().start();
    EXPECT_TRUE(eventually([&] { return !drivers::is_alive(abandoned); }));
    EXPECT_TRUE(drivers::is_alive(retained));
}

TEST_F(NodeLife, a_task_restarts_with_cached_values_after_an_agent_restart_without_servers) {
    const std::string item = "{{ with nomadVar `nomad/jobs/kept` }}{{ .k }}{{ end }}";
    const std::string task =
        secret_of("kept") + "template {\n destination = \"local/a\"\n data = \"" + item +
        "\"\n}\ntemplate {\n destination = \"local/env\"\n env = true\n data = \"V=" + item +
        "\"\n}\n";
    const std::string script =
        "echo ${secret.s.k} $V $(cat local/a) >> starts; echo V=own > local/env; "
        "echo $$ > pid; exec sleep 1000";
    agents_->set_variable("nomad/jobs/kept", "k", "s3cret");
    const std::string restart = "restart {\n attempts = 9\n delay = \"1s\"\n}";
    run("kept", script, task, restart);
    run("forged", script, task, restart);
    const Json kept = with_event("kept", "Started"), forged = with_event("forged", "Started");
    const auto processes = {process_of(kept), process_of(forged)};
    const std::string file = "secrets/.drover-last-values", line = "s3cret s3cret s3cret\n";
    EXPECT_FALSE(agents_->file(kept, file).contains("s3cret"));
    if (agents_->node().logged().contains("stored on disk"))
        GTEST_SKIP() << "this machine cannot mount a tmpfs";

    agents_->server().kill();
    agents_->node().kill();
    std::ofstream{agents_->node().directory() / "data/alloc" / text(forged, {"ID"}) / "t" / file}
        << agents_->file(kept, file);
    agents_->node().start();
    for (const auto& process : processes) drivers::signal_process(process, SIGKILL);
    expect_file(kept, "starts", line + line);
    EXPECT_EQ(agents_->file(forged, "starts"), line) << "it has used the file of another task";
    agents_->server().start();
    expect_file(forged, "starts", line + line);
}

}  // namespace
}  // namespace drover::agent::cluster
