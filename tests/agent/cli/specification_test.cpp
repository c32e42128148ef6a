// Files that describe node pools and namespaces.
#include <gtest/gtest.h>

#include "agent/cli/files/specification.hpp"

namespace drover::agent::cli {
namespace {

using Keys = std::vector<std::string>;

TEST(Specification, a_pool_reads_the_same_from_hcl_and_json) {
    const auto from_hcl = read_node_pool({"pool.hcl", R"(
node_pool "gpu" {
  description       = "cards"
  node_identity_ttl = "1h"
  meta {
    owner = "me"
    rank  = 3
  }
  scheduler_config {
    scheduler_algorithm             = "spread"
    memory_oversubscription_enabled = false
  }
}
)"});
    ASSERT_TRUE(from_hcl.has_value()) << from_hcl.error().message;
    const auto from_json =
        read_node_pool({"pool.json",
                        R"({"Name":"gpu","Description":"cards","NodeIdentityTTL":"1h",
"Meta":{"owner":"me","rank":"3"},"SchedulerConfiguration":{"SchedulerAlgorithm":"spread",
"MemoryOversubscriptionEnabled":false}})",
                        true});
    ASSERT_TRUE(from_json.has_value()) << from_json.error().message;
    EXPECT_EQ(from_hcl->SerializeAsString(), from_json->SerializeAsString());
    EXPECT_TRUE(from_hcl->scheduler_configuration().has_memory_oversubscription_enabled());
}

TEST(Specification, a_namespace_reads_the_same_from_hcl_and_json) {
    Keys idle;
    const auto from_hcl = read_namespace({"team.hcl", R"(
name        = "team"
description = "ours"
quota       = "small"
meta { owner = "me" }
vault { default = "theirs" }
capabilities {
  enabled_task_drivers   = ["docker", "exec"]
  disabled_network_modes = ["host"]
}
)"},
                                         idle);
    ASSERT_TRUE(from_hcl.has_value()) << from_hcl.error().message;
    EXPECT_EQ(from_hcl->vault_configuration().default_(), "theirs");
    const auto from_json = read_namespace(
        {"team.json",
         R"({"Name":"team","Description":"ours","Quota":"small","Meta":{"owner":"me"},
"VaultConfiguration":{"Default":"theirs"},"ConsulConfiguration":null,
"Capabilities":{"EnabledTaskDrivers":["docker","exec"],"DisabledNetworkModes":["host"]}})",
         true},
        idle);
    ASSERT_TRUE(from_json.has_value()) << from_json.error().message;
    EXPECT_EQ(from_hcl->SerializeAsString(), from_json->SerializeAsString());
    EXPECT_EQ(idle, Keys{});
}

TEST(Specification, no_restriction_of_a_namespace_is_dropped_in_silence) {
    Keys idle;
    const auto two_blocks = read_namespace({"a.hcl", R"(name = "a"
capabilities { disabled_task_drivers = ["exec"] }
capabilities { disabled_task_drivers = ["qemu"] })"},
                                           idle);
    EXPECT_EQ(two_blocks.value().capabilities().disabled_task_drivers_size(), 2);
    EXPECT_TRUE(read_namespace({"a", R"({"Name":"a","Hash":"AA==","Later":null})"}, idle));
    for (const auto& [text, cause] : std::vector<std::pair<const char*, const char*>>{
             {R"({"Name":"a","Capabilities":{"disabled_task_drivers":["exec"]}})",
              "did you mean \"DisabledTaskDrivers\"?"},
             {R"({"Name":"a","Open":false})", "\"Open\" is not known; the keys are Name, "},
             {R"({"Name":"a","Capabilities":{},"capabilities":{}})", "appears twice"},
             {"{\"Name\":\"a\",\"Description\":\"gr\xfcn\"}", "is not UTF-8"},
             {R"({"Name":"a",})", "remove the comma"},
             {"// ours\n{\"Name\":\"a\"}", "JSON has no comments"},
             {"description = \"a\"", "the name is missing"},
             {"\n", "the file is empty"}}) {
        const auto read = read_namespace({"a", text}, idle);
        ASSERT_FALSE(read) << text;
        EXPECT_NE(read.error().message.find(cause), std::string::npos) << read.error().message;
    }
}

std::string complaint(const char* text) {
    const auto read = read_node_pool({"pool.hcl", text});
    return read ? "accepted" : read.error().message;
}

TEST(Specification, what_is_wrong_is_named_with_its_place) {
    EXPECT_NE(complaint("description = \"x\"").find("node_pool \"NAME\""), std::string::npos);
    EXPECT_NE(complaint("node_pool \"a\" {}\nnode_pool \"b\" {}").find("it has 2"),
              std::string::npos);
    const std::string misspelt = complaint("node_pool \"a\" {\n  descripton = \"x\"\n}");
    EXPECT_NE(misspelt.find("did you mean \"description\""), std::string::npos) << misspelt;
    EXPECT_NE(misspelt.find("pool.hcl:2"), std::string::npos) << misspelt;
    EXPECT_NE(complaint("node_pool \"a\" {").find("pool.hcl"), std::string::npos);
}

}  // namespace
}  // namespace drover::agent::cli
