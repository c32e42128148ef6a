// Tests tasks in an allocation's network namespace, and their /etc/hosts and /etc/resolv.conf.
#include <sched.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <csignal>
#include <filesystem>

#include "tests/drivers/isolated.hpp"

namespace drover::drivers {
namespace {

// A network namespace with only a loopback device, kept alive by a child process.
class EmptyNetwork {
public:
    EmptyNetwork() {
        std::array<int, 2> ends{};
        EXPECT_EQ(::pipe(ends.data()), 0);
        holder_ = ::fork();
        if (holder_ == 0) {
            const char result = ::unshare(CLONE_NEWNET) == 0 ? 'y' : 'n';
            (void)!::write(ends[1], &result, 1);
            while (true) ::pause();
        }
        char made = 0;
        EXPECT_EQ(::read(ends[0], &made, 1), 1);
        EXPECT_EQ(made, 'y') << "no network namespace";
        for (const int end : ends) ::close(end);
    }
    EmptyNetwork(const EmptyNetwork&) = delete;
    EmptyNetwork& operator=(const EmptyNetwork&) = delete;
    ~EmptyNetwork() {
        ::kill(holder_, SIGKILL);
        ::waitpid(holder_, nullptr, 0);
    }
    [[nodiscard]] std::string path() const {
        return "/proc/" + std::to_string(holder_) + "/ns/net";
    }

private:
    pid_t holder_ = 0;
};

using TaskNetworkTest = IsolatedTest;

TEST_F(TaskNetworkTest, an_isolated_task_has_the_names_of_its_allocation) {
    const EmptyNetwork network;
    TemporaryDirectory files;
    for (const char* name : {"hosts", "resolv.conf"}) {
        ASSERT_TRUE(replace_file(files.path(), name, std::string{"# own "} + name + "\n",
                                 Durability::process_crash));
        ::chmod((files.path() + "/" + name).c_str(), 0644);
    }
    ScriptTask task{root_.path(),
                    "hostname; cat /etc/hosts /etc/resolv.conf; ls /sys/class/net; tail -n +3 "
                    "/proc/net/dev | wc -l"};
    task.spec.network.namespace_path = network.path();
    task.spec.network.hostname = "web-1";
    task.spec.network.hosts_file = files.path() + "/hosts";
    task.spec.network.resolv_conf = files.path() + "/resolv.conf";
    EXPECT_TRUE(run_to_end(task).succeeded());
    EXPECT_HAS(task.output(), "web-1\n# own hosts\n# own resolv.conf\nlo\n1\n");
}

TEST_F(TaskNetworkTest, a_program_of_the_host_is_in_the_network_as_well) {
    const EmptyNetwork network;
    ScriptTask task{root_.path(), "tail -n +3 /proc/net/dev | wc -l"};
    task.spec.network.namespace_path = network.path();
    RawExec driver{raw_exec_options()};
    ExitCatcher catcher;
    const auto started = driver.start(task.spec, catcher.callback());
    ASSERT_TRUE(started) << started.error().message;
    EXPECT_TRUE(catcher.wait().succeeded());
    EXPECT_EQ(task.output(), "1\n");
    task.spec.network.namespace_path = "/no/such/network";
    task.spec.attempt = 2;
    const auto lost = driver.start(task.spec, [](const TaskExit&) {});
    ASSERT_FALSE(lost);
    EXPECT_HAS(lost.error().message, "cannot join the allocation's network /no/such/network");
}

TEST_F(TaskNetworkTest, hosts_and_resolv_conf_are_mounted_without_etc) {
    const Config options{{"chroot_env", ConfigValue::Object{{"/bin", "/bin"},
                                                            {"/lib", "/lib"},
                                                            {"/lib64", "/lib64"},
                                                            {"/usr", "/usr"},
                                                            {"/etc/ssl", "/etc/ssl"}}}};
    const std::string output = output_of("ls /etc; cat /etc/hosts", {}, "", options);
    EXPECT_EQ(output, "hosts\nresolv.conf\nssl\n" + content_of("/etc/hosts"));
}

TEST_F(TaskNetworkTest, resolv_conf_is_mounted_at_its_symlink_target) {
    TemporaryDirectory host;
    ASSERT_TRUE(replace_file(host.path(), "names", "# given\n", Durability::process_crash));
    ::chmod((host.path() + "/names").c_str(), 0644);
    std::filesystem::create_directory(host.path() + "/etc");
    std::filesystem::create_symlink("../run/resolver/names", host.path() + "/etc/resolv.conf");
    ScriptTask task{root_.path(), "cat /etc/resolv.conf /run/resolver/names"};
    task.spec.network.resolv_conf = host.path() + "/names";
    const Config options{{"chroot_env", ConfigValue::Object{{"/bin", "/bin"},
                                                            {"/lib", "/lib"},
                                                            {"/lib64", "/lib64"},
                                                            {"/usr", "/usr"},
                                                            {host.path() + "/etc", "/etc"}}}};
    (void)run_to_end(task, options);
    EXPECT_EQ(task.output(), "# given\n# given\n");
}

}  // namespace
}  // namespace drover::drivers
