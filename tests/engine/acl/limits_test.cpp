// Tests the limits on ACL names and token lifetimes, at and beyond each bound.
#include "engine/policy/limits.hpp"

#include <gtest/gtest.h>

#include <string>

namespace drover::acl {
namespace {

using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;

TEST(Limits, policies_and_roles_have_short_plain_names) {
    for (const std::string& name :
         {std::string{"a"}, std::string{"Read-Only-2"}, std::string(128, 'a')}) {
        EXPECT_TRUE(check_policy_name(name)) << name;
        EXPECT_TRUE(check_role_name(name)) << name;
    }
    for (const std::string& name : {std::string{}, std::string{"a b"}, std::string{"a_b"},
                                    std::string{"*"}, std::string{"../a"}, std::string(129, 'a')}) {
        EXPECT_FALSE(check_policy_name(name)) << name;
        EXPECT_FALSE(check_role_name(name)) << name;
    }
    EXPECT_EQ(check_policy_name("a b").error().message,
              "invalid policy name \"a b\": write 1 to 128 letters, digits and -");
}

TEST(Limits, other_texts_are_only_bounded) {
    EXPECT_TRUE(check_token_name(""));
    EXPECT_TRUE(check_token_name("Ada's laptop, " + std::string(242, '!')));
    EXPECT_FALSE(check_token_name(std::string(257, 'a')));
    EXPECT_TRUE(check_description(std::string(256, 'a')));
    EXPECT_TRUE(check_description(std::string(257, 'a')).error().message.contains("has 257 bytes"));
}

TEST(Limits, only_client_tokens_name_policies_or_roles) {
    EXPECT_EQ(parse_token_type("client"), TokenType::client);
    EXPECT_EQ(parse_token_type("management"), TokenType::management);
    EXPECT_FALSE(parse_token_type("Client"));
    EXPECT_FALSE(parse_token_type(""));
    EXPECT_TRUE(check_token_rights(TokenType::client, 1, 0));
    EXPECT_TRUE(check_token_rights(TokenType::client, 0, 1));
    EXPECT_FALSE(check_token_rights(TokenType::client, 0, 0));
    EXPECT_TRUE(check_token_rights(TokenType::management, 0, 0));
    EXPECT_FALSE(check_token_rights(TokenType::management, 1, 0));
    EXPECT_FALSE(check_token_rights(TokenType::management, 0, 1));
}

TEST(Limits, a_token_lasts_for_ever_or_between_its_bounds) {
    const LifetimeBounds bounds;
    for (const Duration lifetime : {Duration{0}, Duration{minutes{1}}, Duration{hours{24}}}) {
        EXPECT_TRUE(check_token_lifetime(lifetime, bounds)) << lifetime.count();
    }
    for (const Duration lifetime :
         {Duration{-1}, Duration{1}, Duration{seconds{59}}, Duration{hours{24}} + Duration{1}}) {
        EXPECT_FALSE(check_token_lifetime(lifetime, bounds)) << lifetime.count();
    }
    EXPECT_TRUE(check_token_lifetime(seconds{5}, bounds)
                    .error()
                    .message.contains("(was 5s): give it between 1m0s and 24h0m0s"));
    EXPECT_TRUE(check_token_lifetime(seconds{5}, {.shortest = seconds{5}, .longest = seconds{5}}));
}

}  // namespace
}  // namespace drover::acl
