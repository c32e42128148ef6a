// Tests that only the agent's user can read its data directory. The Raft log and the client state
// contain jobs, which may contain secrets.
#include <gtest/gtest.h>

#include <sys/stat.h>
#include <unistd.h>

#include <map>

#include "tests/e2e/harness/job_file.hpp"
#include "tests/e2e/harness/machine.hpp"

namespace drover::agent::cluster {
namespace {

namespace fs = std::filesystem;

std::string web_service(const std::string& in_task = "") {
    const std::string script = "umask 0; echo told; echo data > local/written; exec sleep 1000";
    return JobFile{.id = "web", .script = script, .in_task = in_task}.hcl();
}

const JobFile called{.id = "called",
                     .script = "cat local/in/payload; exec sleep 1000",
                     .in_job = batch_type + "parameterized { payload = \"required\" }",
                     .in_task = "dispatch_payload { file = \"in/payload\" }"};

class PrivateFiles : public testing::Test {
protected:
    ~PrivateFiles() override {
        if (machine_.runs()) (void)machine_.stop();
    }

    void start(mode_t umask) {
        const mode_t before = ::umask(umask);
        machine_.start();
        ::umask(before);
        ASSERT_TRUE(machine_.wait_until_ready());
    }
    void await_tasks(int count) {
        EXPECT_TRUE(eventually([&] {
            const Json rows = machine_.get("/v1/allocations");
            return std::ranges::count_if(items(rows), [](const Json& row) {
                       return text(row, {"ClientStatus"}) == "running";
                   }) == count;
        }));
    }
    // Returns the path and mode of everything in the data directory that has group or other
    // permissions.
    [[nodiscard]] std::map<std::string, unsigned> open_to_others() const {
        std::map<std::string, unsigned> found;
        const fs::path data = machine_.data();
        const auto look_at = [&](const fs::path& path) {
            struct stat info{};
            if (::lstat(path.c_str(), &info) != 0 || S_ISLNK(info.st_mode)) return;
            if ((info.st_mode & 0077U) != 0) {
                found[path.lexically_relative(data).string()] = info.st_mode & 07777U;
            }
        };
        look_at(data);
        for (auto at = fs::recursive_directory_iterator{data}; at != fs::end(at); ++at) {
            look_at(at->path());
            // An allocation's own directory keeps others out of what its tasks share.
            if (at->path().parent_path() == data / "alloc") at.disable_recursion_pending();
        }
        return found;
    }

    const ScratchFolder folder_;
    Machine machine_{
        "one", folder_.path(),
        server_block("raft_snapshot_threshold = 20") + client_block() + raw_exec_block};
};

TEST_F(PrivateFiles, whatever_the_umask_nothing_of_an_agent_is_readable_for_others) {
    for (const mode_t umask : {0U, 0077U}) {
        start(umask);
        machine_.run_job(web_service());
        machine_.run_job(called.hcl());
        machine_.cli({"job", "dispatch", "-detach", "called", machine_.write("payload", "secret")});
        await_tasks(umask == 0 ? 2 : 3);
        for (std::uint64_t i = 0; i < 40; ++i) {
            (void)machine_.api().register_job(
                register_job("job-" + std::to_string(umask) + "-" + std::to_string(i), 1, 0));
        }
        const fs::path snapshots = machine_.directory() / "data/server/raft/snapshots";
        EXPECT_TRUE(eventually([&] { return !fs::is_empty(snapshots); }));
        auto open = open_to_others();
        EXPECT_EQ(open, (std::map<std::string, unsigned>{})) << "umask " << umask;
        ASSERT_EQ(machine_.stop(), 0);
    }
}

TEST_F(PrivateFiles, loose_permissions_from_an_earlier_release_are_fixed_at_startup) {
    start(0022);
    machine_.run_job(web_service());
    await_tasks(1);
    ASSERT_EQ(machine_.stop(), 0);
    const fs::path data = machine_.data();
    const auto open_up = [](const fs::path& path) {
        fs::permissions(path, fs::is_directory(path) ? fs::perms{0755} : fs::perms{0644});
    };
    open_up(data);
    for (auto at = fs::recursive_directory_iterator{data}; at != fs::end(at); ++at) {
        const auto name = at->path().filename();
        if (name == "executor" || name == "secrets") {  // these are private in every release
            at.disable_recursion_pending();
        } else if (!at->is_symlink() && !at->is_socket()) {
            open_up(at->path());
        }
    }
    start(0022);
    auto open = open_to_others();
    EXPECT_EQ(open, (std::map<std::string, unsigned>{}));
}

TEST_F(PrivateFiles, only_the_tasks_user_can_enter_its_allocation_directory) {
    if (::geteuid() != 0) GTEST_SKIP() << "changing the user needs root";
    start(0022);
    machine_.run_job(web_service("user = \"nobody\""));
    await_tasks(1);
    const auto open = open_to_others();
    EXPECT_EQ(open.at("."), 0711U) << "passage, and no listing";
    EXPECT_EQ(open.at("alloc"), 0711U);
    for (const auto& [path, mode] : open) {
        const auto depth = std::ranges::count(path, '/');
        EXPECT_TRUE(path == "." || path.starts_with("alloc")) << path;
        // A POSIX ACL lets the task's user traverse the allocation directory. Its mask appears as
        // the group's execute bit.
        if (depth == 1) {
            EXPECT_EQ(mode, 0710U) << path;
        }
    }
}

}  // namespace
}  // namespace drover::agent::cluster
