// What promises to keep others out, and is not there yet, is refused by name.
#include "agent/protection.hpp"

#include <gtest/gtest.h>

#include "agent/config.hpp"

namespace drover::agent {
namespace {

std::string trouble(const std::vector<std::string>& files) {
    Config config;
    config.server.enabled = true;
    config.data_dir = "/var/lib/drover";
    for (const auto& text : files) {
        const auto merged = merge_text(config, "agent.hcl", text);
        EXPECT_TRUE(merged) << merged.error().message;
    }
    const auto checked = check(config);
    return checked ? "" : checked.error().message;
}

TEST(Protection, is_refused_by_name_where_it_is_promised) {
    const std::pair<const char*, const char*> promises[] = {
        {"acl {\n  enabled = true\n}", "acl.enabled"},
        {"tls {\n  http = true\n}", "tls.http"},
        {"tls {\n  rpc = true\n  ca_file = \"ca.pem\"\n}", "tls.rpc"},
        {"server {\n  encrypt = \"cg8StVXbQJ0gPvMd9o7yrg==\"\n}", "server.encrypt"},
    };
    for (const auto& [text, named] : promises) {
        const std::string message = trouble({text});
        EXPECT_TRUE(message.starts_with(named)) << message;
        EXPECT_NE(message.find("the setting would protect nothing"), std::string::npos) << message;
    }
}

TEST(Protection, is_not_missed_where_nobody_asks_for_it) {
    EXPECT_EQ(trouble({"acl {\n  enabled = false\n}\ntls {\n  http = false\n}"}), "");
    EXPECT_EQ(trouble({"acl {\n  enabled = true\n}", "acl {\n  enabled = false\n}"}), "")
        << "the later file holds";
}

TEST(Protection, is_warned_of_once_others_can_reach_the_agent) {
    EXPECT_EQ(warn_of_open_door({"127.0.0.1:4646", "[::1]:4646", "unix:///run/drover.sock"}), "");
    const std::string open = warn_of_open_door({"127.0.0.1:4646", "10.0.0.1:4646"});
    EXPECT_NE(open.find("10.0.0.1:4646"), std::string::npos) << open;
    EXPECT_NE(warn_of_open_door({"[::]:4646"}), "");
}

}  // namespace
}  // namespace drover::agent
