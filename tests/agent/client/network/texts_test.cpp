#include <gtest/gtest.h>

#include "agent/client/network/available.hpp"
#include "agent/client/network/cni_chain.hpp"
#include "agent/client/network/name_files.hpp"
#include "agent/client/network/networks.hpp"

namespace drover::network {
namespace {

TEST(PluginVersion, falls_back_to_the_newest_protocol_version) {
    const std::string protocols = "CNI protocol versions supported: 0.3.1, 0.4.0, 1.0.0\n";
    EXPECT_EQ(version_in("CNI bridge plugin v1.4.1\n" + protocols), "1.4.1");
    EXPECT_EQ(version_in("CNI bridge plugin version unknown\n" + protocols), "1.0.0");
    EXPECT_EQ(version_in("usage: something else"), "");
}

TEST(PluginList, accepts_a_single_plugin_and_rejects_missing_fields) {
    const auto one = read_plugin_list(R"({"cniVersion": "0.4.0", "name": "a", "type": "vlan"})");
    ASSERT_TRUE(one);
    EXPECT_EQ(one->find("plugins")->array()->size(), 1U);
    EXPECT_EQ(read_plugin_list("{}").error().message, "\"name\" is missing");
    EXPECT_EQ(read_plugin_list(R"({"name": "a", "plugins": [{}]})").error().message,
              "each of \"plugins\" needs a \"type\"");
}

TEST(ResolvConf, takes_unset_values_from_the_host) {
    const std::string host = "# a comment\nsearch lab.example\nnameserver 192.0.2.1\n";
    EXPECT_EQ(resolv_conf({{"192.0.2.53"}, {}, {"ndots:2"}}, host),
              "search lab.example\nnameserver 192.0.2.53\noptions ndots:2\n");
}

TEST(Folders, are_split_at_colons) {
    EXPECT_EQ(folders_in("/a::/b"), (Folders{"/a", "/b"}));
    EXPECT_TRUE(folders_in("").empty());
}

}  // namespace
}  // namespace drover::network
