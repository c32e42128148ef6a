// Tests that only the agent's user can read its data directory. The Raft log and the client state
// contain jobs, which may contain secrets.
#include <gtest/gtest.h>

#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <map>

#include "tests/e2e/harness/machine.hpp"

namespace drover::agent::cluster {
namespace {

namespace fs = std::filesystem;

constexpr const char* settings = R"(
server {
  enabled                 = true
  bootstrap_expect        = 1
  raft_snapshot_threshold = 20
}
client { enabled = true }
plugin "raw_exec" {
  config { enabled = true }
}
)";

constexpr const char* service = R"(
job "NAME" {
  group "g" {
    task "t" {
      driver = "raw_exec"
      USER
      config {
        command = "/bin/sh"
        args    = ["-c", "umask 0; echo told; echo data > local/written; exec sleep 1000"]
      }
    }
  }
}
)";

constexpr const char* called = R"(
job "called" {
  type = "batch"
  parameterized { payload = "required" }
  group "g" {
    task "t" {
      driver = "raw_exec"
      dispatch_payload { file = "in/payload" }
      config {
        command = "/bin/sh"
        args    = ["-c", "cat local/in/payload; exec sleep 1000"]
      }
    }
  }
}
)";

std::string replaced(std::string text, const std::string& what, const std::string& by) {
    return text.replace(text.find(what), what.size(), by);
}

class PrivateFiles : public testing::Test {
protected:
    ~PrivateFiles() override {
        if (machine_) (void)machine_->stop();
    }

    void start(mode_t umask) {
        const mode_t before = ::umask(umask);
        if (!machine_) machine_.emplace("one", root_, settings);
        machine_->start();
        ::umask(before);
        ASSERT_TRUE(machine_->wait_until_ready());
    }
    void run_job(const std::string& name, const std::string& text) {
        std::ofstream{root_ / name} << text;
        std::string output;
        ASSERT_EQ(machine_->command({"job", "run", "-detach", root_ / name}, output), 0) << output;
    }
    void await_tasks(std::size_t count) {
        EXPECT_TRUE(eventually([&] {
            Api api = machine_->api();
            const auto rows = api.get("/v1/allocations");
            return rows &&
                   static_cast<std::size_t>(std::ranges::count_if(items(*rows), [](auto& row) {
                       return text(row, {"ClientStatus"}) == "running";
                   })) == count;
        }));
    }
    // Returns the path and mode of everything in the data directory that has group or other
    // permissions.
    [[nodiscard]] std::map<std::string, unsigned> open_to_others() const {
        std::map<std::string, unsigned> found;
        const fs::path data = machine_->directory() / "data";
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
    const fs::path root_ = folder_.path();
    std::optional<Machine> machine_;
};

TEST_F(PrivateFiles, whatever_the_umask_nothing_of_an_agent_is_readable_for_others) {
    for (const mode_t umask : {0U, 0077U}) {
        start(umask);
        run_job("web", replaced(replaced(service, "NAME", "web"), "USER", ""));
        run_job("called", called);
        std::ofstream{root_ / "payload"} << "secret";
        std::string output;
        ASSERT_EQ(
            machine_->command({"job", "dispatch", "-detach", "called", root_ / "payload"}, output),
            0)
            << output;
        await_tasks(umask == 0 ? 2 : 3);
        for (std::uint64_t i = 0; i < 40; ++i) {
            (void)machine_->api().register_job(
                register_job("job-" + std::to_string(umask) + "-" + std::to_string(i), 1, 0));
        }
        const fs::path snapshots = machine_->directory() / "data/server/raft/snapshots";
        EXPECT_TRUE(eventually([&] { return !fs::is_empty(snapshots); }));
        auto open = open_to_others();
        EXPECT_EQ(open, (std::map<std::string, unsigned>{})) << "umask " << umask;
        ASSERT_EQ(machine_->stop(), 0);
    }
}

TEST_F(PrivateFiles, loose_permissions_from_an_earlier_release_are_fixed_at_startup) {
    start(0022);
    run_job("web", replaced(replaced(service, "NAME", "web"), "USER", ""));
    await_tasks(1);
    ASSERT_EQ(machine_->stop(), 0);
    const fs::path data = machine_->directory() / "data";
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
    run_job("web", replaced(replaced(service, "NAME", "web"), "USER", "user = \"nobody\""));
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
