// Tests `alloc exec` and job actions through each agent of a cluster: the task's own node, the
// server (which forwards to that node), and another node (which forwards to the server).
#include <gtest/gtest.h>
#include <poll.h>
#include <pty.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <filesystem>

#include "engine/base/strings.hpp"
#include "tests/e2e/harness/cluster.hpp"
#include "tests/e2e/harness/job_file.hpp"

namespace drover::agent::cluster {
namespace {

namespace fs = std::filesystem;

const JobFile web_job{.id = "web",
                      .script = "echo ready; exec sleep 3600",
                      .in_task = R"(
      env { COLOUR = "blue" }
      resources { cpu = 20 }
      action "greet" {
        command = "/bin/sh"
        args    = ["-c", "echo hello $COLOUR; exit 4"]
      })",
                      .group = "web",
                      .task = "server"};

// Runs a command on a pseudo-terminal, as an interactive user would.
class TerminalSession {
public:
    explicit TerminalSession(std::vector<std::string> command) {
        std::vector<char*> arguments;
        for (auto& one : command) arguments.push_back(one.data());
        arguments.push_back(nullptr);
        winsize size{31, 97, 0, 0};
        pid_ = ::forkpty(&terminal_, nullptr, nullptr, &size);
        if (pid_ == 0) {
            ::execv(arguments[0], arguments.data());
            ::_exit(127);
        }
        ::tcgetattr(terminal_, &before_);
    }
    ~TerminalSession() {
        ::kill(pid_, SIGKILL);
        ::waitpid(pid_, nullptr, WNOHANG);
        ::close(terminal_);
    }
    TerminalSession(const TerminalSession&) = delete;
    TerminalSession& operator=(const TerminalSession&) = delete;

    void type(const std::string& keys) const {
        (void)!::write(terminal_, keys.data(), keys.size());
    }
    [[nodiscard]] bool sees(const std::string& text) {
        return eventually([&] {
            read();
            return seen_.contains(text);
        });
    }
    [[nodiscard]] int exit_code() {
        int status = -1;
        const bool ended = eventually([&] {
            read();
            return ::waitpid(pid_, &status, WNOHANG) == pid_;
        });
        return ended && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
    }
    void resize(unsigned short rows, unsigned short columns) const {
        const winsize size{rows, columns, 0, 0};
        ::ioctl(terminal_, TIOCSWINSZ, &size);
    }
    [[nodiscard]] bool is_restored() const {
        termios now{};
        ::tcgetattr(terminal_, &now);
        return now.c_lflag == before_.c_lflag && now.c_iflag == before_.c_iflag &&
               now.c_oflag == before_.c_oflag;
    }
    [[nodiscard]] const std::string& seen() const { return seen_; }

private:
    void read() {
        pollfd waited{terminal_, POLLIN, 0};
        std::array<char, 4096> buffer{};
        while (::poll(&waited, 1, 0) > 0 && (waited.revents & POLLIN) != 0) {
            const ssize_t count = ::read(terminal_, buffer.data(), buffer.size());
            if (count <= 0) return;
            seen_.append(buffer.data(), static_cast<std::size_t>(count));
        }
    }

    int terminal_ = -1;
    pid_t pid_ = -1;
    termios before_{};
    std::string seen_;
};

class AllocExec : public testing::Test {
protected:
    static void SetUpTestSuite() {
        if (::geteuid() != 0) GTEST_SKIP() << "raw_exec tasks need root";
        site_ = new Site;
    }
    static void TearDownTestSuite() { delete site_; }

    struct Site {
        Site() {
            cluster.start();
            const Machine& server = cluster.server(0);
            EXPECT_TRUE(server.await_leader());
            server.run_job(web_job.hcl());
            EXPECT_TRUE(server.await_allocations("web", 1, R"("ClientStatus":"running")"));
            allocation = text(server.first_allocation("web"), {"ID"});
        }

        Cluster cluster{OnLoopback{.clients = 2}};
        const fs::path root = cluster.root();
        std::string allocation;
    };

    static std::vector<std::string> exec(const Machine& machine,
                                         const std::vector<std::string>& rest) {
        std::vector<std::string> command{DROVER_PROGRAM, "alloc", "exec",
                                         "-address=" + machine.url(), "-job"};
        command.insert(command.end(), rest.begin(), rest.end());
        return command;
    }
    static int run_at(const Machine& machine, const std::vector<std::string>& rest,
                      std::string& output) {
        return run(exec(machine, rest), site_->root, output);
    }
    static std::size_t processes_of(const std::string& text) {
        std::string output;
        (void)run({"/usr/bin/pgrep", "-c", "-f", "-x", text}, site_->root, output);
        return std::stoul(output);
    }

