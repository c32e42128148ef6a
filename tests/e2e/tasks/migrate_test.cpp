// Tests ephemeral disk migration between two nodes, with a server and both nodes as real processes.
#include <gtest/gtest.h>

#include <string>

#include "tests/e2e/harness/cluster.hpp"
#include "tests/e2e/harness/job_file.hpp"

namespace drover::agent::cluster {
namespace {

namespace fs = std::filesystem;

constexpr const char* database = R"(
cd $NOMAD_ALLOC_DIR/data
if [ ! -e sum ]; then
  head -c 200000000 /dev/urandom > rows
  mkdir deep && ln rows deep/same && ln -s ../rows deep/link && chmod 640 rows
  sha256sum rows > sum
fi
echo started >> $NOMAD_TASK_DIR/starts
exec sleep 3600
)";

const JobFile store_job{.id = "store",
                        .script = database,
                        .in_group = "ephemeral_disk {\n sticky = true\n migrate = true\n}",
                        .in_task = "resources { cpu = 20 }",
                        .task = "db"};

class Migration : public testing::Test {
protected:
    Migration() { cluster_.start(); }

    struct Location {
        std::string node, machine;
        fs::path folder;
    };
    // Waits until the job's allocation runs on a node other than `before`, and returns its
    // location.
    Location await_start(const std::string& before = "") {
        Location location;
        EXPECT_TRUE(eventually([&] {
            for (const Json& one : server_.allocations("store")) {
                if (text(one, {"ClientStatus"}) != "running" || text(one, {"NodeID"}) == before ||
                    text(one, {"DesiredStatus"}) != "run") {
                    continue;
                }
                const std::string machine = text(one, {"NodeName"});
                location = {text(one, {"NodeID"}), machine,
                            root_ / machine / "data/alloc" / text(one, {"ID"})};
                return fs::exists(location.folder / "alloc/data/sum") &&
                       fs::exists(location.folder / "db/local/starts");
            }
            return false;
        }));
        return location;
    }
    void expect_data(const Location& location, const std::string& starts) {
        const fs::path data = location.folder / "alloc/data";
        std::string output;
        EXPECT_EQ(
            run({"/bin/sh", "-c", "cd " + data.string() + " && sha256sum -c sum"}, root_, output),
            0)
            << output;
        EXPECT_EQ(fs::file_size(data / "rows"), 200'000'000U);
        EXPECT_EQ(fs::hard_link_count(data / "rows"), 2U);
        EXPECT_EQ(fs::read_symlink(data / "deep/link"), "../rows");
        EXPECT_EQ(fs::status(data / "rows").permissions(), fs::perms{0640});
        EXPECT_EQ(content_of(location.folder / "db/local/starts"), starts);
        EXPECT_FALSE(fs::exists(location.folder / "alloc/arrived"));
    }
    Machine& machine(const std::string& name) {
        return cluster_.client(name == "client-1" ? 0 : 1);
    }
    // Returns the peak resident memory of the machine's agent, in MiB.
    [[nodiscard]] std::uint64_t peak_of(const std::string& name) {
        return machine(name).memory_kib("VmHWM") / 1024;
    }

    Cluster cluster_{OnLoopback{.clients = 2}};
    const Machine& server_ = cluster_.server(0);
    const fs::path root_ = cluster_.root();
};

TEST_F(Migration, data_follows_the_allocation_and_an_interrupted_migration_restarts) {
    ASSERT_TRUE(server_.await_leader());
    server_.run_job(store_job.hcl());
    const Location first = await_start();
    ASSERT_TRUE(server_.wait_until_ready(2));
    const std::string other = first.machine == "client-1" ? "client-2" : "client-1";
    const std::uint64_t sender = peak_of(first.machine), receiver = peak_of(other);
    ASSERT_GT(receiver, 0U);
    server_.cli({"node", "drain", "-enable", "-yes", "-detach", first.node});
    const Location second = await_start(first.node);
    ASSERT_EQ(second.machine, other);
    expect_data(second, "started\nstarted\n");
    EXPECT_LT(peak_of(first.machine), sender + 40);
    EXPECT_LT(peak_of(other), receiver + 40);
    const std::string status = server_.cli({"alloc", "status", second.folder.filename()});
    EXPECT_TRUE(mentions(status, "Has taken over the data of allocation")) << status;

    server_.cli({"node", "drain", "-disable", "-yes", first.node});
    server_.cli({"node", "drain", "-enable", "-yes", "-detach", second.node});
    const fs::path allocations = root_ / first.machine / "data/alloc";
    EXPECT_TRUE(eventually([&] {
        for (const auto& one : fs::directory_iterator{allocations}) {
            if (fs::exists(one.path() / "alloc/arriving")) return true;
        }
        return false;
    }));
    machine(first.machine).kill();
    machine(first.machine).start();
    expect_data(await_start(second.node), "started\nstarted\nstarted\n");
}

}  // namespace
}  // namespace drover::agent::cluster
