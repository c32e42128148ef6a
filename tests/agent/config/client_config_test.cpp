// Tests the `client` and `plugin` blocks of the agent's configuration.
#include <gtest/gtest.h>

#include "agent/config/config.hpp"
#include "drivers/docker/docker.hpp"
#include "drivers/raw_exec/raw_exec.hpp"
#include "drivers/shared/os/host_environment.hpp"

namespace drover::agent {
namespace {

Config read(const std::string& text, Config config = {}) {
    const auto merged = merge_text(config, "agent.hcl", text);
    EXPECT_TRUE(merged) << merged.error().message;
    return config;
}

TEST(ClientConfig, dev_mode_keeps_its_node_and_its_server) {
    const Config config =
        read("client {\n  enabled = false\n}\nserver {\n  enabled = false\n}", dev_config());
    EXPECT_TRUE(config.client.enabled);
    EXPECT_TRUE(config.server.enabled);
    ASSERT_EQ(config.warnings.size(), 2U);
    EXPECT_TRUE(config.warnings[0].contains("server.enabled = false"));
    EXPECT_TRUE(config.warnings[1].contains("client.enabled = false"));
    EXPECT_FALSE(read("client {\n  enabled = false\n}").client.enabled);
}

TEST(ClientConfig, denylists_are_read_from_the_plugin_block) {
    const Config config = read(R"(
        plugin "raw_exec" {
          config {
            enabled          = true
            denied_envvars   = ["AWS_*", "SECRET"]
            denied_host_uids = "0,10-20"
            denied_host_gids = "5"
          }
        })");
    const auto options = drivers::raw_exec_options_of(config.client.drivers.at("raw_exec"));
    ASSERT_TRUE(options);
    EXPECT_EQ(options->denied_envvars, (std::vector<std::string>{"AWS_*", "SECRET"}));
    EXPECT_EQ(options->denied_users.uids, "0,10-20");
    EXPECT_EQ(options->denied_users.gids, "5");
    EXPECT_TRUE(config.warnings.empty());
}

TEST(ClientConfig, a_plugin_may_have_its_nomad_executable_name) {
    const Config config = read(R"(
        plugin "nomad-driver-podman" {
          config { volumes { enabled = false } }
        }
        plugin "nomad-driver-lxc" {
          config { enabled = true }
        })");
    EXPECT_EQ(config.client.drivers.count("podman"), 1U);
    EXPECT_EQ(config.client.plugins.at("nomad-driver-lxc").config_json, R"({"enabled":true})");
}

TEST(ClientConfig, an_invalid_id_list_is_rejected) {
    Config config = dev_config();
    config.client.drivers["raw_exec"]["denied_host_gids"] = "0-x";
    const auto checked = check(config);
    ASSERT_FALSE(checked);
    EXPECT_TRUE(checked.error().message.contains("denied_host_gids \"0-x\""));
}

TEST(ClientConfig, networks_are_read_and_checked) {
    Config config = read(R"(client {
      bridge_network_name = "lab"
      host_network "public" {
        cidr           = "203.0.113.0/24"
        reserved_ports = "22"
      }
      host_network "inside" { interface = "eth1" }
    })",
                         dev_config());
    EXPECT_TRUE(config.warnings.empty());
    EXPECT_EQ(config.client.network.bridge.name, "lab");
    EXPECT_EQ(config.client.network.host_networks.at("public").cidr, "203.0.113.0/24");
    EXPECT_EQ(config.client.network.host_networks.at("inside").interface, "eth1");
    EXPECT_TRUE(check(config));
    config.client.network.host_networks["public"].cidr = "203.0.113.0/33";
    const auto checked = check(config);
    ASSERT_FALSE(checked);
    EXPECT_EQ(checked.error().message,
              "client.host_network \"public\".cidr \"203.0.113.0/33\": write it as \"10.0.0.0/8\"");
}

TEST(ClientConfig, older_options_and_plugin_blocks_of_several_files_add_up) {
    Config config = read(R"(client {
      options = {
        "docker.volumes.enabled" = "true"
        "docker.cleanup.image"   = "false"
        "docker.caps.whitelist"  = "CHOWN, NET_ADMIN"
      }
    })");
    config =
        read("plugin \"docker\" {\n config {\n gc {\n image_delay = \"1h\"\n }\n }\n}", config);
    EXPECT_TRUE(config.warnings.empty());
    const auto docker = drivers::docker_options_of(config.client.drivers.at("docker"));
    ASSERT_TRUE(docker) << docker.error().message;
    EXPECT_TRUE(docker->policy.volumes);
    EXPECT_FALSE(docker->containers.images.clean);
    EXPECT_EQ(docker->containers.images.clean_after, std::chrono::hours{1});
    EXPECT_EQ(docker->policy.capabilities, (std::vector<std::string>{"CHOWN", "NET_ADMIN"}));
    config = read("plugin \"docker\" {\n config {\n allow_caps = []\n }\n}", config);
    EXPECT_TRUE(drivers::docker_options_of(config.client.drivers.at("docker"))
                    ->policy.capabilities.empty());
}

TEST(ClientConfig, podman_has_a_block_for_each_socket) {
    const auto with_second = [](const std::string& name) {
        return read(R"(plugin "nomad-driver-podman" {
          config {
            socket {
              socket_path = "unix://run/podman/podman.sock"
            }
            socket {
              name        = ")" +
                    name + R"("
              socket_path = "unix:///run/user/1000/podman/podman.sock"
            }
          }
        })")
            .client.drivers.at("podman");
    };
    const auto check = drivers::find_driver_kind("podman")->check;
    EXPECT_TRUE(check(with_second("app")));
    EXPECT_FALSE(check(with_second("default")));
}

TEST(ClientConfig, options_deny_users_and_drivers) {
    const ClientBlock usual;
    EXPECT_TRUE(usual.denies_user("exec", "root"));
    EXPECT_TRUE(usual.denies_user("java", "0"));
    EXPECT_TRUE(usual.denies_user("java", "0:0"));
    EXPECT_FALSE(usual.denies_user("exec", "nobody"));
    EXPECT_FALSE(usual.denies_user("docker", "root"));
    EXPECT_TRUE(usual.offers_driver("qemu"));
    const Config config = read(R"(client {
      options = {
        "user.denylist"    = ""
        "driver.allowlist" = "exec,qemu"
        "driver.blacklist" = "qemu"
      }
    })");
    EXPECT_TRUE(config.warnings.empty());
    EXPECT_FALSE(config.client.denies_user("exec", "root"));
    EXPECT_TRUE(config.client.offers_driver("exec"));
    EXPECT_FALSE(config.client.offers_driver("qemu"));
    EXPECT_FALSE(config.client.offers_driver("java"));
}

TEST(ClientConfig, the_denylist_of_variables_replaces_the_default) {
    EXPECT_EQ(Config{}.client.environment_denylist(), drivers::default_environment_denylist());
    const Config config = read(R"(client {
      options = {
        "env.denylist" = "A_*, B"
        "docker.x"     = "1"
      }
    })");
    EXPECT_EQ(config.client.environment_denylist(), (std::vector<std::string>{"A_*", "B"}));
    ASSERT_EQ(config.warnings.size(), 1U);
    EXPECT_TRUE(config.warnings[0].contains("client.options.\"docker.x\""));
}

}  // namespace
}  // namespace drover::agent
