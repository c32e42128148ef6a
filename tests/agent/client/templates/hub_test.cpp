// Tests LookupHub with a data source whose responses the test controls.
#include <gtest/gtest.h>

#include <atomic>
#include <deque>
#include <mutex>

#include "agent/client/templates/lookup_hub.hpp"
#include "agent/client/templates/template_wait.hpp"
#include "engine/schema/task.pb.h"
#include "tests/agent/support.hpp"

namespace drover::agent::lookups {
namespace {

using cluster::eventually;
using schema::JsonValue;
using std::chrono::milliseconds;

class Hub : public testing::Test {
protected:
    struct Call {
        std::uint64_t task{}, after{};
        std::stop_token cancelled;
        OnFetched done;
    };

    LookupState ask(std::uint64_t task, const std::string& key = "a") {
        const Fetch fetch = [this, task](std::uint64_t after, const std::stop_token& cancelled,
                                         OnFetched done) {
            const std::lock_guard lock{mutex_};
            calls_.push_back({task, after, cancelled, std::move(done)});
        };
        return hub_.ask({task, 0}, {key, key, {2, milliseconds{1}, milliseconds{2}}, fetch});
    }
    std::size_t waiting() {
        const std::lock_guard lock{mutex_};
        return calls_.size();
    }
    Call next() {
        if (!eventually([&] { return waiting() > 0; })) throw std::runtime_error{"no fetch comes"};
        const std::lock_guard lock{mutex_};
        Call call = std::move(calls_.front());
        calls_.pop_front();
        return call;
    }

    std::mutex mutex_;
    std::deque<Call> calls_;
    std::atomic<std::size_t> notified_{0};
    LookupHub hub_{[this](const std::set<Holder>& holders) { notified_ += holders.size(); },
                   {3, milliseconds{1}, milliseconds{1}, milliseconds{1}}};
};

TEST_F(Hub, equal_keys_share_one_fetch_and_notify_only_on_change) {
    for (std::uint64_t task = 1; task <= 100; ++task) EXPECT_FALSE(ask(task).is_answered);
    next().done(Fetched{JsonValue{"x"}, 7});
    Call second = next();
    EXPECT_EQ(second.after, 7U);
    EXPECT_EQ(notified_, 100U);
    EXPECT_EQ(*ask(1).value, JsonValue{"x"});
    second.done(Fetched{JsonValue{"x"}, 9});
    EXPECT_EQ(next().after, 9U);
    EXPECT_EQ(notified_, 100U);
    EXPECT_EQ(waiting(), 0U);
}

TEST_F(Hub, a_fetch_passes_to_another_task_and_ends_with_the_last) {
    (void)ask(1);
    next().done(Fetched{JsonValue{"x"}, 7});
    const Call first = next();
    (void)ask(2);
    hub_.keep_only({1, 0}, {});
    const Call second = next();
    EXPECT_TRUE(first.cancelled.stop_requested());
    EXPECT_EQ(second.task, 2U);
    EXPECT_EQ(second.after, 7U);
    first.done(Fetched{JsonValue{"late"}, 8});
    EXPECT_EQ(*ask(2).value, JsonValue{"x"});
    hub_.keep_only({2, 0}, {});
    EXPECT_TRUE(eventually([&] { return second.cancelled.stop_requested(); }));
    EXPECT_EQ(hub_.size(), 0U);
}

TEST_F(Hub, an_index_that_goes_back_is_followed_and_index_zero_still_blocks) {
    (void)ask(1);
    next().done(Fetched{JsonValue{"new"}, 70});
    next().done(Fetched{JsonValue{"restored"}, 5});
    const Call afresh = next();
    EXPECT_EQ(afresh.after, 0U);
    EXPECT_EQ(*ask(1).value, JsonValue{"restored"});
    afresh.done(Fetched{std::nullopt, 0});
    EXPECT_EQ(next().after, 1U);
    EXPECT_EQ(ask(1).value, nullptr);
}

TEST_F(Hub, failures_keep_the_value_unless_access_is_refused_and_are_retried_for_ever) {
    (void)ask(1);
    next().done(Fetched{JsonValue{"x"}, 7});
    next().done(fail(Errc::timed_out, "away"));
    EXPECT_EQ(*ask(1).value, JsonValue{"x"});
    next().done(fail(Errc::permission_denied, "no"));
    EXPECT_EQ(ask(1).value, nullptr);
    EXPECT_FALSE(ask(1).retries_exhausted);
    next().done(fail(Errc::permission_denied, "no"));
    EXPECT_TRUE(ask(1).retries_exhausted);
    const Call again = next();
    EXPECT_EQ(again.after, 0U);
    again.done(Fetched{JsonValue{"y"}, 7});
    EXPECT_FALSE(ask(1).failure);
    EXPECT_EQ(*ask(1).value, JsonValue{"y"});
}

TEST_F(Hub, a_source_without_blocking_queries_says_when_it_is_asked_again) {
    (void)ask(1);
    const Call first = next();
    const auto answered = cluster::Clock::now();
    first.done(Fetched{JsonValue{"x"}, 0, milliseconds{50}});
    next().done(Fetched{JsonValue{"y"}, 0, Duration::max()});
    EXPECT_GE(cluster::Clock::now() - answered, milliseconds{50});
    cluster::pause_for(milliseconds{50});
    EXPECT_EQ(waiting(), 0U);
}

TEST_F(Hub, lookups_are_bounded_and_a_stop_cancels_them) {
    for (const char* const key : {"a", "b", "c"}) EXPECT_FALSE(ask(1, key).failure);
    EXPECT_TRUE(ask(1, "d").retries_exhausted);
    const Call call = next();
    hub_.stop();
    EXPECT_TRUE(call.cancelled.stop_requested());
    call.done(Fetched{JsonValue{"late"}, 1});
    EXPECT_EQ(notified_, 0U);
}

TEST_F(Hub, a_rejected_holder_is_notified_when_capacity_is_free) {
    for (const char* const key : {"a", "b", "c"}) (void)ask(1, key);
    EXPECT_TRUE(ask(2, "d").failure);
    hub_.keep_only({1, 0}, {"a"});
    EXPECT_TRUE(eventually([&] { return notified_ == 1; }));
    EXPECT_FALSE(ask(2, "d").failure);
}

TEST(DataWait, it_is_short_unless_the_job_or_the_node_says_otherwise) {
    using std::chrono::seconds;
    schema::Template block;
    TemplateRules rules;
    EXPECT_EQ(data_wait_of(block, rules).min, milliseconds{100});
    EXPECT_EQ(data_wait_of(block, rules).max, seconds{1});
    rules.wait_min_least = seconds{2};
    EXPECT_EQ(data_wait_of(block, rules).min, seconds{2});
    rules.has_wait_block = true;
    EXPECT_EQ(data_wait_of(block, rules).min, seconds{5});
    block.mutable_wait()->set_min(Duration{seconds{3}}.count());
    EXPECT_EQ(data_wait_of(block, rules).min, seconds{3});
}

}  // namespace
}  // namespace drover::agent::lookups
