// Tests the podman driver with several sockets, each served by a fake runtime.
#include "drivers/podman/podman.hpp"
#include "tests/drivers/shared/container/container_task.hpp"
#include "tests/drivers/shared/container/fake_runtime.hpp"

namespace drover::drivers {
namespace {

class SeveralPodmans : public testing::Test {
protected:
    SeveralPodmans() {
        const char* image = R"({"Id":"sha256:1","Config":{"Entrypoint":["app"],"Cmd":["serve"]}})";
        usual.images["busy:1"] = image;
        other.images["busy:1"] = image;
    }

    [[nodiscard]] std::unique_ptr<Driver> driver() const {
        const ConfigValue::List sockets{
            Config{{"name", "other"}, {"socket_path", root.path() + "/other.sock"}},
            Config{{"socket_path", root.path() + "/usual.sock"}}};
        return podman::kind().make({{"socket", sockets},
                                    {"dns_servers", ConfigValue::List{"10.0.0.53"}},
                                    {"volumes", Config{{"enabled", true}}}});
    }

    TemporaryDirectory root;
    FakeRuntime usual{root.path() + "/usual.sock"};
    FakeRuntime other{root.path() + "/other.sock"};
};

TEST_F(SeveralPodmans, a_task_runs_on_the_engine_it_names_and_is_found_there_again) {
    ContainerTask task{root.path()};
    task.spec.config["socket"] = "other";
    const auto started = driver()->start(task.spec, {});
    ASSERT_TRUE(started.has_value()) << started.error().message;
    EXPECT_EQ(usual.container_count(), 0U);
    EXPECT_EQ(other.container_count(), 1U);
    const auto restarted = driver();
    EXPECT_EQ(restarted->recover(started->handle, {})->state, Recovered::State::running);
    EXPECT_TRUE(restarted->destroy(started->handle).has_value());
    EXPECT_EQ(other.container_count(), 0U);
}

TEST_F(SeveralPodmans, the_wait_request_sets_a_polling_interval) {
    const ContainerTask task{root.path()};
    const auto podman = driver();
    ASSERT_TRUE(podman->start(task.spec, {}).has_value());
    EXPECT_TRUE(eventually([&] { return usual.count("POST", "/wait?interval=") > 0; }));
}

TEST_F(SeveralPodmans, an_unknown_engine_is_refused_with_the_known_ones) {
    ContainerTask task{root.path()};
    task.spec.config["socket"] = "third";
    const auto started = driver()->start(task.spec, {});
    ASSERT_FALSE(started.has_value());
    EXPECT_TRUE(started.error().message.ends_with("its sockets are: default, other"));
}

TEST_F(SeveralPodmans, podman_specific_keys_reach_the_default_socket) {
    ContainerTask task{root.path()};
    task.spec.config["logging"] = Config{{"driver", "nomad"}};
    task.spec.config["init"] = true;
    task.spec.config["init_path"] = "/usr/bin/tini";
    ASSERT_TRUE(driver()->start(task.spec, {}).has_value());
    const ConfigValue order = usual.container(task.container()).order;
    EXPECT_EQ(text_in(order, {"HostConfig", "LogConfig", "Type"}), "k8s-file");
    EXPECT_EQ(to_json(list_in(order, {"HostConfig", "Dns"})), R"(["10.0.0.53"])");
    EXPECT_EQ(to_json(list_in(order, {"Entrypoint"})), R"(["/run/task-init","--","app"])");
    EXPECT_EQ(to_json(list_in(order, {"Cmd"})), R"(["serve"])");
}

}  // namespace
}  // namespace drover::drivers
