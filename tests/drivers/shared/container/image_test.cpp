// Tests pulling, loading and garbage-collecting images, and registry credentials.
#include "drivers/podman/podman.hpp"
#include "tests/drivers/shared/container/container_task.hpp"
#include "tests/drivers/shared/container/fake_runtime.hpp"

namespace drover::drivers {
namespace {

constexpr const char* from_registry =
    R"({"Id":"sha256:1","RepoDigests":["registry.example/app@sha256:1"]})";

class Images : public testing::Test {
protected:
    [[nodiscard]] std::unique_ptr<Docker> driver(Config options = {}) const {
        options["endpoint"] = socket;
        return std::make_unique<Docker>(*docker_options_of(options));
    }
    void offer(const std::string& image) {
        engine.on_pull = [this, image](const FakeRuntime::Request& request,
                                       FakeRuntime::Reply& reply) {
            last_pull = request;
            reply.begin(200);
            reply.send("{\"status\":\"Pulling\",\"id\":\"latest\"}\r\n");
            reply.send(R"({"status":"Downloading","id":"a1","progressDetail":)"
                       R"({"current":2000000,"total":8000000}})"
                       "\n");
            engine.set_image(image, from_registry);
        };
    }

    TemporaryDirectory root;
    std::string socket = root.path() + "/engine.sock";
    FakeRuntime::Request last_pull;
    FakeRuntime engine{socket};
};

TEST_F(Images, are_pulled_once_for_all_who_wait) {
    offer("app:1");
    const auto pull = engine.on_pull;
    std::atomic<int> waiting{0};
    engine.on_pull = [&](const FakeRuntime::Request& request, FakeRuntime::Reply& reply) {
        // Wait for all eight tasks, because one that joins after the pull reports no progress.
        (void)eventually([&] { return waiting >= 8; });
        pull(request, reply);
    };
    const auto docker = driver();
    std::vector<std::unique_ptr<ContainerTask>> tasks;
    std::vector<std::thread> threads;
    for (int i = 0; i < 8; ++i) {
        tasks.push_back(std::make_unique<ContainerTask>(root.path(), "app:1"));
        auto& on_progress = tasks.back()->spec.on_progress;
        on_progress = [&waiting, record = on_progress](const auto& text) {
            record(text);
            ++waiting;
        };
        threads.emplace_back([&docker, task = tasks.back().get()] {
            EXPECT_TRUE(docker->start(task->spec, {}).has_value());
        });
    }
    for (auto& thread : threads) thread.join();
    EXPECT_EQ(engine.count("POST", "/images/create"), 1);
    EXPECT_EQ(last_pull.query, "fromImage=app&tag=1");
    EXPECT_EQ(tasks[3]->progress, std::vector<std::string>{"Downloading image app:1"});
}

TEST_F(Images, a_missing_image_is_a_recoverable_error) {
    ContainerTask task{root.path(), "nowhere:1"};
    const auto started = driver()->start(task.spec, {});
    ASSERT_FALSE(started.has_value());
    EXPECT_TRUE(is_recoverable(started.error())) << "its tag may be pushed a moment later";
    EXPECT_EQ(started.error().message, "cannot pull image nowhere:1: manifest unknown");
}

TEST_F(Images, a_malformed_name_fails_for_good) {
    engine.answer_with("/images/create", 400, R"({"message":"invalid reference format"})");
    ContainerTask task{root.path(), "No Name"};
    const auto started = driver()->start(task.spec, {});
    ASSERT_FALSE(started.has_value());
    EXPECT_FALSE(is_recoverable(started.error()));
}

TEST_F(Images, a_login_is_found_by_the_host_in_its_key) {
    ASSERT_TRUE(replace_file(root.path(), "config.json", R"({"auths":{
        "http://one.example:5000/path":{"username":"one"},
        "https://index.docker.io/v1/":{"username":"hub"},
        "two.example":{"username":"0000","identitytoken":"secret"}}})",
                             Durability::process_crash));
    const auto user_for = [&](const std::string& image) {
        const auto login = find_login({root.path() + "/config.json", ""}, image);
        return login && *login ? (*login)->user : "none";
    };
    EXPECT_EQ(user_for("one.example:5000/app"), "one");
    EXPECT_EQ(user_for("one.example/app"), "none");
    EXPECT_EQ(user_for("index.docker.io/library/app"), "hub");
    EXPECT_EQ(user_for("two.example/app"), "<token>");
}

TEST_F(Images, a_pull_that_stands_still_or_takes_too_long_is_given_up) {
    engine.on_pull = [&](const FakeRuntime::Request&, FakeRuntime::Reply& reply) {
        reply.begin(200);
        while (reply.send("{}\n")) std::this_thread::sleep_for(std::chrono::milliseconds{5});
    };
    ContainerTask task{root.path(), "slow:1"};
    auto started = driver({{"image_pull_timeout", "200ms"}})->start(task.spec, {});
    ASSERT_FALSE(started.has_value());
    EXPECT_TRUE(is_recoverable(started.error()));
    EXPECT_TRUE(started.error().message.contains("image_pull_timeout"));

    engine.on_pull = [&](const FakeRuntime::Request&, FakeRuntime::Reply& reply) {
        reply.begin(200);
        std::this_thread::sleep_for(std::chrono::seconds{1});
    };
    started = driver({{"pull_activity_timeout", "100ms"}})->start(task.spec, {});
    ASSERT_FALSE(started.has_value());
    EXPECT_TRUE(started.error().message.contains("pull_activity_timeout"));
}

