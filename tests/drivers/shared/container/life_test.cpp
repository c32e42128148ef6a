// Tests a container task's lifecycle, failures and cleanup against a fake runtime.
#include <fcntl.h>
#include <sys/stat.h>

#include "tests/drivers/shared/container/container_task.hpp"
#include "tests/drivers/shared/container/fake_runtime.hpp"

namespace drover::drivers {
namespace {

class ContainerLife : public testing::Test {
protected:
    ContainerLife() { engine.images["busy:1"] = R"({"Id":"sha256:1"})"; }

    [[nodiscard]] std::unique_ptr<Docker> driver(Config options = {}) const {
        options["endpoint"] = "unix://" + socket;
        auto read = docker_options_of(options);
        EXPECT_TRUE(read.has_value()) << read.error().message;
        return std::make_unique<Docker>(std::move(*read));
    }

    TemporaryDirectory root;
    std::string socket = root.path() + "/engine.sock";
    FakeRuntime engine{socket};
    ContainerTask task{root.path()};
    ExitCatcher exits;
};

constexpr const char* early = "2026-12-24T10:00:01.000000001Z";
constexpr const char* late = "2026-12-24T10:00:07.5Z";

TEST_F(ContainerLife, runs_prints_and_ends) {
    const auto docker = driver();
    const auto started = docker->start(task.spec, exits.callback());
    ASSERT_TRUE(started.has_value()) << started.error().message;
    engine.print(task.container(), {false, early, "hello\n"});
    engine.print(task.container(), {true, early, "oh\n"});
    EXPECT_TRUE(eventually([&] { return task.output() == "hello\n"; }));
    EXPECT_EQ(docker->inspect(started->handle)->state, TaskStatus::State::running);
    engine.print(task.container(), {false, late, "bye"});
    engine.end(task.container(), 7);
    const TaskExit exit = exits.wait();
    EXPECT_EQ(exit.exit_code, 7);
    EXPECT_FALSE(exit.oom_killed);
    EXPECT_EQ(task.output(), "hello\nbye") << "all of it is there before the end is told";
    EXPECT_EQ(task.output("stderr"), "oh\n");
    EXPECT_TRUE(docker->destroy(started->handle).has_value());
    EXPECT_EQ(engine.container_count(), 0U);
}

TEST_F(ContainerLife, joining_a_task_that_has_not_started_is_recoverable) {
    engine.answer_with("/containers/create", 500, R"({"message":"no such container"})");
    EXPECT_FALSE(is_recoverable(driver()->start(task.spec, {}).error()));
    task.spec.config["network_mode"] = "task:db";
    EXPECT_TRUE(is_recoverable(driver()->start(task.spec, {}).error()));
}

TEST_F(ContainerLife, an_oom_kill_is_reported_only_if_the_task_failed) {
    const auto docker = driver();
    for (const int code : {0, 137}) {
        ContainerTask one{root.path()};
        ExitCatcher its_exits;
        ASSERT_TRUE(docker->start(one.spec, its_exits.callback()).has_value());
        engine.end(one.container(), code, true);
        EXPECT_EQ(its_exits.wait().oom_killed, code != 0);
    }
}

TEST_F(ContainerLife, the_same_attempt_twice_is_one_container) {
    const auto docker = driver();
    ExitCatcher first;
    ExitCatcher second;
    ASSERT_TRUE(docker->start(task.spec, first.callback()).has_value());
    const auto again = driver()->start(task.spec, second.callback());
    ASSERT_TRUE(again.has_value()) << again.error().message;
    EXPECT_EQ(engine.count("POST", "/containers/create"), 1);

    task.spec.attempt = 2;
    ASSERT_TRUE(docker->start(task.spec, second.callback()).has_value());
    EXPECT_EQ(engine.count("POST", "/containers/create"), 2);
    EXPECT_EQ(engine.container_count(), 1U) << "the earlier one is gone";
}

TEST_F(ContainerLife, a_start_waits_for_the_removal_of_the_attempt_before) {
    int refused = 0;
    engine.on_request = [&](const FakeRuntime::Request& request, FakeRuntime::Reply& reply) {
        if (request.method != "DELETE" || ++refused > 2) return false;
        reply.end(409, R"({"message":"removal of container web is already in progress"})");
        return true;
    };
    const auto docker = driver();
    ASSERT_TRUE(docker->start(task.spec, exits.callback()).has_value());
    task.spec.attempt = 2;
    const auto again = docker->start(task.spec, exits.callback());
    ASSERT_TRUE(again.has_value()) << again.error().message;
    EXPECT_EQ(engine.container_count(), 1U);
}

// A slow runtime creates the container that a killed agent requested, just after the next agent has
// looked for it.
TEST_F(ContainerLife, a_container_that_comes_late_is_replaced) {
    bool has_come = false;
    engine.on_request = [&](const FakeRuntime::Request& request, FakeRuntime::Reply&) {
        if (request.path != "/containers/create" || std::exchange(has_come, true)) return false;
        RuntimeClient killed{{.socket = socket}};
        const auto made = killed.call(
            {.method = "POST", .path = request.path + "?" + request.query, .body = request.body});
        EXPECT_TRUE(made && made->status == 201);
        return false;
    };
    const auto started = driver()->start(task.spec, {});
    ASSERT_TRUE(started.has_value()) << started.error().message;
    EXPECT_EQ(engine.container_count(), 1U);
    EXPECT_EQ(engine.container(task.container()).status, "running");
}

TEST_F(ContainerLife, reattaching_does_not_duplicate_output) {
    const auto docker = driver();
    ASSERT_TRUE(docker->start(task.spec, exits.callback()).has_value());
    std::string expected;
    std::thread printer{[&] {
        for (int i = 0; i < 2000; ++i) {
            const std::string line = std::to_string(i) + "\n";
            engine.print(task.container(), {false, i < 700 ? early : late, line});
            expected += line;
        }
    }};
    for (int i = 0; i < 10; ++i) {
        EXPECT_TRUE(docker->start(task.spec, exits.callback()).has_value());
    }
    printer.join();
    engine.end(task.container(), 0);
    EXPECT_EQ(exits.wait().exit_code, 0);
    EXPECT_EQ(task.output(), expected);
}

TEST_F(ContainerLife, an_agent_that_comes_back_loses_and_doubles_no_output) {
    TaskHandle handle;
    {
        const auto docker = driver();
        const auto started = docker->start(task.spec, exits.callback());
        ASSERT_TRUE(started.has_value());
        handle = started->handle;
        for (const char* text : {"1\n", "2\n"})
            engine.print(task.container(), {false, early, text});
        EXPECT_TRUE(eventually([&] { return task.output() == "1\n2\n"; }));
    }
    engine.print(task.container(), {false, early, "3\n"});
    engine.print(task.container(), {false, late, "4\n"});
    const auto docker = driver();
    const auto found = docker->recover(handle, exits.callback());
    ASSERT_TRUE(found.has_value());
    EXPECT_EQ(found->state, Recovered::State::running);
    EXPECT_TRUE(eventually([&] { return task.output() == "1\n2\n3\n4\n"; })) << task.output();
    engine.end(task.container(), 0);
    EXPECT_EQ(exits.wait().exit_code, 0);
    EXPECT_EQ(task.output(), "1\n2\n3\n4\n");
    EXPECT_EQ(exits.count(), 1U);
}

TEST_F(ContainerLife, output_of_a_long_absence_is_copied_or_reported_missing) {
    for (const bool is_rotated : {false, true}) {
        ContainerTask one{root.path()};
        TaskHandle handle;
        {
            const auto docker = driver();
            handle = docker->start(one.spec, {}).value().handle;
            engine.print(one.container(), {false, early, "first\n"});
            EXPECT_TRUE(eventually([&] { return one.output() == "first\n"; }));
        }
        engine.stop();
        if (is_rotated) engine.drop_output(one.container());
        std::string expected = "first\n";
        for (int i = 0; i < 1500; ++i) {  // more than the 1000-line tail
            engine.print(one.container(), {false, late, std::to_string(i) + "\n"});
            expected += std::to_string(i) + "\n";
        }
        engine.end(one.container(), 0);
        engine.start();
        ExitCatcher its_exits;
        std::string event;
        const auto docker = driver();
        docker->watch_output(handle, [&](const std::string& message) { event += message; });
        ASSERT_TRUE(docker->recover(handle, its_exits.callback()));
        EXPECT_TRUE(its_exits.wait().succeeded());
        EXPECT_EQ(event.starts_with("Output of up to "), is_rotated) << event;
        EXPECT_EQ(one.output(), expected);
        const std::string notice = std::string{"drover: output is missing before "} + late +
                                   ": the container runtime rotated its log before the agent "
                                   "read it\n";
        EXPECT_EQ(one.output("stderr"), is_rotated ? notice : "");
    }
}

TEST_F(ContainerLife, a_task_is_gone_after_a_reboot_although_the_engine_is_away) {
    const TaskHandle handle = driver()->start(task.spec, {}).value().handle;
    const std::string folder = task.spec.task_dir + "/container/1";
    engine.stop();
    EXPECT_EQ(driver()->recover(handle, {})->state, Recovered::State::running);
    ASSERT_TRUE(replace_file(folder, "process", "0 0 0 earlier-boot\n", Durability::process_crash));
    const auto found = driver()->recover(handle, {});
    EXPECT_EQ(found->state, Recovered::State::gone);
    EXPECT_TRUE(found->reason.starts_with("the host was restarted")) << found->reason;
    // Release 0.3.0 did not write the process file.
    ASSERT_TRUE(remove_tree(folder + "/process"));
    EXPECT_EQ(driver()->recover(handle, {})->state, Recovered::State::running);
    const std::array<timespec, 2> long_ago{};
    ASSERT_EQ(::utimensat(AT_FDCWD, folder.c_str(), long_ago.data(), 0), 0);
    EXPECT_EQ(driver()->recover(handle, {})->state, Recovered::State::gone);
}

TEST_F(ContainerLife, a_task_fails_if_its_process_has_ended_and_the_engine_stays_away) {
    const TaskHandle handle = driver()->start(task.spec, {}).value().handle;
    engine.stop();
    // No process has this PID and this start time.
    ASSERT_TRUE(replace_file(task.spec.task_dir + "/container/1", "process",
                             std::to_string(::getpid()) + " 1 1 " + boot_id(),
                             Durability::process_crash));
    auto options = docker_options_of({{"endpoint", socket}}).value();
    options.containers.exit_timeout = {};
    Docker docker{options};
    ASSERT_TRUE(docker.recover(handle, exits.callback()));
    EXPECT_TRUE(exits.wait().error.starts_with("the container has ended"));
}

TEST_F(ContainerLife, the_api_version_is_negotiated_and_again_after_an_upgrade) {
    std::atomic<bool> is_upgraded{false};
    engine.on_request = [&](const FakeRuntime::Request& request, FakeRuntime::Reply& reply) {
        if (!is_upgraded) {
            EXPECT_EQ(request.version, request.path == "/version" ? "" : "1.41");
            return false;
        }
        if (request.path == "/version") {
            reply.end(200, R"({"ApiVersion":"1.52","MinAPIVersion":"1.44"})");
        } else if (request.version != "1.47") {
            reply.end(400, R"({"message":"client version 1.41 is too old"})");
        }
        return request.version != "1.47";
    };
    const auto docker = driver();
    for (const bool upgrades : {false, true}) {
        is_upgraded = upgrades;
        ContainerTask one{root.path()};
        one.spec.config["mac_address"] = "02:00:00:00:00:07";
        const auto started = docker->start(one.spec, {});
        ASSERT_TRUE(started.has_value()) << started.error().message;
        const ConfigValue body = engine.container(one.container()).order;
        EXPECT_EQ(text_in(body, {"NetworkingConfig", "EndpointsConfig", "default", "MacAddress"}),
                  "02:00:00:00:00:07");
        EXPECT_EQ(text_in(body, {"MacAddress"}).empty(), upgrades);
        EXPECT_TRUE(docker->destroy(started->handle));
    }
    engine.stop();  // on_request refers to local variables
}

TEST_F(ContainerLife, goes_on_when_the_engine_was_away) {
    const auto docker = driver();
    ASSERT_TRUE(docker->start(task.spec, exits.callback()).has_value());
    engine.print(task.container(), {false, early, "before\n"});
    EXPECT_TRUE(eventually([&] { return task.output() == "before\n"; }));
    engine.stop();
    engine.print(task.container(), {false, late, "meanwhile\n"});
    engine.start();
    EXPECT_TRUE(eventually([&] { return task.output() == "before\nmeanwhile\n"; }));
    EXPECT_EQ(exits.count(), 0U);
    engine.end(task.container(), 3);
    EXPECT_EQ(exits.wait().exit_code, 3);
}

TEST_F(ContainerLife, a_container_that_somebody_removed_is_a_failure) {
    auto docker = driver();
    const auto started = docker->start(task.spec, exits.callback());
    ASSERT_TRUE(started.has_value());
    EXPECT_TRUE(driver()->destroy(started->handle).has_value());
    EXPECT_TRUE(exits.wait().error.contains("removed"));
    docker = driver();
    EXPECT_EQ(docker->recover(started->handle, exits.callback())->state, Recovered::State::gone);
}

TEST_F(ContainerLife, a_stop_sends_the_signal_and_then_kills) {
    const auto docker = driver();
    const auto started = docker->start(task.spec, exits.callback());
    ASSERT_TRUE(started.has_value());
    EXPECT_TRUE(docker->signal(started->handle, "hup").has_value());
    EXPECT_TRUE(docker->stop(started->handle, "", std::chrono::milliseconds{50}).has_value());
    EXPECT_EQ(exits.wait().exit_code, 137);
    EXPECT_EQ(engine.container(task.container()).signals, "SIGHUP SIGTERM SIGKILL ");
    EXPECT_EQ(docker->signal(started->handle, "hup").error().code, Errc::not_found);
    EXPECT_TRUE(docker->stop(started->handle, "", {}).has_value()) << "it has ended already";
}

TEST_F(ContainerLife, a_start_that_the_engine_fails_at_is_tried_again_unless_the_job_is_wrong) {
    const auto docker = driver();
    const std::vector<std::pair<std::string, bool>> messages{
        {"runc create failed: context deadline exceeded", true},
        {"exec: \\\"serve\\\": executable file not found in $PATH", false}};
    for (const auto& [message, again] : messages) {
        engine.answer_with("/start", 500, R"({"message":")" + message + R"("})");
        ContainerTask one{root.path()};
        const auto started = docker->start(one.spec, {});
        ASSERT_FALSE(started.has_value());
        EXPECT_EQ(is_recoverable(started.error()), again) << started.error().message;
        EXPECT_EQ(engine.container_count(), 0U) << "what did not start is gone";
    }
}

TEST_F(ContainerLife, a_response_that_is_not_json_is_an_error) {
    engine.answer_with("/containers/create", 201, "<html>");
    const auto started = driver()->start(task.spec, {});
    ASSERT_FALSE(started.has_value());
    EXPECT_TRUE(started.error().message.contains("is not JSON"));
}

TEST_F(ContainerLife, a_runtime_that_starts_late_is_detected) {
    engine.stop();
    const auto docker = driver();
    using Health = DriverFingerprint::Health;
    EXPECT_EQ(docker->fingerprint().health, Health::undetected);
    const auto started = docker->start(task.spec, {});
    ASSERT_FALSE(started.has_value());
    EXPECT_TRUE(is_recoverable(started.error())) << started.error().message;
    engine.start();
    const auto found = docker->fingerprint();
    EXPECT_EQ(found.health, Health::healthy);
    EXPECT_EQ(found.attributes.at("driver.docker.version"), "1.2.3");
}

// An agent that was killed while removing its last container restarts with no tasks, and must still
// sweep.
TEST_F(ContainerLife, dangling_containers_are_removed_on_an_idle_node) {
    const auto dangling = Config{{"period", "50ms"}, {"creation_grace", "0s"}};
    const auto docker = driver({{"gc", Config{{"dangling_containers", dangling}}}});
    docker->serve_node("this-node");
    engine.answer_with("/containers/json", 200, R"([{"Id":"stranger","Created":1}])");
    EXPECT_TRUE(eventually([&] { return engine.count("DELETE", "/containers/stranger") > 0; }));
}

// A restarted agent needs time to recover its tasks before it sweeps.
TEST_F(ContainerLife, the_first_sweep_waits_for_the_grace_period) {
    constexpr auto grace = std::chrono::milliseconds{400};
    const auto dangling = Config{{"period", "20ms"}, {"creation_grace", "400ms"}};
    engine.answer_with("/containers/json", 200, R"([{"Id":"stranger","Created":1}])");
    const auto began = std::chrono::steady_clock::now();
    const auto docker = driver({{"gc", Config{{"dangling_containers", dangling}}}});
    docker->serve_node("this-node");
    EXPECT_TRUE(eventually([&] { return engine.count("DELETE", "/containers/stranger") > 0; }));
    EXPECT_GE(std::chrono::steady_clock::now() - began, grace);
}

TEST_F(ContainerLife, an_attempt_is_found_before_anything_is_prepared_for_it) {
    const auto docker = driver();
    const auto none = docker->attach(task.spec, exits.callback());
    ASSERT_TRUE(none.has_value()) << none.error().message;
    EXPECT_FALSE(none->has_value());
    ASSERT_TRUE(docker->start(task.spec, {}).has_value());
    const auto later = driver();
    const auto found = later->attach(task.spec, exits.callback());
    ASSERT_TRUE(found.has_value() && found->has_value());
    EXPECT_EQ(engine.count("POST", "/containers/create"), 1);
    engine.end(task.container(), 7);
    EXPECT_EQ(exits.wait().exit_code, 7);
    EXPECT_TRUE(later->destroy((*found)->handle).has_value());
}

TEST_F(ContainerLife, dangling_containers_are_removed) {
    const auto dangling = Config{{"period", "50ms"}, {"creation_grace", "0s"}};
    const auto docker = driver({{"gc", Config{{"dangling_containers", dangling}}}});
    ASSERT_TRUE(docker->start(task.spec, {}).has_value());
    const std::string id = engine.container(task.container()).id;
    engine.answer_with("/containers/json", 200,
                       R"([{"Id":"stranger","Created":1},{"Id":")" + id + R"(","Created":1}])");
    EXPECT_TRUE(eventually([&] { return engine.count("DELETE", "/containers/stranger") > 0; }));
    EXPECT_EQ(engine.container_count(), 1U);
}

}  // namespace
}  // namespace drover::drivers