    static inline Site* site_ = nullptr;
};

TEST_F(AllocExec, works_through_every_agent_and_returns_the_exit_code) {
    for (const Machine* machine : site_->cluster.machines()) {
        std::string output;
        EXPECT_EQ(
            run_at(*machine, {"web", "sh", "-c", "echo $COLOUR; echo err >&2; exit 7"}, output), 7)
            << machine->name() << ": " << output;
        EXPECT_EQ(output, "blue\nerr\n") << machine->name();
    }
}

TEST_F(AllocExec, large_input_and_output_arrive_unchanged) {
    for (const Machine* machine : site_->cluster.machines()) {
        const fs::path input = site_->root / "input", back = site_->root / "back";
        std::string output;
        ASSERT_EQ(run({"/bin/sh", "-c", "head -c 20000001 /dev/urandom > " + input.string()},
                      site_->root, output),
                  0);
        const std::string command = joined(exec(*machine, {"web", "cat"}), " ");
        EXPECT_EQ(run({"/bin/sh", "-c",
                       command + " < " + input.string() + " > " + back.string() + " && cmp " +
                           input.string() + " " + back.string()},
                      site_->root, output),
                  0)
            << machine->name() << ": " << output;
    }
}

TEST_F(AllocExec, uses_and_restores_the_callers_terminal) {
    for (const Machine* machine : site_->cluster.machines()) {
        TerminalSession session{exec(*machine, {"web", "sh"})};
        session.type("stty size; tty\r");
        EXPECT_TRUE(session.sees("31 97")) << session.seen();
        EXPECT_TRUE(session.sees("/dev/pts/")) << session.seen();
        EXPECT_FALSE(session.is_restored()) << "every key is for the command";
        session.resize(40, 120);
        session.type("sleep 0.2; stty size\r");
        EXPECT_TRUE(session.sees("40 120")) << session.seen();
        session.type("exit 9\r");
        EXPECT_EQ(session.exit_code(), 9) << session.seen();
        EXPECT_TRUE(session.is_restored());
    }
}

TEST_F(AllocExec, kills_the_command_when_the_caller_disconnects) {
    for (const Machine* machine : site_->cluster.machines()) {
        {
            TerminalSession session{exec(*machine, {"web", "sleep", "4711"})};
            ASSERT_TRUE(eventually([] { return processes_of("sleep 4711") == 1; }));
            session.type("~.");
            EXPECT_EQ(session.exit_code(), 1) << session.seen();
            EXPECT_TRUE(session.is_restored());
        }
        EXPECT_TRUE(eventually([] { return processes_of("sleep 4711") == 0; })) << machine->name();
        {
            const Process killed{exec(*machine, {"web", "sleep", "4711"}), site_->root / "killed"};
            ASSERT_TRUE(eventually([] { return processes_of("sleep 4711") == 1; }));
        }
        EXPECT_TRUE(eventually([] { return processes_of("sleep 4711") == 0; })) << machine->name();
    }
}

TEST_F(AllocExec, reports_an_unknown_command_or_task_in_one_line) {
    struct Row {
        std::vector<std::string> arguments;
        const char* expected;
    };
    for (const Row& row :
         {Row{{"web", "no-such-thing"}, "the task has no command \"no-such-thing\""},
          Row{{"-task=other", "web", "true"}, "unknown task name \"other\""}}) {
        std::string output;
        EXPECT_EQ(run_at(site_->cluster.client(1), row.arguments, output), 1);
        EXPECT_TRUE(output.contains(row.expected)) << output;
        EXPECT_EQ(std::count(output.begin(), output.end(), '\n'), 1) << output;
    }
}

TEST_F(AllocExec, lists_and_runs_job_actions) {
    for (const Machine* machine : site_->cluster.machines()) {
        const std::string output = machine->cli({"job", "action", "-job=web"});
        EXPECT_TRUE(output.contains("greet   web         server")) << output;
        EXPECT_EQ(machine->cli({"job", "action", "-job=web", "greet"}, 4), "hello blue\n");
    }
}

TEST_F(AllocExec, every_agent_reports_resource_usage) {
    const Json allocation =
        site_->cluster.server(0).json("GET", "/v1/allocation/" + site_->allocation);
    const std::string node = text(allocation, {"NodeID"});
    for (const Machine* machine : site_->cluster.machines()) {
        SCOPED_TRACE(machine->name());
        const Json use =
            machine->json("GET", "/v1/client/allocation/" + site_->allocation + "/stats");
        EXPECT_GT(number(use, {"Tasks", "server", "ResourceUsage", "MemoryStats", "RSS"}), 0U);
        const Json host = machine->json("GET", "/v1/client/stats?node_id=" + node);
        EXPECT_GT(number(host, {"Memory", "Total"}), 0U);
    }
}

// This test must run last, because it stops the shared job.
TEST_F(AllocExec, zz_ends_with_an_error_when_the_task_stops) {
    std::string output;
    Process follower{{DROVER_PROGRAM, "alloc", "logs", "-f", "-job",
                      "-address=" + site_->cluster.client(0).url(), "web"},
                     site_->root / "followed"};
    TerminalSession session{exec(site_->cluster.client(1), {"web", "sleep", "4712"})};
    ASSERT_TRUE(eventually([] { return processes_of("sleep 4712") == 1; }));
    ASSERT_EQ(site_->cluster.server(0).command({"job", "stop", "-detach", "web"}, output), 0);
    EXPECT_EQ(session.exit_code(), 1);
    EXPECT_TRUE(session.sees("the task has ended, and the command with it")) << session.seen();
    EXPECT_TRUE(session.is_restored());
    EXPECT_TRUE(eventually([&] { return !follower.runs(); })) << "its output has an end, too";
    EXPECT_EQ(follower.exit_code(), 0);
    EXPECT_EQ(content_of(site_->root / "followed"), "ready\n");
}

}  // namespace
}  // namespace drover::agent::cluster
