// Tests how the lookups of a node's templates are shared, retried and bounded.
#include "engine/templates/lookups.hpp"

#include <gtest/gtest.h>

namespace drover::templates {
namespace {

using schema::JsonValue;
using std::chrono::milliseconds;
using std::chrono::seconds;

class SharedLookups : public testing::Test {
protected:
    LookupState ask(TaskId task, const std::string& key = "a") {
        return lookups_.subscribe(
            now_, {task, 0},
            {key, key, {2, seconds{1}, seconds{3}}, std::make_shared<TaskId>(task)}, effects_);
    }
    void step() { notified_ += lookups_.step(now_, effects_).size(); }
    // Lets time pass until the next fetch begins.
    Fetch next() {
        now_ = std::max(now_, lookups_.next_deadline().value());
        effects_.clear();
        step();
        EXPECT_EQ(effects_.size(), 1U);
        return std::get<Fetch>(effects_.at(0));
    }
    void answer(const Fetch& fetch, Result<Fetched> outcome) {
        lookups_.fetched(now_, fetch.id, std::move(outcome), effects_);
        step();
    }

    Instant now_{};
    Effects effects_;
    std::size_t notified_{};
    Lookups lookups_{{.lookups_max = 3, .cached_bytes_max = 1000}};
};

TEST_F(SharedLookups, equal_keys_share_one_fetch_and_notify_only_on_change) {
    for (TaskId task = 1; task <= 100; ++task) EXPECT_FALSE(ask(task).is_answered);
    answer(next(), Fetched{JsonValue{"x"}, 7});
    const Fetch second = next();
    EXPECT_EQ(second.after, 7U);
    EXPECT_EQ(notified_, 100U);
    EXPECT_EQ(*ask(1).value, JsonValue{"x"});
    answer(second, Fetched{JsonValue{"x"}, 9});
    EXPECT_EQ(next().after, 9U);
    EXPECT_EQ(notified_, 100U);
}

TEST_F(SharedLookups, a_fetch_passes_to_another_task_and_ends_with_the_last) {
    (void)ask(1);
    answer(next(), Fetched{JsonValue{"x"}, 7});
    const Fetch first = next();
    (void)ask(2);
    lookups_.keep_only({1, 0}, {}, effects_);
    EXPECT_EQ(std::get<CancelFetch>(effects_.back()).id, first.id);
    const Fetch second = next();
    EXPECT_EQ(*std::static_pointer_cast<const TaskId>(second.source), 2U);
    EXPECT_EQ(second.after, 7U);
    answer(first, Fetched{JsonValue{"late"}, 8});
    EXPECT_EQ(*ask(2).value, JsonValue{"x"});
    lookups_.keep_only({2, 0}, {}, effects_);
    EXPECT_EQ(std::get<CancelFetch>(effects_.back()).id, second.id);
    EXPECT_EQ(lookups_.size(), 0U);
    EXPECT_FALSE(lookups_.next_deadline());
}

TEST_F(SharedLookups, an_index_that_goes_back_is_followed_and_index_zero_still_blocks) {
    (void)ask(1);
    answer(next(), Fetched{JsonValue{"new"}, 70});
    answer(next(), Fetched{JsonValue{"restored"}, 5});
    const Fetch afresh = next();
    EXPECT_EQ(afresh.after, 0U);
    EXPECT_EQ(*ask(1).value, JsonValue{"restored"});
    answer(afresh, Fetched{std::nullopt, 0});
    EXPECT_EQ(next().after, 1U);
    EXPECT_EQ(ask(1).value, nullptr);
}

TEST_F(SharedLookups, failures_keep_the_value_unless_access_is_refused_and_are_retried_for_ever) {
    (void)ask(1);
    answer(next(), Fetched{JsonValue{"x"}, 7});
    answer(next(), fail(Errc::timed_out, "away"));
    EXPECT_EQ(lookups_.next_deadline(), now_ + seconds{1});
    EXPECT_EQ(*ask(1).value, JsonValue{"x"});
    answer(next(), fail(Errc::permission_denied, "no"));
    EXPECT_EQ(lookups_.next_deadline(), now_ + seconds{2});
    EXPECT_EQ(ask(1).value, nullptr);
    EXPECT_FALSE(ask(1).retries_exhausted);
    answer(next(), fail(Errc::permission_denied, "no"));
    EXPECT_EQ(lookups_.next_deadline(), now_ + seconds{3});
    EXPECT_TRUE(ask(1).retries_exhausted);
    const Fetch again = next();
    EXPECT_EQ(again.after, 0U);
    answer(again, Fetched{JsonValue{"y"}, 7});
    EXPECT_FALSE(ask(1).failure);
    EXPECT_EQ(*ask(1).value, JsonValue{"y"});
}

TEST_F(SharedLookups, a_source_without_blocking_queries_says_when_it_is_asked_again) {
    (void)ask(1);
    answer(next(), Fetched{JsonValue{"x"}, 0, milliseconds{700}});
    EXPECT_EQ(lookups_.next_deadline(), now_ + milliseconds{700});
    answer(next(), Fetched{JsonValue{"y"}, 0, Duration::max()});
    EXPECT_FALSE(lookups_.next_deadline());
}

TEST_F(SharedLookups, a_holder_beyond_the_limit_is_rejected_and_notified_when_capacity_is_free) {
    for (const char* const key : {"a", "b", "c"}) EXPECT_FALSE(ask(1, key).failure);
    EXPECT_TRUE(ask(2, "d").retries_exhausted);
    now_ += seconds{5};
    step();
    EXPECT_EQ(notified_, 0U);
    lookups_.keep_only({1, 0}, {"a"}, effects_);
    now_ += seconds{5};
    step();
    EXPECT_EQ(notified_, 1U);
    EXPECT_FALSE(ask(2, "d").failure);
}

TEST_F(SharedLookups, a_value_beyond_the_byte_limit_fails_until_there_is_room) {
    const JsonValue large{JsonValue::Object{{"key", std::string(600, 'x')}}};
    (void)ask(1, "a");
    answer(next(), Fetched{large, 0, Duration::max()});
    (void)ask(2, "b");
    answer(next(), Fetched{JsonValue{"small"}, 7});
    answer(next(), Fetched{large, 8});
    EXPECT_EQ(ask(2, "b").failure.value().code, Errc::overloaded);
    EXPECT_EQ(*ask(2, "b").value, JsonValue{"small"});
    lookups_.keep_only({1, 0}, {}, effects_);
    answer(next(), Fetched{large, 8});
    answer(next(), Fetched{large, 9});  // it takes the place of the cached value
    EXPECT_FALSE(ask(2, "b").failure);
    EXPECT_GT(lookups_.cached_bytes(), 600U);
    answer(next(), fail(Errc::permission_denied, "revoked"));
    EXPECT_EQ(lookups_.cached_bytes(), 0U);
}

}  // namespace
}  // namespace drover::templates
