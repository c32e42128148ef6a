// Tests tasks in real containers. The tests are skipped if the runtime cannot be started.
#include "tests/drivers/shared/container/real_engine.hpp"

#include <fcntl.h>
#include <sched.h>

#include "drivers/docker/network_joiner.hpp"
#include "drivers/shared/cgroup/cgroup.hpp"
#include "tests/drivers/listener.hpp"
#include "tests/drivers/shared/container/container_task.hpp"

namespace drover::drivers {
namespace {

class RealContainers : public testing::TestWithParam<const char*> {
protected:
    void SetUp() override {
        auto& one = engines()[GetParam()];
        if (!one) one = std::make_unique<RealRuntime>(GetParam());
        if (!one->why_not().empty()) GTEST_SKIP() << GetParam() << ": " << one->why_not();
        driver = one->driver();
    }
    static void TearDownTestSuite() { engines().clear(); }

    [[nodiscard]] std::unique_ptr<ContainerTask> task(const std::string& script) const {
        auto made = std::make_unique<ContainerTask>(root.path(), "localhost/busy:1");
        made->spec.config["command"] = "sh";
        made->spec.config["args"] = ConfigValue::List{"-c", script};
        made->spec.config["network_mode"] = "none";
        return made;
    }
    static std::map<std::string, std::unique_ptr<RealRuntime>>& engines() {
        static std::map<std::string, std::unique_ptr<RealRuntime>> all;
        return all;
    }

    TemporaryDirectory root;
    std::unique_ptr<ContainerDriver> driver;
    ExitCatcher exits;
};

// Starts a task, and destroys it at the end of the scope even if the test fails.
class Running {
public:
    Running(ContainerDriver& driver, const TaskSpec& spec, const ExitCatcher& exits)
        : driver_{driver} {
        auto started = driver.start(spec, exits.callback());
        EXPECT_TRUE(started.has_value()) << started.error().message;
        if (started) handle = started->handle;
        if (started) address = started->address;
    }
    ~Running() { EXPECT_TRUE(driver_.destroy(handle).has_value()); }