TEST_F(Images, a_load_is_canceled_with_its_task) {
    std::stop_source cancellation;
    engine.on_request = [&](const FakeRuntime::Request& request, FakeRuntime::Reply& reply) {
        if (request.path != "/images/load") return false;
        cancellation.request_stop();
        reply.begin(200);
        while (reply.send(" ")) std::this_thread::sleep_for(std::chrono::milliseconds{5});
        return true;
    };
    ContainerTask task{root.path(), "big:1"};
    ASSERT_TRUE(make_directories(task.spec.task_dir + "/local"));
    ASSERT_TRUE(replace_file(task.spec.task_dir + "/local", "big.tar", "layers",
                             Durability::process_crash));
    task.spec.config["load"] = "big.tar";
    task.spec.given_up = cancellation.get_token();
    const auto started = driver()->start(task.spec, {});
    ASSERT_FALSE(started.has_value()) << "the engine never ends it";
    EXPECT_EQ(engine.container_count(), 0U);
}

TEST_F(Images, latest_is_pulled_again_and_falls_back_to_the_local_image) {
    engine.images["app"] = R"({"Id":"sha256:1"})";
    ContainerTask task{root.path(), "app"};
    EXPECT_TRUE(driver()->start(task.spec, {}).has_value());
    EXPECT_EQ(engine.count("POST", "/images/create"), 1);
    EXPECT_EQ(task.progress.back(),
              "Using the image on this node: cannot pull image app: manifest unknown");
    task.spec.attempt = 2;
    task.spec.config["force_pull"] = true;
    EXPECT_FALSE(driver()->start(task.spec, {}).has_value());
}

TEST_F(Images, logins_come_from_the_task_or_from_a_file) {
    const std::string header = "X-Registry-Auth: ";
    const auto sent = [&] {
        const auto at = last_pull.head.find(header);
        return at == std::string::npos ? "none" : last_pull.head.substr(at + header.size(), 8);
    };
    ASSERT_TRUE(replace_file(root.path(), "config.json",
                             R"({"auths":{"registry.example":{"auth":"YW5uOnNlY3JldA=="}}})",
                             Durability::process_crash));
    const Config options{{"auth", Config{{"config", root.path() + "/config.json"}}}};
    for (const char* image : {"registry.example/app:1", "other.example/app:1"}) {
        offer(image);
        ContainerTask task{root.path(), image};
        EXPECT_TRUE(driver(options)->start(task.spec, {}).has_value());
        EXPECT_EQ(sent(), image[0] == 'r' ? "eyJwYXNz" : "none");  // base64 of {"pass
    }
    offer("third.example/app:1");
    ContainerTask task{root.path(), "third.example/app:1"};
    task.spec.config["auth"] =
        ConfigValue::List{Config{{"username", "ann"}, {"password", "secret"}}};
    EXPECT_TRUE(driver()->start(task.spec, {}).has_value());
    EXPECT_EQ(sent(), "eyJwYXNz");
}

TEST_F(Images, podman_takes_any_certificate_where_the_task_says_so) {
    engine.on_request = [&](const FakeRuntime::Request& request, FakeRuntime::Reply& reply) {
        if (!request.path.ends_with("/libpod/images/pull")) return false;
        last_pull = request;
        engine.images["own.example/app:1"] = from_registry;
        reply.end(200, "{}\n");
        return true;
    };
    ContainerTask task{root.path(), "own.example/app:1"};
    task.spec.config["auth"] = ConfigValue::List{Config{{"tls_verify", false}}};
    Podman podman{*podman_options_of({{"socket_path", socket}})};
    const auto started = podman.start(task.spec, {});
    ASSERT_TRUE(started.has_value()) << started.error().message;
    EXPECT_TRUE(last_pull.query.contains("tlsVerify=false")) << last_pull.query;
}

TEST_F(Images, are_garbage_collected_only_if_the_agent_pulled_them) {
    // With containerd's image store, a locally built image has a digest too.
    engine.images["own:1"] = R"({"Id":"sha256:2","RepoDigests":["own@sha256:2"]})";
    const Config options{{"gc", Config{{"image_delay", "10ms"}}}};
    const auto docker = driver(options);
    for (const std::string image : {"own:1", "rebuilt:1", "app:1"}) {
        offer(image);
        ContainerTask first{root.path(), image};
        ContainerTask second{root.path(), image};
        std::vector<TaskHandle> handles;
        {
            const auto earlier_agent = driver(options);
            for (const auto* task : {&first, &second})
                handles.push_back(earlier_agent->start(task->spec, {}).value().handle);
        }
        if (image == "rebuilt:1") engine.set_image(image, R"({"Id":"sha256:3"})");
        for (const TaskHandle& handle : handles) EXPECT_TRUE(docker->recover(handle, {}));
        EXPECT_TRUE(docker->destroy(handles[0]).has_value());
        EXPECT_EQ(engine.count("DELETE", "/images/"), 0);
        EXPECT_TRUE(docker->destroy(handles[1]).has_value());
    }
    EXPECT_TRUE(eventually([&] { return engine.count("DELETE", "/images/app%3A1") == 1; }));
    EXPECT_EQ(engine.count("DELETE", "/images/"), 1);
}

TEST_F(Images, the_error_of_a_pull_is_read_from_its_detail) {
    engine.answer_with("/images/create", 200,
                       R"({"errorDetail":{"message":"no space left on device"}})");
    ContainerTask task{root.path(), "big:1"};
    EXPECT_EQ(driver()->start(task.spec, {}).error().message,
              "cannot pull image big:1: no space left on device");
}

}  // namespace
}  // namespace drover::drivers
