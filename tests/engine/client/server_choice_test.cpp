#include "engine/client/node/server_choice.hpp"

#include <gtest/gtest.h>

namespace drover::client {
namespace {

using Names = std::set<std::string>;

TEST(ServerChoice, begins_with_what_was_configured) {
    const ServerChoice choice{{"a", "b"}};
    EXPECT_EQ(choice.next(), "a");
    EXPECT_EQ(choice.next({"a"}), "b");
    EXPECT_EQ(choice.next({"a", "b"}), "");
    EXPECT_EQ(choice.kept(), (Names{"a", "b"}));
}

TEST(ServerChoice, prefers_the_servers_that_the_cluster_names) {
    ServerChoice choice{{"name"}};
    choice.answered("name");
    choice.learn({"s1", "s2"});
    EXPECT_EQ(choice.next(), "s1");
    EXPECT_EQ(choice.kept(), (Names{"s1", "s2"}));
}

TEST(ServerChoice, stays_with_the_server_that_answers) {
    ServerChoice choice{{"s1"}};
    choice.learn({"s1", "s2", "s3"});
    choice.failed("s1");
    EXPECT_EQ(choice.next(), "s2");
    choice.answered("s2");
    choice.answered("s1");
    choice.answered("s2");
    EXPECT_EQ(choice.next(), "s2");
}

TEST(ServerChoice, always_falls_back_to_the_configured_servers) {
    ServerChoice choice{{"name"}};
    choice.answered("name");
    for (const auto* const server : {"s1", "s2", "s3"}) choice.learn({server});
    choice.failed("s3");
    EXPECT_EQ(choice.next(), "name");
    EXPECT_EQ(choice.kept(), (Names{"name", "s3"}));
    choice.answered("name");
    choice.learn({"s4"});
    EXPECT_EQ(choice.next(), "s4");
    EXPECT_EQ(choice.kept(), (Names{"s4"}));
}

TEST(ServerChoice, rotates_through_all_servers_if_none_answers) {
    ServerChoice choice{{"name"}};
    choice.learn({"s1", "s2"});
    std::string order;
    for (int i = 0; i < 6; ++i) {
        const std::string server = choice.next();
        order += server + " ";
        choice.failed(server);
    }
    EXPECT_EQ(order, "s1 s2 name s1 s2 name ");
}

TEST(ServerChoice, ignores_an_empty_server_list) {
    ServerChoice choice{{"name"}};
    choice.learn({"s1"});
    choice.learn({});
    EXPECT_EQ(choice.next(), "s1");
}

TEST(ServerChoice, tries_remembered_servers_last_until_it_learns_a_new_list) {
    ServerChoice choice{{"name"}, {"s1"}};
    EXPECT_EQ(choice.next(), "name");
    EXPECT_EQ(choice.next({"name"}), "s1");
    EXPECT_EQ(choice.learn({"s2"}), std::vector<std::string>{});
    EXPECT_EQ(choice.next({"name", "s2"}), "");
}

TEST(ServerChoice, returns_the_dropped_servers) {
    ServerChoice choice{{"s1"}};
    choice.learn({"s1", "s2"});
    EXPECT_EQ(choice.learn({"s1", "s2"}), std::nullopt);
    EXPECT_EQ(choice.learn({"s3"}), std::vector<std::string>{"s2"}) << "s1 was configured";
}

}  // namespace
}  // namespace drover::client
