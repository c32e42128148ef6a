// Tests how policy text is parsed, and which text is rejected.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "engine/policy/policy.hpp"
#include "engine/policy/vocabulary.hpp"

namespace drover::acl {
namespace {

Policy parsed(const std::string& text) {
    const auto policy = parse_policy(text);
    EXPECT_TRUE(policy) << policy.error().message;
    return policy.value_or(Policy{});
}

std::string refusal(const std::string& text) {
    const auto policy = parse_policy(text);
    return policy ? "" : policy.error().message;
}

TEST(ParsePolicy, the_paths_of_two_variables_blocks_add_up) {
    const std::string a = R"(path "a" { capabilities = ["read"] })";
    const std::string b = R"(path "b" { capabilities = ["deny"] })";
    const std::string opening = "namespace \"default\" {\n variables {\n" + a + "\n";
    EXPECT_TRUE(parsed(opening + "}\n variables {\n" + b + "\n}\n}") ==
                parsed(opening + b + "\n}\n}"));
}

TEST(ParsePolicy, every_block_becomes_its_rules) {
    const Policy policy = parsed(R"(
# for the team that runs the shop
namespace "shop-*" {
  policy       = "read"
  capabilities = ["submit-job", "alloc-node-exec"]
  variables {
    path "shop/*" { capabilities = ["read", "write"] }
    path "shop/keys" { capabilities = ["deny"] }
  }
}
node_pool "shop" { capabilities = ["read"] }
host_volume "shop_*" { policy = "write" }
agent    { policy = "read" }
node     { policy = "write" }
operator { capabilities = ["snapshot-save"] }
quota    { policy = "deny" }
plugin   { policy = "list" }
)");
    ASSERT_EQ(policy.namespaces.size(), 1U);
    const NamespaceRule& space = policy.namespaces[0];
    EXPECT_EQ(space.name, "shop-*");
    using enum NamespaceCapability;
    EXPECT_TRUE(space.capabilities.includes({list_jobs, submit_job, alloc_node_exec}));
    EXPECT_FALSE(space.capabilities.allows(read_logs));
    const std::vector<Rule<VariableCapability>> variables{
        {"shop/*", {VariableCapability::read, VariableCapability::write}},
        {"shop/keys", {VariableCapability::deny}}};
    EXPECT_EQ(space.variables, variables);
    const std::vector<Rule<NodePoolCapability>> pools{{"shop", {NodePoolCapability::read}}};
    EXPECT_EQ(policy.node_pools, pools);
    const std::vector<Rule<HostVolumeCapability>> volumes{
        {"shop_*", {HostVolumeCapability::mount_readonly, HostVolumeCapability::mount_readwrite}}};
    EXPECT_EQ(policy.host_volumes, volumes);
    EXPECT_EQ(policy.level(Scope::agent), Level::read);
    EXPECT_EQ(policy.level(Scope::node), Level::write);
    EXPECT_EQ(policy.level(Scope::operator_), Level::none);
    EXPECT_EQ(policy.operator_capabilities,
              (Capabilities<OperatorCapability>{OperatorCapability::snapshot_save}));
    EXPECT_EQ(policy.level(Scope::quota), Level::deny);
    EXPECT_EQ(policy.level(Scope::plugin), Level::list);
}

TEST(ParsePolicy, json_says_the_same_in_each_of_its_forms) {
    const Policy policy = parsed(R"(
namespace "a" {
  policy = "read"
  variables { path "x/y" { capabilities = ["list"] } }
}
namespace "b" { capabilities = ["deny"] }
agent { policy = "write" }
)");
    EXPECT_EQ(parsed(R"({"namespace": {
        "a": {"policy": "read", "variables": {"path": {"x\/y": {"capabilities": ["list"]}}}},
        "b": {"capabilities": ["deny"]}},
      "agent": {"policy": "write"}})"),
              policy);
    EXPECT_EQ(parsed(R"({"namespace": [
        {"a": [{"policy": "read", "variables": [{"path": [{"x/y": {"capabilities": ["list"]}}]}]}]},
        {"b": {"capabilities": ["deny"]}}],
      "agent": [{"policy": "write"}]})"),
              policy);
    // Duplicate members are all kept, although a plain JSON parser would keep only the last.
    EXPECT_EQ(parsed("{\"namespace\":\n{\"a\": {\"policy\": \"read\", \"variables\":"
                     "{\"path\": {\"x/y\": {\"capabilities\": [\"list\"]}}}}}\n"
                     ",\"namespace\": {\"b\": {\"capabilities\": [\"deny\"]}}"
                     ",\"agent\": {\"policy\": \"write\"}}"),
              policy);
}