    TaskHandle handle;
    TaskAddress address;

private:
    ContainerDriver& driver_;
};

TEST_P(RealContainers, see_their_folders_and_keep_their_limits) {
    const auto one = task(
        "id -u; cat /conf/text; touch /alloc/data/a /local/b && echo wrote; cat /conf/new 2>&1; "
        "touch /conf/x 2>/dev/null || echo read-only; echo oh >&2; exit 5");
    ASSERT_TRUE(make_directories(one->spec.task_dir + "/local/conf").has_value());
    ASSERT_TRUE(replace_file(one->spec.task_dir + "/local/conf", "text", "told\n",
                             Durability::process_crash));
    ::chmod((one->spec.task_dir + "/local/conf/text").c_str(), 0644);
    one->spec.user = "1234";
    one->spec.limits = {100, {}, 50, 0};
    one->spec.config["volumes"] = ConfigValue::List{"local/conf:/conf:ro"};
    const Running running{*driver, one->spec, exits};
    EXPECT_EQ(exits.wait().exit_code, 5);
    EXPECT_EQ(one->output(),
              "1234\ntold\nwrote\ncat: can't open '/conf/new': No such file or directory\n"
              "read-only\n");
    EXPECT_EQ(one->output("stderr"), "oh\n");
}

TEST_P(RealContainers, report_an_oom_kill) {
    const auto one = task("x=$(dd if=/dev/zero bs=1M count=100 2>/dev/null | tr '\\0' x)");
    one->spec.limits.memory_mib = 20;
    const Running running{*driver, one->spec, exits};
    const TaskExit exit = exits.wait();
    EXPECT_EQ(exit.exit_code, 137);
    EXPECT_TRUE(exit.oom_killed);
}

TEST_P(RealContainers, go_on_without_the_agent) {
    const auto one = task(
        "trap 'echo bye; exit 3' TERM; i=0; while true; do i=$((i+1)); echo $i; usleep 1000; done");
    const auto running = driver->start(one->spec, exits.callback());
    ASSERT_TRUE(running.has_value()) << running.error().message;
    EXPECT_TRUE(eventually([&] { return one->output().contains("\n50\n"); }));
    driver = engines()[GetParam()]->driver();
    EXPECT_EQ(driver->recover(running->handle, exits.callback())->state, Recovered::State::running);
    EXPECT_TRUE(eventually([&] { return one->output().contains("\n200\n"); }));
    EXPECT_TRUE(driver->stop(running->handle, "", patience).has_value());
    EXPECT_EQ(exits.wait().exit_code, 3);
    const std::string output = one->output();
    std::string expected;
    for (int i = 1; expected.size() + 4 < output.size(); ++i) expected += std::to_string(i) + "\n";
    EXPECT_EQ(output, expected + "bye\n");
    EXPECT_TRUE(driver->destroy(running->handle).has_value());
}

TEST_P(RealContainers, lose_no_line_of_a_burst_before_their_end) {
    const auto one = task("seq 1 20000");
    const Running running{*driver, one->spec, exits};
    EXPECT_TRUE(exits.wait().succeeded());
    std::string expected;
    for (int i = 1; i <= 20000; ++i) expected += std::to_string(i) + "\n";
    EXPECT_EQ(one->output().size(), expected.size());
    EXPECT_TRUE(one->output() == expected);
    EXPECT_EQ(one->output("stderr"), "");
}

TEST_P(RealContainers, do_not_start_without_the_source_of_a_bind_mount) {
    driver = engines()[GetParam()]->driver({{"volumes", Config{{"enabled", true}}}});
    const std::string source = root.path() + "/disk";
    const auto one = task("touch /data/x 2>/dev/null || echo read-only");
    for (const std::string& missing : {std::string{"local/conf"}, source}) {
        one->spec.config["mount"] =
            Config{{"type", "bind"}, {"source", missing}, {"target", "/data"}, {"readonly", true}};
        const auto started = driver->start(one->spec, {});
        ASSERT_FALSE(started.has_value()) << missing;
        EXPECT_TRUE(started.error().message.contains(missing));
    }
    EXPECT_NE(::access(source.c_str(), F_OK), 0);
    ASSERT_TRUE(make_directories(source));
    const Running running{*driver, one->spec, exits};
    EXPECT_TRUE(exits.wait().succeeded());
    EXPECT_EQ(one->output(), "read-only\n");
}

TEST_P(RealContainers, stop_by_a_real_time_signal_of_their_image) {
    RuntimeApi engine{{.socket = engines()[GetParam()]->socket()}};
    const Config base{{"Image", "localhost/busy:1"},
                      {"Cmd", ConfigValue::List{"true"}},
                      {"StopSignal", "SIGRTMIN+3"}};
    ASSERT_TRUE(engine.post("/containers/create?name=base", base));
    // Docker takes the stop signal from the container, and Podman from the `changes` parameter.
    std::string commit = "/commit?container=base&repo=localhost%2Finit&tag=1";
    if (GetParam() == std::string_view{"podman"}) commit += "&changes=STOPSIGNAL%20SIGRTMIN%2B3";
    const auto made = engine.post(commit, Config{});
    EXPECT_TRUE(engine.remove("/containers/base"));
    ASSERT_TRUE(made) << made.error().message;
    const auto one =
        task("trap 'exit 3' 37; trap 'exit 4' TERM; echo ready; while :; do usleep 10000; done");
    one->spec.config["image"] = "localhost/init:1";
    const Running running{*driver, one->spec, exits};
    EXPECT_TRUE(eventually([&] { return one->output() == "ready\n"; }));
    EXPECT_TRUE(driver->stop(running.handle, "", patience));
    EXPECT_EQ(exits.wait().exit_code, 3);
}

TEST_P(RealContainers, keep_off_the_cores_that_another_has_reserved) {
    const std::string groups = "drover-test-" + std::to_string(::getpid()) + "-cores";
    cpu_set_t usable;
    ASSERT_EQ(::sched_getaffinity(0, sizeof usable, &usable), 0);
    if (!CPU_ISSET(0, &usable) || !CPU_ISSET(1, &usable)) GTEST_SKIP() << "needs cores 0 and 1";
    if (!CgroupTree{groups}.check()) GTEST_SKIP() << "needs control groups";
    const auto shared = task("sleep 1000");
    const auto reserving = task("sleep 1000");
    shared->spec.control_groups = reserving->spec.control_groups = groups;
    reserving->spec.limits.cores = {1};
    if (join_core_partition(shared->spec).empty()) GTEST_SKIP() << "needs the controller cpuset";
    const Running running{*driver, shared->spec, exits};
    const auto pid = static_cast<pid_t>(driver->inspect(running.handle).value().pid);
    const auto may_use_core = [&] {
        return ::sched_getaffinity(pid, sizeof usable, &usable) == 0 && CPU_ISSET(1, &usable);
    };
    {
        const Running other{*driver, reserving->spec, exits};
        EXPECT_TRUE(eventually([&] { return !may_use_core(); }));
    }
    EXPECT_TRUE(eventually(may_use_core));
}

TEST_P(RealContainers, support_alloc_exec) {
    const auto one = task("sleep 1000");
    const Running running{*driver, one->spec, exits};
    const Listener heard;
    auto session =
        driver->exec(running.handle, {{"sh", "-c", "cat; exit 7"}, false}, heard.receiver());
    ASSERT_TRUE(session.has_value()) << session.error().message;
    (*session)->write("hello");
    (*session)->close_input();
    EXPECT_EQ(heard.end().value_or(-1), 7);
    EXPECT_EQ(heard.output(), "hello");
    EXPECT_EQ(heard.errors(), "");

    const Listener shown;
    // Podman applies a new size after it has answered the request.
    const char* script = "read x; until stty size | grep '33 99'; do usleep 10000; done";
    session = driver->exec(running.handle, {{"sh", "-c", script}, true}, shown.receiver());
    ASSERT_TRUE(session.has_value()) << session.error().message;
    (*session)->resize(33, 99);
    (*session)->write("\n");
    EXPECT_TRUE(shown.end());
    EXPECT_TRUE(shown.output().contains("33 99")) << shown.output();
}

TEST_P(RealContainers, join_the_network_of_their_allocation) {
    const std::string network = root.path() + "/network";
    ASSERT_EQ(std::system(("touch " + network + " && unshare --net=" + network + " true").c_str()),
              0);
    struct stat info{};
    ASSERT_EQ(::stat(network.c_str(), &info), 0);
    const auto one = task("readlink /proc/self/ns/net; exec sleep 1000");
    one->spec.config.erase("network_mode");
    one->spec.network.mode = "bridge";
    one->spec.network.namespace_path = network;
    RuntimeApi engine{{.socket = engines()[GetParam()]->socket()}};
    const auto containers = [&] {
        const ConfigValue all = engine.get("/containers/json?all=1").value();
        return list_in(all, {}).size();
    };
    const std::size_t before = containers();
    // leave a stale helper, as a killed agent would
    if (GetParam() == std::string_view{"docker"}) {
        EXPECT_TRUE(start_network_joiner(engine, one->spec, "localhost/busy:1", root.path()));
    }
    {
        const Running running{*driver, one->spec, exits};
        EXPECT_TRUE(eventually([&] { return one->output().ends_with("\n"); }));
        EXPECT_EQ(one->output(), "net:[" + std::to_string(info.st_ino) + "]\n");
        if (GetParam() == std::string_view{"docker"}) {
            const auto stats =
                engine.get("/containers/" + one->container() + "/stats?stream=0&one-shot=1");
            EXPECT_GT(number_in(stats.value_or(ConfigValue{}), {"memory_stats", "usage"}), 0);
        }
    }
    EXPECT_EQ(containers(), before);
    EXPECT_EQ(std::system(("umount " + network).c_str()), 0);
}

TEST_P(RealContainers, report_their_address_in_a_user_defined_network) {
    RuntimeApi engine{{.socket = engines()[GetParam()]->socket()}};
    const auto made =
        engine.post("/networks/create", ConfigValue::Object{{"Name", "own"}, {"Internal", true}});
    ASSERT_TRUE(made) << made.error().message;
    {
        const auto one = task("cat /sys/class/net/eth0/address; sleep 600");
        one->spec.config["network_mode"] = "own";
        one->spec.config["mac_address"] = "02:00:00:00:00:07";
        const Running running{*driver, one->spec, exits};
        EXPECT_TRUE(eventually([&] { return one->output() == "02:00:00:00:00:07\n"; }));
        EXPECT_NE(running.address.address, "");
        EXPECT_TRUE(running.address.is_advertised);
        const auto again = driver->attach(one->spec, exits.callback());
        EXPECT_EQ(again.value().value().address.address, running.address.address);
    }
    EXPECT_TRUE(engine.remove("/networks/own"));
}

TEST_P(RealContainers, have_their_own_names_in_the_network_of_their_allocation) {
    const std::string network = root.path() + "/network";
    ASSERT_EQ(std::system(("touch " + network + " && unshare --net=" + network + " true").c_str()),
              0);
    ASSERT_TRUE(replace_file(root.path(), "hosts", "10.0.0.2 shop\n", Durability::process_crash));
    ASSERT_TRUE(replace_file(root.path(), "resolv", "nameserver 10.0.0.1\nsearch a\n",
                             Durability::process_crash));
    const auto one = task("hostname; cat /etc/hosts /etc/resolv.conf");
    one->spec.user = "1234";
    one->spec.config.erase("network_mode");
    one->spec.config["extra_hosts"] = ConfigValue::List{"db:10.0.0.3", "six:::1"};
    one->spec.config["dns_servers"] = ConfigValue::List{"10.0.0.53"};
    one->spec.network = {"bridge", network, "shop", root.path() + "/hosts", root.path() + "/resolv",
                         {}};
    {
        const Running running{*driver, one->spec, exits};
        EXPECT_EQ(exits.wait().exit_code, 0) << one->output("stderr");
        EXPECT_EQ(one->output(),
                  "shop\n10.0.0.2 shop\n10.0.0.3 db\n::1 six\nsearch a\nnameserver 10.0.0.53\n");
    }
    EXPECT_EQ(std::system(("umount " + network).c_str()), 0);
}

TEST_P(RealContainers, cannot_forge_the_records_of_drivers) {
    const auto one = task(
        "cd /task; touch own && echo wrote; ls container; "
        "for d in container executor; do mkdir $d/9 || mv $d gone || echo $d is safe; done");
    one->spec.config["volumes"] = ConfigValue::List{".:/task"};
    const Running running{*driver, one->spec, exits};
    EXPECT_EQ(exits.wait().exit_code, 0);
    EXPECT_EQ(one->output(), "wrote\ncontainer is safe\nexecutor is safe\n");
}

TEST_P(RealContainers, are_reached_over_tls_with_a_certificate_only) {
    if (GetParam() != std::string_view{"docker"}) GTEST_SKIP() << "Podman's API has no TLS";
    const RealRuntime& engine = *engines()[GetParam()];
    // The pool ends with its last user. The next one starts its threads in the other namespace.
    driver.reset();
    const auto inside = [&] {
        const UniqueFd network{::open(engine.network().c_str(), O_RDONLY | O_CLOEXEC)};
        ASSERT_EQ(::setns(network.get(), CLONE_NEWNET), 0);
        Config options = engine.tls_options();
        Docker docker{*docker_options_of(options)};
        const auto one = task("sleep 1000");
        const Running running{docker, one->spec, exits};
        const Listener heard;
        auto session = docker.exec(running.handle, {{"wc", "-c"}, false}, heard.receiver());
        ASSERT_TRUE(session.has_value()) << session.error().message;
        (*session)->write(std::string(3'000'000, 'x'));
        (*session)->close_input();
        EXPECT_TRUE(heard.end());
        EXPECT_EQ(heard.output(), "3000000\n");
        EXPECT_EQ(heard.errors(), "");
        options["tls"] = Config{{"ca", text_in(options, {"tls", "ca"})}};
        EXPECT_EQ(Docker{*docker_options_of(options)}.fingerprint().health,
                  DriverFingerprint::Health::undetected);
    };
    std::thread{inside}.join();
}

INSTANTIATE_TEST_SUITE_P(Engines, RealContainers, testing::Values("docker", "podman"),
                         [](const auto& info) { return std::string{info.param}; });

}  // namespace
}  // namespace drover::drivers
