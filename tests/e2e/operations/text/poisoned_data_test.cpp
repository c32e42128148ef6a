// Tests recovery from data directories and a snapshot that release 0.3.0 wrote but cannot read
// back. The script `record` in this directory created them.
#include <gtest/gtest.h>

#include "engine/schema/entry.pb.h"
#include "engine/schema/wire/decoding.hpp"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/storage/layout.hpp"
#include "io/store/store.hpp"
#include "tests/e2e/harness/test_agent.hpp"

namespace drover::agent::cluster {
namespace {

namespace fs = std::filesystem;

class PoisonedData : public testing::Test {
protected:
    void SetUp() override {
        std::string output;
        ASSERT_EQ(run({"/usr/bin/tar", "-C", root, "-xzf", DROVER_POISONED_DATA}, root, output), 0)
            << output;
    }

    [[nodiscard]] std::string snapshot() const { return (root / "poisoned.snapshot").string(); }

    const ScratchFolder folder;
    const fs::path root = folder.path();
};

void expect_repaired_state(const Machine& server) {
    Api api = server.api();
    std::optional<Json> versions;
    ASSERT_TRUE(eventually([&] { return (versions = api.get("/v1/job/tagged/versions")); }))
        << server.logged();
    const Json::Array& all = items(at(*versions, {"Versions"}));
    ASSERT_EQ(all.size(), 2U);
    EXPECT_EQ(text(all[0], {"VersionTag", "Name"}), "v\uFFFDE8");
    EXPECT_EQ(text(all[1], {"VersionTag", "Name"}), "v\uFFFDE9");
    const auto children = api.get("/v1/jobs?prefix=work/dispatch");
    ASSERT_TRUE(children);
    EXPECT_EQ(items(*children).size(), 2U);
    const auto bystander = api.get("/v1/job/caf%EF%BF%BD");
    ASSERT_TRUE(bystander);
    EXPECT_EQ(number(*bystander, {"Version"}), 0U) << "the DELETE named another job";
    EXPECT_TRUE(api.remove("/v1/job/deep"));
    EXPECT_EQ(api.register_job(register_job("later", 1, 0)).fate, Written::Fate::done);
}

TEST_F(PoisonedData, the_replayed_log_has_the_digest_of_the_leaders_snapshot) {
    const auto loaded = server::load_snapshot(content_of(snapshot()), {});
    ASSERT_TRUE(loaded) << loaded.error().message;
    const auto store = io::RocksStore::open_read_only(root / "server/data/server/raft/store");
    ASSERT_TRUE(store) << store.error().message;
    state::State replayed;
    int repaired = 0;
    ASSERT_TRUE((*store)->for_each("", "", [&](std::string_view key, std::string_view value) {
        if (!key.starts_with(storage::log_prefix)) return true;
        const raft::Entry entry = storage::decode_entry(key, value).value();
        if (entry.index.value() > loaded->state.applied_index()) return true;
        if (entry.kind == raft::EntryKind::conf_change || entry.payload().empty()) return true;
        schema::Entry command;
        const schema::Decoded decoded = schema::decode(entry.payload(), command);
        EXPECT_NE(decoded, schema::Decoded::malformed);
        repaired += decoded == schema::Decoded::repaired ? 1 : 0;
        (void)replayed.apply(entry.index.value(), command);
        return true;
    }));
    EXPECT_GE(repaired, 7);
    EXPECT_EQ(replayed.digest().text(), loaded->state.digest().text());
}

TEST_F(PoisonedData, fsck_and_inspect_name_the_records_that_need_repair) {
    const Machine tools{"tools", root};
    std::string server, node, inspected;
    EXPECT_EQ(tools.offline({"operator", "fsck", root / "server/data"}, server), 1);
    for (const char* part : {"deregister_job.job_id is not valid UTF-8 (byte 0xE9 at offset 3)",
                             "change_variable.variable.path", "is nested deeper than 100"})
        EXPECT_TRUE(server.contains(part)) << server;
    EXPECT_EQ(tools.offline({"operator", "fsck", root / "node/data"}, node), 1);
    EXPECT_TRUE(node.contains("/task/t\": state.events[")) << node;
    EXPECT_EQ(tools.offline({"operator", "snapshot", "inspect", snapshot()}, inspected), 0);
    EXPECT_TRUE(inspected.contains("version_tag.name is not valid UTF-8")) << inspected;
}

TEST_F(PoisonedData, the_server_and_the_node_open_and_run) {
    Machine server{"server", root, server_block()};
    Machine node{"node", root, client_block({server.rpc()})};
    server.start();
    ASSERT_NO_FATAL_FAILURE(expect_repaired_state(server));
    node.start();
    EXPECT_TRUE(eventually(
        [&] { return mentions(schema::print_json(server.allocations("typo")), "\uFFFDD"); }));
    EXPECT_TRUE(node.runs());
    const std::string output =
        server.cli({"operator", "snapshot", "save", root / "new.snapshot"}, 0, 3);
    EXPECT_FALSE(output.contains("UTF-8")) << output;
}

TEST_F(PoisonedData, the_snapshot_is_restored_and_survives_a_restart) {
    LoneServer lone{""};
    lone.register_jobs(1);
    std::string output;
    ASSERT_TRUE(eventually([&] {  // retry until the new cluster has set its feature level
        return lone.command({"operator", "snapshot", "restore", snapshot()}, output) == 0;
    })) << output;
    ASSERT_EQ(lone.stop(), 0);
    lone.start();
    expect_repaired_state(lone);
}

}  // namespace
}  // namespace drover::agent::cluster