template <class Capability>
void expect_all_words(const std::string& before, const std::string& after, std::size_t count) {
    const auto words = vocabulary<Capability>().capabilities;
    EXPECT_EQ(words.size(), count);
    for (const auto& word : words) {
        EXPECT_EQ(refusal(before + "capabilities = [\"" + std::string{word.text} + "\"]" + after),
                  "");
    }
}

TEST(ParsePolicy, every_capability_has_its_word) {
    expect_all_words<NamespaceCapability>("namespace \"a\" { ", " }",
                                          std::size(namespace_capabilities));
    expect_all_words<VariableCapability>("namespace \"a\" { variables { path \"a\" { ", " } } }",
                                         5);
    expect_all_words<NodePoolCapability>("node_pool \"a\" { ", " }", 4);
    expect_all_words<HostVolumeCapability>("host_volume \"a\" { ", " }", 3);
    expect_all_words<OperatorCapability>("operator { ", " }", 6);
}

TEST(ParsePolicy, a_text_without_a_rule_allows_nothing) {
    EXPECT_EQ(parsed(""), Policy{});
    EXPECT_EQ(parsed("\n "), Policy{});
    EXPECT_TRUE(refusal("# later").contains("there is no rule in it"));
    EXPECT_TRUE(refusal("{}").contains("there is no rule in it"));
}

struct Refusal {
    std::string text;
    std::vector<std::string> told;  // expected in the error: position, value and remedy
};

class Refused : public ::testing::TestWithParam<Refusal> {};

TEST_P(Refused, error_has_position_value_and_remedy) {
    const std::string message = refusal(GetParam().text);
    for (const std::string& part : GetParam().told) {
        EXPECT_TRUE(message.contains(part))
            << GetParam().text << "\nlacks: " << part << "\nin: " << message;
    }
}

INSTANTIATE_TEST_SUITE_P(
    ParsePolicy, Refused,
    ::testing::Values(
        Refusal{"\nnamespaces \"a\" { policy = \"read\" }",
                {"policy:2,1", "\"namespaces\" is not known", "did you mean \"namespace\"?"}},
        Refusal{"sentinel { policy = \"read\" }",
                {"policy:1,1", "\"sentinel\"", "known: namespace"}},
        Refusal{"namespace \"a\" {\n  polcy = \"read\"\n}",
                {"policy:2,3", "\"polcy\" is not known in namespace", "\"policy\"?"}},
        Refusal{"namespace \"a\" {\n  policy = \"raed\"\n}",
                {"policy:2,12", "policy \"raed\"", "did you mean \"read\"?"}},
        Refusal{"namespace \"a\" { policy = read }", {"policy:1,26", "double quotes"}},
        Refusal{"namespace \"a\" { capabilities = [\"read-job\", \"submit-jobs\"] }",
                {"policy:1,45", "capability \"submit-jobs\"", "\"submit-job\"?"}},
        Refusal{"namespace \"a\" { capabilities = \"read-job\" }", {"must be a list", "[\""}},
        Refusal{"namespace { policy = \"read\" }",
                {"namespace has no name", "namespace \"NAME\" { ... }"}},
        Refusal{"namespace \"a\" \"b\" { policy = \"read\" }", {"two names"}},
        Refusal{"namespace \"a b\" { policy = \"read\" }",
                {"policy:1,11", "\"a b\"", "letters, digits and -"}},
        Refusal{"namespace \"\" { policy = \"read\" }", {"policy:1,11", "\"\""}},
        Refusal{"namespace \"a_b\" { policy = \"read\" }", {"\"a_b\""}},
        Refusal{"namespace \"" + std::string(129, 'a') + "\" { policy = \"read\" }", {"1 to 128"}},
        Refusal{"namespace \"a\" { variables { paht \"x\" { capabilities = [\"read\"] } } }",
                {"\"paht\"", "\"path\"?"}},
        Refusal{"namespace \"a\" { variables { path \"/x\" { capabilities = [\"read\"] } } }",
                {"\"/x\"", "without a / in front"}},
        Refusal{"namespace \"a\" { variables { path \"x\" { policy = \"read\" } } }",
                {"\"policy\" is not known in path", "capabilities"}},
        Refusal{"node_pool \"a\" { policy = \"scale\" }",
                {"policy \"scale\"", "deny, read, write"}},
        Refusal{"agent { policy = \"list\" }", {"policy \"list\"", "deny, read, write"}},
        Refusal{"agent {}", {"agent is empty", "policy = \"read\""}},
        Refusal{"agent \"a\" { policy = \"read\" }", {"agent takes no name", "agent { ... }"}},
        Refusal{"agent { policy = \"read\" }\nagent { policy = \"deny\" }",
                {"policy:2,1", "\"agent\" is there twice"}},
        Refusal{"agent = \"read\"", {"\"agent\" must be a block", "agent { ... }"}},
        Refusal{"{\"agent\": {\n  \"policy\": \"raed\"}}",
                {"policy:2,13", "\"raed\"", "\"read\"?"}},
        Refusal{"{\"namespace\": {\"a\": \"read\"}}", {"policy:1,16", "\"a\" must be a block"}},
        Refusal{"{\"agent\": {\"policy\": \"read\"}", {"policy:1,"}},
        Refusal{"namespace \"a\" {", {"policy:1,"}}));

