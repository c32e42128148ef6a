// Tests how task config keys translate to the runtime's API, and which values are rejected.
#include "drivers/shared/container/container_address.hpp"
#include "drivers/shared/container/runtime/runtime_api.hpp"
#include "tests/drivers/shared/container/container_task.hpp"

namespace drover::drivers {
namespace {

struct ShownDocker : Docker {
    using Docker::Docker;
    using Docker::order_of;
};

using List = ConfigValue::List;

Result<ContainerSpec> order_of(const Config& config, Config plugin = {},
                               const std::vector<TaskMount>& mounts = {}) {
    plugin["endpoint"] = "/nowhere";
    TaskSpec spec;
    spec.task = "web";
    spec.alloc_id = "abc";
    spec.task_dir = "/a/web";
    spec.alloc_dir = "/a/alloc";
    spec.network.ports = {{"http", "10.0.0.1", 8080, 80}, {"admin", "10.0.0.1", 9000, 0}};
    spec.mounts = mounts;
    spec.config = config;
    spec.config.emplace("image", "busy:1");
    return ShownDocker{*docker_options_of(plugin)}.order_of(spec);
}

TEST(ContainerOptions, a_mount_may_have_its_own_selinux_label) {
    const auto order = order_of({}, {{"volumes", Config{{"selinuxlabel", "z"}}}},
                                {{"/srv/a", "/a", true, "private", "Z"}, {"/srv/b", "/b"}});
    ASSERT_TRUE(order.has_value()) << order.error().message;
    EXPECT_EQ(order->binds.at(3).options, "ro,Z");
    EXPECT_EQ(order->binds.at(4).options, "z");
}

TEST(ContainerOptions, are_taken_in_every_form) {
    struct Row {
        Config config;
        JsonPath path;
        const char* json;
    };
    const Row rows[]{
        {{{"command", "a"}, {"args", List{"b", 3}}}, {"Cmd"}, R"(["a","b","3"])"},
        {{{"entrypoint", "a"}}, {"Entrypoint"}, R"(["a"])"},
        {{{"entrypoint", List{"a", "b"}}}, {"Entrypoint"}, R"(["a","b"])"},
        {{{"sysctl", Config{{"a.b", 1}}}}, {"HostConfig", "Sysctls"}, R"({"a.b":"1"})"},
        {{{"sysctl", List{Config{{"a", "1"}}, Config{{"b", "2"}}}}},
         {"HostConfig", "Sysctls"},
         R"({"a":"1","b":"2"})"},
        {{{"storage_opt", List{"size=1G"}}}, {"HostConfig", "StorageOpt"}, R"({"size":"1G"})"},
        {{{"ulimit", Config{{"nofile", "5:6"}}}},
         {"HostConfig", "Ulimits"},
         R"([{"Hard":6,"Name":"nofile","Soft":5}])"},
        {{{"ports", List{"http"}}},
         {"HostConfig", "PortBindings", "80/tcp"},
         R"([{"HostIp":"10.0.0.1","HostPort":"8080"}])"},
        {{{"port_map", List{Config{{"admin", 90}}}}},
         {"HostConfig", "PortBindings", "90/udp"},
         R"([{"HostIp":"10.0.0.1","HostPort":"9000"}])"},
        {{{"devices", Config{{"host_path", "/dev/fuse"}}}},
         {"HostConfig", "Devices"},
         R"([{"CgroupPermissions":"rwm","PathInContainer":"/dev/fuse","PathOnHost":"/dev/fuse"}])"},
        {{{"logging", Config{{"type", "syslog"}, {"config", List{Config{{"tag", "x"}}}}}}},
         {"HostConfig", "LogConfig"},
         R"({"Config":{"tag":"x"},"Type":"syslog"})"},
        {{},
         {"HostConfig", "LogConfig"},
         R"({"Config":{"max-file":"10","max-size":"10485760"},"Type":"json-file"})"},
        {{{"shm_size", "64m"}}, {"HostConfig", "ShmSize"}, "67108864"},
        {{{"network_mode", "task:db"}}, {"HostConfig", "NetworkMode"}, R"("container:db-abc")"},
        {{{"healthchecks", Config{{"disable", true}}}}, {"Healthcheck"}, R"({"Test":["NONE"]})"},
        {{{"cap_add", List{"cap_chown"}}}, {"HostConfig", "CapAdd"}, R"(["CHOWN"])"},
        {{}, {"HostConfig", "CapDrop"}, R"(["NET_RAW"])"},
    };
    for (const Row& row : rows) {
        const auto order = order_of(row.config);
        ASSERT_TRUE(order.has_value()) << order.error().message;
        const ConfigValue body{order->body};
        const ConfigValue* found = find_in(body, row.path);
        ASSERT_NE(found, nullptr) << row.json << " in " << to_json(body);
        EXPECT_EQ(to_json(*found), row.json);
    }
}

// Job files written before Nomad 0.12 request ports in the task's resources.
TEST(ContainerOptions, publish_the_tasks_own_ports_named_or_not) {
    TaskSpec spec;
    spec.task = "db";
    spec.network.ports = {{"db-1", "10.0.0.1", 21000, 0, true}, {"ui", "10.0.0.1", 21001, 0, true}};
    spec.environment = {{"NOMAD_PORT_db_1", "21000"}, {"NOMAD_PORT_ui", "21001"}};
    spec.config = {{"image", "busy:1"}, {"port_map", Config{{"db-1", 6379}, {"gone", 80}}}};
    const auto order = ShownDocker{*docker_options_of({{"endpoint", "/nowhere"}})}.order_of(spec);
    ASSERT_TRUE(order.has_value()) << order.error().message;
    const ConfigValue body{order->body};
    EXPECT_EQ(to_json(*find_in(body, {"Env"})),
              R"(["NOMAD_PORT_db_1=6379","NOMAD_PORT_ui=21001"])");
    EXPECT_EQ(to_json(*find_in(body, {"HostConfig", "PortBindings", "6379/tcp"})),
              R"([{"HostIp":"10.0.0.1","HostPort":"21000"}])");
    EXPECT_NE(find_in(body, {"HostConfig", "PortBindings", "21001/tcp"}), nullptr);
    EXPECT_EQ(find_in(body, {"HostConfig", "PortBindings", "80/tcp"}), nullptr);
}

TEST(ContainerOptions, that_weaken_isolation_need_a_plugin_option) {
    struct Row {
        Config config;
        Config plugin;  // plugin options that allow `config`
        const char* refusal;
    };
    const Config volumes{{"volumes", Config{{"enabled", true}}}};
    const Config privileged{{"allow_privileged", true}};
    const auto mount = [](Config block) { return Config{{"mount", std::move(block)}}; };
    const Row rows[]{
        {{{"volumes", List{"/etc:/x"}}}, volumes, "/etc"},
        {mount({{"type", "bind"}, {"source", "/etc"}, {"target", "/x"}}), volumes, "/etc"},
        {mount({{"type", "volume"},
                {"target", "/x"},
                {"volume_options",
                 Config{{"driver_config", Config{{"options", Config{{"device", "/"}}}}}}}}),
         volumes, "driver_config"},
        {{{"volume_driver", "local"}}, volumes, "volume_driver"},
        {{{"privileged", true}}, privileged, "allow_privileged"},
        {{{"cap_add", List{"SYS_ADMIN"}}}, {{"allow_caps", List{"sys_admin"}}}, "SYS_ADMIN"},
        {{{"cap_add", List{"all"}}}, {{"allow_caps", List{"all"}}}, "cap_add"},
        {{{"pid_mode", "host"}}, {{"allowed_modes", Config{{"pid", List{"host"}}}}}, "pid_mode"},
        {{{"ipc_mode", "host"}}, privileged, "ipc_mode"},
        {{{"ipc_mode", "container:other"}}, privileged, "ipc_mode"},
        {{{"uts_mode", "host"}}, privileged, "uts_mode"},
        {{{"userns_mode", "host"}}, privileged, "userns_mode"},
        {{{"runtime", "kata"}}, {{"allow_runtimes", List{"kata"}}}, "allow_runtimes"},
        {{{"pids_limit", 20}}, {{"pids_limit", "30"}}, ""},
    };
    for (const Row& row : rows) {
        const auto refused = order_of(row.config);
        if (*row.refusal != '\0') {
            ASSERT_FALSE(refused.has_value()) << row.refusal;
            EXPECT_TRUE(refused.error().message.contains(row.refusal)) << refused.error().message;
        }
        const auto allowed = order_of(row.config, row.plugin);
        EXPECT_TRUE(allowed.has_value()) << allowed.error().message;
    }
}

TEST(ContainerOptions, that_are_forbidden_or_invalid_are_named_in_the_error) {
    const Config everything{{"allow_privileged", true}, {"volumes", Config{{"enabled", true}}}};
    const std::pair<Config, const char*> rows[]{
        {{{"image", ""}}, "\"image\" is required"},
        {{{"imgae", "x"}}, "\"imgae\" is not a key"},
        {{{"network_mode", "container:other"}}, "network_mode"},
        {{{"network_mode", "ns:/run/netns/x"}}, "network_mode"},
        {{{"ports", List{"nothing"}}}, "names \"nothing\""},
        {{{"isolation", "hyperv"}}, "Windows"},
        {{{"mount", Config{{"type", "disk"}}}}, "\"type\" must be"},
        {{{"mount", Config{{"typo", "disk"}}}}, "\"typo\" is not a key"},
        {{{"volumes", List{"a:b"}}}, "absolute path"},
        {{{"ulimit", Config{{"nofile", "many"}}}}, "ulimit"},
        {{{"sysctl", "many"}}, "sysctl"},
        {{{"network_aliases", List{"a"}}}, "network_aliases"},
        {{{"devices", Config{{"host_path", "/etc"}}}}, "below /dev"},
    };
    for (const auto& [config, refusal] : rows) {
        const auto refused = order_of(config, everything);
        ASSERT_FALSE(refused.has_value()) << refusal;
        EXPECT_TRUE(refused.error().message.contains(refusal)) << refused.error().message;
    }
}

TEST(ContainerOptions, follow_what_the_scheduler_gave_and_not_the_environment) {
    TaskSpec spec;
    spec.config = {{"image", "busy:1"}};
    spec.environment = {{"NVIDIA_VISIBLE_DEVICES", "all"}};
    spec.limits = {100, {}, 64, -1};
    const ShownDocker docker{*docker_options_of({{"endpoint", "/nowhere"}})};
    const ConfigValue body{docker.order_of(spec)->body};
    EXPECT_EQ(find_in(body, {"HostConfig", "Runtime"}), nullptr);
    EXPECT_EQ(find_in(body, {"HostConfig", "Memory"}), nullptr);
    EXPECT_EQ(number_in(body, {"HostConfig", "MemoryReservation"}), 64 * 1024 * 1024);
    spec.limits.has_gpu = true;
    EXPECT_EQ(text_in(docker.order_of(spec)->body, {"HostConfig", "Runtime"}), "nvidia");
}

TEST(ContainerOptions, name_the_engine_in_every_form) {
    for (const char* text : {"unix:///run/a", "unix://run/a", "unix:/run/a", "/run/a"})
        EXPECT_EQ(RuntimeAddress::parse(text).value_or(RuntimeAddress{}).socket, "/run/a") << text;
    EXPECT_EQ(RuntimeAddress::parse("tcp://[::1]:2376/").value_or(RuntimeAddress{}).host,
              "[::1]:2376");
    for (const char* text : {"", "run/a", "unix://", "tcp://host", "tcp://a/b:1", "ssh://a:22"})
        EXPECT_FALSE(RuntimeAddress::parse(text)) << text;
    const auto idle = docker_options_of({{"endpoint", "/run/a"}, {"tls", Config{{"ca", "/ca"}}}});
    ASSERT_TRUE(idle.has_value());
    EXPECT_FALSE(idle->containers.address.uses_tls());
    EXPECT_EQ(idle->containers.warnings.size(), 1U);
}

TEST(ContainerOptions, without_effect_cause_a_warning) {
    const auto order = order_of({{"network_mode", "task:db"}, {"hostname", "web"}});
    ASSERT_TRUE(order.has_value());
    ASSERT_EQ(order->warnings.size(), 1U);
    EXPECT_TRUE(order->warnings[0].starts_with("\"hostname\" has no effect"));
}

TEST(ContainerOptions, decide_which_address_services_get) {
    const auto in = [](const std::string& network, bool wants_ipv6) {
        const auto container =
            parse_json(R"({"NetworkSettings": {"Networks": {")" + network +
                       R"(": {"IPAddress": "10.1.0.2", "GlobalIPv6Address": "fd00::2"}}}})");
        const TaskAddress found = address_of_container(
            container.value(), order_of({{"advertise_ipv6_address", wants_ipv6}}).value());
        return found.address + (found.is_advertised ? " advertised" : "");
    };
    EXPECT_EQ(in("bridge", false), "10.1.0.2");
    EXPECT_EQ(in("podman", false), "10.1.0.2");
    EXPECT_EQ(in("overlay", false), "10.1.0.2 advertised");
    EXPECT_EQ(in("bridge", true), "fd00::2 advertised");
    EXPECT_EQ(address_of_container({}, {}).address, "");
}

TEST(RuntimeTimes, the_zero_time_of_go_means_never) {
    EXPECT_FALSE(parse_time("0001-01-01T00:00:00Z"));
    EXPECT_FALSE(parse_time("1754-08-30T22:43:41.128654848Z"));
    EXPECT_EQ(parse_time("1970-01-01T01:00:02.5+01:00"), WallTime{2'500'000'000});
}

}  // namespace
}  // namespace drover::drivers
