// Evaluations that end without a run of their own.
#include "engine/control/evaluations/closing.hpp"
#include "engine/control/leader/leader.hpp"

#include <gtest/gtest.h>

#include "tests/engine/scheduler/harness.hpp"

namespace drover::control {
namespace {

using namespace scheduler::testing;

struct Stored {
    Harness harness;
    Prng ids{1};

    Stored() { harness.register_job(make_job("web", 1)); }
    std::vector<EntryPtr> close(const Endings& endings) {
        return close_evaluations(harness.view(), Config{}, endings, {harness.wall, ids});
    }
};

TEST(Closing, says_why) {
    Stored stored;
    const auto entries = stored.close(
        {{stored.harness.add_evaluation("web")}, {stored.harness.add_evaluation("web")}, {}});
    ASSERT_EQ(entries.size(), 1U);
    const auto& closed = entries[0]->upsert_evaluations().evaluations();
    ASSERT_EQ(closed.size(), 2);
    EXPECT_EQ(closed[0].status(), "canceled");
    EXPECT_EQ(closed[0].status_description(), "canceled after more recent eval was processed");
    EXPECT_EQ(closed[1].status(), "canceled");
    EXPECT_EQ(closed[1].status_description(), "existing blocked evaluation exists for job \"web\"");
}

TEST(Closing, a_refused_cancellation_stays_tracked_and_is_retried) {
    Stored stored;
    schema::Entry entry;
    for (int i = 0; i < 2; ++i) {
        auto& one = *entry.mutable_upsert_evaluations()->add_evaluations();
        one = stored.harness.make_evaluation("web");
        one.set_status("blocked");
    }
    stored.harness.apply(std::move(entry));
    const state::StateView view = stored.harness.view();
    Moment moment{Instant{}, stored.harness.wall};
    Leader leader{Config{}, state::StateConfig{}, Prng{1}, view, moment};
    const EntryPtr cancellation = leader.work(view, moment).proposals.at(0);
    leader.refused(cancellation, moment);
    EXPECT_TRUE(leader.looks_after(cancellation->upsert_evaluations().evaluations(0)));
    moment.now += std::chrono::seconds{1};
    EXPECT_EQ(leader.work(view, moment).proposals.at(0), cancellation);
}

TEST(Closing, what_is_given_up_is_followed_up_unless_its_job_is_gone) {
    Stored stored;
    const auto of_web = stored.harness.add_evaluation("web");
    const auto of_nobody = stored.harness.add_evaluation("purged");
    const auto entries = stored.close({{}, {}, {of_web, of_nobody}});
    ASSERT_EQ(entries.size(), 1U);
    const auto& written = entries[0]->upsert_evaluations().evaluations();
    ASSERT_EQ(written.size(), 3);
    EXPECT_EQ(written[0].next_eval(), written[1].id());
    EXPECT_EQ(written[1].triggered_by(), "failed-follow-up");
    EXPECT_EQ(written[2].id(), of_nobody->id());
    EXPECT_EQ(written[2].status(), "failed");
    EXPECT_TRUE(written[2].next_eval().empty());
}

TEST(Closing, a_storm_of_them_takes_several_entries) {
    Stored stored;
    Endings endings;
    for (int i = 0; i < 1500; ++i)
        endings.superseded.push_back(stored.harness.add_evaluation("web"));
    const auto entries = stored.close(endings);
    ASSERT_EQ(entries.size(), 3U);
    EXPECT_EQ(entries[0]->upsert_evaluations().evaluations_size(), 728);
    EXPECT_EQ(entries[2]->upsert_evaluations().evaluations_size(), 1500 - 2 * 728);
}

TEST(Closing, what_is_gone_is_left_alone) {
    Stored stored;
    auto gone = std::make_shared<schema::Evaluation>(*stored.harness.add_evaluation("web"));
    gone->set_id(node_id(9).raw());
    EXPECT_TRUE(stored.close({{gone}, {}, {gone}}).empty());
}

}  // namespace
}  // namespace drover::control
