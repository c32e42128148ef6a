// Tests when feeds query and what sockets receive, on a simulated clock.
#include "engine/views/feeds.hpp"

#include <gtest/gtest.h>

#include "engine/state/query/read.hpp"

namespace drover::views {
namespace {

// A server whose state changes all the time, and which answers within one tick.
struct BusyHost final : Feeds::Host {
    Feeds feeds;
    Instant now{};
    std::map<FeedId, schema::Request> pending;
    std::map<SocketId, std::vector<std::string>> received;  // without heartbeats
    std::uint64_t index = 0, queries = 0, cost = 1;
    std::size_t padding = 0;
    bool is_full = false, is_denied = false;

    void query(FeedId feed, const schema::Request& request) override {
        pending[feed] = request;
        ++queries;
    }
    void abandon(FeedId feed) override { pending.erase(feed); }
    bool send(SocketId socket, std::string message) override {
        if (!is_full && message.starts_with(R"({"ID")"))
            received[socket].push_back(std::move(message));
        return !is_full;
    }
    void answered(SocketId /*socket*/, SubscriptionId /*id*/,
                  const std::optional<Error>& /*error*/) override {}

    void watch(SocketId socket, const std::string& namespace_ = "default") {
        schema::Request request;
        request.set_namespace_(namespace_);
        feeds.open(socket);
        feeds.subscribe(socket, 1, request);
    }

    // Steps only after an input or at the requested time, as the agent does.
    void run(int milliseconds) {
        auto wake = feeds.step(now, {}, *this);
        for (int passed = 0; passed < milliseconds; passed += 10) {
            now += std::chrono::milliseconds{10};
            if (pending.empty() && (!wake || now < *wake)) continue;
            for (const auto& [feed, request] : std::exchange(pending, {}))
                feeds.on_response(now, feed, next_response());
            wake = feeds.step(now, {}, *this);
        }
    }

    schema::Response next_response() {
        schema::Response response;
        response.set_index(++index);
        response.mutable_view()->set_json(R"({"N":")" + std::to_string(index) +
                                          std::string(padding, ' ') + "\"}");
        response.mutable_view()->set_cost(cost);
        if (is_denied) state::refuse(response, Errc::permission_denied, "Permission denied");
        return response;
    }
};

TEST(Feeds, EqualSubscriptionsShareFourQueriesASecond) {
    BusyHost host;
    for (SocketId socket = 0; socket < 50; ++socket) host.watch(socket);
    host.run(10'000);
    EXPECT_NEAR(static_cast<double>(host.queries), 39, 2);
    EXPECT_EQ(host.received[49].size(), host.queries);
}

TEST(Feeds, ExpensiveViewsShareTheBudgetFairly) {
    BusyHost host;
    host.cost = cost_per_second / 10;
    for (SocketId socket = 0; socket < 50; ++socket) host.watch(socket, std::to_string(socket));
    host.run(10'000);
    host.queries = 0;
    host.run(100'000);
    EXPECT_NEAR(static_cast<double>(host.queries), 1000, 50);
    for (const auto& [socket, messages] : host.received) EXPECT_GE(messages.size(), 20U) << socket;
}

TEST(Feeds, LargeUpdatesKeepToTheSocketsRate) {
    BusyHost host;
    host.padding = socket_bytes_per_second;
    host.watch(1);
    host.run(20'000);
    EXPECT_NEAR(static_cast<double>(host.received[1].size()), 20, 2);
}

TEST(Feeds, NothingPilesUpForASlowReader) {
    BusyHost host;
    host.watch(1);
    host.run(10);
    host.is_full = true;
    host.run(60'000);
    host.is_full = false;
    host.run(250);
    EXPECT_EQ(host.received[1].size(), 2U);
}

TEST(Feeds, AnErrorIsSentOnceAndRetried) {
    BusyHost host;
    host.is_denied = true;
    host.watch(1);
    host.run(5000);
    ASSERT_EQ(host.received[1].size(), 1U);
    EXPECT_EQ(host.received[1][0],
              R"({"ID":1,"Error":{"Status":403,"Message":"Permission denied"}})");
    host.is_denied = false;
    host.run(1100);
    EXPECT_TRUE(host.received[1].back().starts_with(R"({"ID":1,"Set":{"N")"));
}

TEST(Feeds, ANewSubscriberGetsNoResultFromBeforeARevocation) {
    BusyHost host;
    host.watch(1);
    host.run(20);
    host.is_denied = true;
    host.watch(2);
    host.run(20);
    ASSERT_EQ(host.received[2].size(), 1U);
    EXPECT_TRUE(host.received[2][0].contains("403"));
}

TEST(Feeds, TheLastSocketEndsQueriesAndTimers) {
    BusyHost host;
    host.watch(1);
    host.run(0);
    ASSERT_EQ(host.pending.size(), 1U);
    host.feeds.close(1);
    EXPECT_FALSE(host.feeds.step(host.now, {}, host));
    EXPECT_TRUE(host.pending.empty());
}

}  // namespace
}  // namespace drover::views
