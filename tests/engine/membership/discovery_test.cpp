// An agent looks its servers up for as long as it needs them.
#include "engine/membership/discovery.hpp"

#include <gtest/gtest.h>

namespace drover::membership {
namespace {

struct Lookups {
    Discovery engine;
    Instant now{};
    int calls{}, reports{};
    bool has_given_up{};
    std::vector<std::string> servers{};

    void run(int seconds, bool has_servers, const std::vector<std::string>& found) {
        for (calls = 0; seconds > 0 && !has_given_up; --seconds, now += std::chrono::seconds{1}) {
            Discovery::Effects effects;
            engine.poll(now, has_servers, effects);
            engine.poll(now, has_servers, effects);
            calls += static_cast<int>(effects.size());
            if (!effects.empty()) engine.ended(now, 0, found, effects);
            for (const auto& effect : effects) {
                reports += std::holds_alternative<Report>(effect) ? 1 : 0;
                has_given_up |= std::holds_alternative<Discovery::GiveUp>(effect);
                if (const auto* const use = std::get_if<Discovery::UseServers>(&effect))
                    servers = use->addresses;
            }
        }
    }
};

TEST(Discovery, backs_off_and_reports_an_error_once) {
    Lookups agent{Discovery{{{.name = "source"}}}};
    agent.run(3600, false, {});
    agent.run(300, false, {});
    EXPECT_EQ(agent.calls, 10);
    EXPECT_EQ(agent.reports, 1);
}

TEST(Discovery, rests_until_the_servers_are_lost) {
    Lookups agent{Discovery{{{.name = "source", .attempts_max = 3}}}};
    agent.run(1, false, {"old"});
    agent.run(100, true, {"new"});
    EXPECT_EQ(agent.calls, 0);
    agent.run(100, false, {});
    EXPECT_EQ(agent.servers, std::vector<std::string>{"old"});
    agent.run(30, false, {"new"});
    EXPECT_EQ(agent.servers, std::vector<std::string>{"new"});
}

TEST(Discovery, asks_a_fallback_only_while_the_servers_stay_lost) {
    Lookups agent{Discovery{{{.name = "source", .is_fallback = true}}}};
    agent.run(4, false, {"found"});
    agent.run(100, true, {"found"});
    agent.run(4, false, {"found"});
    EXPECT_TRUE(agent.servers.empty());
    agent.run(2, false, {"found"});
    EXPECT_EQ(agent.servers, std::vector<std::string>{"found"});
}

TEST(Discovery, does_not_repeat_what_is_needed_once) {
    Lookups agent{Discovery{{{.name = "source", .is_renewal = true, .is_once = true}}}};
    agent.run(3600, true, {});
    EXPECT_EQ(agent.calls, 1);
}

TEST(Discovery, obeys_retry_max) {
    Lookups agent{Discovery{{{.name = "source", .attempts_max = 3}}}};
    agent.run(100, false, {});
    EXPECT_TRUE(agent.has_given_up);
    EXPECT_EQ(agent.calls, 3);
}

}  // namespace
}  // namespace drover::membership
