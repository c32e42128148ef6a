// Tests the model of ACL rules with the manual's examples.
#include <gtest/gtest.h>

#include "sim/model/access/caller.hpp"

namespace drover::sim::model::access {
namespace {

Caller client_with(std::initializer_list<std::string_view> policies) {
    Caller caller{Caller::Kind::client};
    for (const std::string_view policy : policies) add_rules(policy, caller.rules);
    return caller;
}

TEST(AccessModel, AnExactNameHidesEveryPattern) {
    const Caller caller =
        client_with({R"(namespace "*" { policy = "write" } namespace "prod" { policy = "read" })"});
    EXPECT_TRUE(caller.may_in("web", "purge-job"));
    EXPECT_TRUE(caller.may_in("prod", "read-job"));
    EXPECT_FALSE(caller.may_in("prod", "purge-job"));
}

TEST(AccessModel, TheLaterOfTwoEquallyClosePatternsApplies) {
    const Caller caller = client_with(
        {R"(namespace "w*" { policy = "read" })", R"(namespace "*b" { policy = "deny" })"});
    EXPECT_TRUE(caller.may_in("web", "read-job"));
    EXPECT_FALSE(caller.may_anything_in("db"));
}

TEST(AccessModel, CapabilitiesOfTwoPoliciesAddUp) {
    constexpr auto lists = R"(namespace "web" { capabilities = ["list-jobs"] })";
    constexpr auto reads = R"(namespace "web" { capabilities = ["read-job"] })";
    EXPECT_FALSE(client_with({lists}).may_in("web", "read-scaling-policy"));
    EXPECT_TRUE(client_with({lists, reads}).may_in("web", "read-scaling-policy"));
}

TEST(AccessModel, ADeniedNamespaceHasNoVariables) {
    const Caller caller =
        client_with({R"(namespace "*" { variables { path "app/*" { capabilities = ["write"] } } })",
                     R"(namespace "prod" { policy = "deny" })"});
    EXPECT_TRUE(caller.may({"variables", "web", "app/db"}, "write"));
    EXPECT_FALSE(caller.may({"variables", "web", "app/db"}, "read"));
    EXPECT_FALSE(caller.may({"variables", "prod", "app/db"}, "write"));
}

}  // namespace
}  // namespace drover::sim::model::access
