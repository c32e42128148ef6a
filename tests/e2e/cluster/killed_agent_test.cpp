// Tests an agent that is killed after it starts a task but before it stores the task's handle.
// After the restart, its state shows that the start was requested but not whether it succeeded.
#include <fstream>

#include "engine/schema/client_state.pb.h"
#include "io/store/store.hpp"
#include "tests/e2e/harness/job_file.hpp"
#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

namespace fs = std::filesystem;

const JobFile single_attempt{
    .id = "once",
    .script = "echo $$; while [ ! -e go ]; do sleep 0.05; done; exit 7",
    .in_job = batch_type,
    .in_group = no_restarts + no_rescheduling,
    .in_task = resources_block(20, 16) +
               "template {\n data = \"as it was\"\n destination = \"local/told\"\n}",
    .task = "once"};

// Rewinds the stored task record to the stage before the start was recorded.
void forget_the_start(const std::string& data) {
    auto store = io::RocksStore::open(data + "/client/state");
    ASSERT_TRUE(store.has_value()) << store.error().message;
    io::KvBatch batch;
    ASSERT_TRUE((*store)
                    ->for_each("", "",
                               [&](std::string_view key, std::string_view value) {
                                   schema::ClientTaskRecord record;
                                   if (!key.ends_with("/task/once")) return true;
                                   EXPECT_TRUE(record.ParseFromString(std::string{value}));
                                   EXPECT_EQ(record.stage(), schema::ClientTaskRecord::STARTED);
                                   record.set_stage(schema::ClientTaskRecord::ANNOUNCED);
                                   record.clear_driver();
                                   record.clear_handle();
                                   record.clear_handle_attempt();
                                   batch.put(std::string{key}, record.SerializeAsString());
                                   return true;
                               })
                    .has_value());
    ASSERT_TRUE((*store)->write(std::move(batch)).has_value());
}

TEST(KilledAgent, ReattachesToATaskWhoseStartWasNotStored) {
    TestAgent machine{server_block() + client_block() + raw_exec_block};
    ASSERT_TRUE(machine.await_leader());
    machine.run_job(single_attempt.hcl());
    const auto allocation = [&] {
        const Json::Array all = machine.allocations("once");
        return all.size() == 1 ? all.front() : Json{};
    };
    ASSERT_TRUE(eventually([&] { return text(allocation(), {"ClientStatus"}) == "running"; }));
    const fs::path folder = machine.data() / "alloc" / text(allocation(), {"ID"});
    const fs::path log = folder / "alloc" / "logs" / "once.stdout.0";
    ASSERT_TRUE(eventually([&] { return content_of(log).ends_with("\n"); }));
    const std::string process = content_of(log);
    machine.kill();
    forget_the_start(machine.data());
    // Put a directory at the template's destination, so that preparing the task a second time would
    // fail.
    const fs::path destination = folder / "once" / "local" / "told";
    fs::remove(destination);
    fs::create_directories(destination / "in the way");

    machine.start();
    EXPECT_TRUE(eventually([&] { return text(allocation(), {"ClientStatus"}) == "running"; }));
    std::ofstream{folder / "once" / "go"};
    EXPECT_TRUE(eventually([&] { return text(allocation(), {"ClientStatus"}) == "failed"; }));
    const std::string whole =
        machine.send("GET", "/v1/allocation/" + text(allocation(), {"ID"})).body;
    EXPECT_TRUE(mentions(whole, R"("ExitCode":7)")) << whole;
    EXPECT_EQ(content_of(log), process) << "it has run once";
}

}  // namespace
}  // namespace drover::agent::cluster