TEST(ParsePolicy, all_problems_are_reported_in_source_order) {
    const std::string message = refusal("agnet {}\nnamespace \"a\" { policy = \"x\" }\nnod {}");
    const std::size_t first = message.find("agnet"), second = message.find("\"x\""),
                      third = message.find("\"nod\"");
    EXPECT_LT(first, second);
    EXPECT_LT(second, third);
    EXPECT_NE(third, std::string::npos);
}

TEST(ParsePolicy, sizes_and_depths_are_bounded) {
    const std::string large(policy_size_max + 1, ' ');
    EXPECT_TRUE(refusal(large + "agent { policy = \"read\" }").contains("too large"));
    EXPECT_TRUE(refusal("{" + large + "}").contains("too large"));
    std::string deep, list;
    for (int i = 0; i < 10'000; ++i) deep += "a {", list += "[";
    EXPECT_TRUE(refusal(deep).contains("too deeply"));
    EXPECT_TRUE(refusal("a = " + list).contains("too deeply"));
    EXPECT_NE(refusal("{\"a\": " + list).find("too deeply"), std::string::npos);
}

TEST(StoredPolicy, ignores_unknown_entries_and_keeps_the_rest) {
    const auto policy = parse_stored_policy(R"(
namespace "a" {
  policy       = "read"
  capabilities = ["deny-everything-twice", "submit-job"]
  new_block "x" { }
}
namespace "b" { policy = "of another release" }
future { policy = "read" }
agent { policy = "read" }
agent { policy = "deny" }
)");
    ASSERT_TRUE(policy);
    ASSERT_EQ(policy->namespaces.size(), 2U);
    EXPECT_TRUE(policy->namespaces[0].capabilities.includes(
        {NamespaceCapability::list_jobs, NamespaceCapability::submit_job}));
    // The rule is kept with no capabilities, so that a glob rule cannot apply in its place.
    EXPECT_EQ(policy->namespaces[1], (NamespaceRule{"b", {}, {}}));
    EXPECT_EQ(policy->level(Scope::agent), Level::deny);
}

TEST(StoredPolicy, is_an_error_where_it_cannot_be_read) {
    EXPECT_FALSE(parse_stored_policy("namespace \"a\" { policy = "));
    EXPECT_FALSE(parse_stored_policy("{\"namespace\": "));
}

}  // namespace
}  // namespace drover::acl
