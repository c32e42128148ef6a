// What was said of the counts of a job's groups, how far these are from being reached, and the
// policies that limit them.
#include <gtest/gtest.h>

#include "engine/schema/job.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/state/query/query.hpp"
#include "engine/state/query/scale_status.hpp"
#include "tests/engine/state/entries.hpp"
#include "tests/engine/state/fixture.hpp"

namespace drover::state {
namespace {

using namespace testing;

schema::ScalingNote note(const std::string& job, const std::string& message,
                         std::optional<std::int64_t> count = std::nullopt) {
    schema::ScalingNote note;
    note.set_namespace_("default");
    note.set_job_id(job);
    note.set_group("web");
    note.mutable_event()->set_message(message);
    if (count) note.mutable_event()->set_count(*count);
    return note;
}

struct Scaled : World {
    void say(const std::string& message) {
        schema::Entry entry;
        *entry.mutable_note_scaling() = note("a", message);
        must(entry);
    }
    void scale(int count) {
        schema::Entry entry;
        *entry.mutable_register_job()->mutable_job() = make_job("a", count);
        *entry.mutable_register_job()->mutable_scaling() = note("a", "changed", count);
        must(entry);
    }
    void deregister(bool purge) { must(purge ? entries::job_purge("a") : entries::job_stop("a")); }
    [[nodiscard]] schema::GroupScaleStatus group() const {
        return scale_status(state.view(), *state.view().job(job_key("a"))).task_groups(0);
    }
};

TEST(ScalingEvents, TellFromWhichCountToWhichAndTheNewestComesFirst) {
    Scaled world;
    world.register_job(make_job("a", 2));
    world.scale(5);
    world.say("all is well");
    const schema::GroupScaleStatus group = world.group();
    ASSERT_EQ(group.events_size(), 2);
    EXPECT_EQ(group.events(0).message(), "all is well");
    EXPECT_FALSE(group.events(0).has_count());
    EXPECT_EQ(group.events(0).previous_count(), 5);
    EXPECT_EQ(group.events(0).create_index(), 12U);
    EXPECT_EQ(group.events(1).count(), 5);
    EXPECT_EQ(group.events(1).previous_count(), 2);
    EXPECT_EQ(group.desired(), 5);
}

TEST(ScalingEvents, AreTheNewestTwentyOfEachGroupAndOutliveASnapshotButNotAPurge) {
    Scaled world;
    world.register_job(make_job("a"));
    for (int i = 1; i <= 25; ++i) world.say(std::to_string(i));
    ASSERT_EQ(world.group().events_size(), 20);
    EXPECT_EQ(world.group().events(0).message(), "25");
    EXPECT_EQ(world.group().events(19).message(), "6");
    const auto restored = read_snapshot(write_snapshot(world.state.view()));
    ASSERT_TRUE(restored.has_value()) << restored.error().message;
    EXPECT_EQ(restored->digest(), world.state.digest());
    EXPECT_EQ(restored->view().scaling_events(job_key("a"))->groups(0).events_size(), 20);
    world.deregister(false);
    EXPECT_EQ(world.group().events_size(), 20);
    world.deregister(true);
    EXPECT_FALSE(world.state.view().scaling_events(job_key("a")));
}

TEST(ScalingEvents, OfAGroupThatIsGoneAreRefused) {
    Scaled world;
    world.register_job(make_job("a"));
    const Digest before = world.state.digest();
    schema::Entry entry;
    *entry.mutable_note_scaling() = note("a", "late");
    entry.mutable_note_scaling()->set_group("gone");
    EXPECT_EQ(world.apply(entry).error.code, Errc::not_found);
    *entry.mutable_note_scaling() = note("purged", "late");
    EXPECT_EQ(world.apply(entry).error.code, Errc::not_found);
    EXPECT_EQ(world.state.digest(), before);
}

schema::Allocation judged(std::uint32_t number, std::optional<bool> healthy, bool canary = false) {
    schema::Allocation allocation = make_allocation(number, "a");
    auto& status = *allocation.mutable_deployment_status();
    if (healthy) status.set_healthy(*healthy);
    status.set_canary(canary);
    return allocation;
}

TEST(ScaleStatus, CountsWhatStandsAndNeitherWhatEndsNorCanaries) {
    Scaled world;
    world.register_node(1);
    world.register_job(make_job("a", 4));
    world.place(judged(1, true));
    world.place(judged(2, false));
    world.place(judged(3, std::nullopt));
    world.place(judged(4, true));        // told to stop, and still running
    world.place(judged(5, true));        // over
    world.place(judged(6, true, true));  // a canary
    for (std::uint32_t i : {1U, 2U, 4U, 6U}) world.report(i, "running");
    world.report(5, "complete");
    world.stop(4);
    const schema::GroupScaleStatus group = world.group();
    EXPECT_EQ(group.desired(), 4);
    EXPECT_EQ(group.placed(), 3);
    EXPECT_EQ(group.running(), 2);
    EXPECT_EQ(group.healthy(), 1);
    EXPECT_EQ(group.unhealthy(), 1);
}

TEST(ScaleStatus, ABlockedReaderIsWokenByWhateverMovesIt) {
    Scaled world;
    world.register_node(1);
    world.register_job(make_job("a", 1));
    world.register_job(make_job("b", 1));
    schema::Query question;
    question.set_job_scale("a");
    const auto keys = watch_keys("default", question);
    const auto expect_woken = [&](const char* why, schema::Entry entry, bool woken) {
        const std::uint64_t before = watch_index(world.state.view(), "default", question);
        const auto touched = world.apply(std::move(entry)).changes.keys();
        const bool found =
            std::ranges::any_of(keys, [&](const WatchKey& key) { return touched.contains(key); });
        EXPECT_EQ(found, woken) << why;
        EXPECT_EQ(watch_index(world.state.view(), "default", question) > before, woken) << why;
        EXPECT_EQ(world.ask(question).index(),
                  watch_index(world.state.view(), "default", question));
    };
    schema::Entry entry;
    *entry.mutable_note_scaling() = note("a", "a word");
    expect_woken("an event", entry, true);
    *entry.mutable_note_scaling() = note("b", "a word");
    expect_woken("an event of another job", entry, false);
    *entry.mutable_register_job()->mutable_job() = make_job("a", 3);
    expect_woken("another count", entry, true);
    schema::Allocation& placed =
        *entry.mutable_apply_plan()->mutable_plan()->add_placements()->add_allocations();
    placed = make_allocation(1, "a");
    *entry.mutable_apply_plan()->mutable_plan()->mutable_job() =
        *world.state.view().job(job_key("a"));
    expect_woken("an allocation", entry, true);
    question.set_job_scale("nobody");
    EXPECT_EQ(world.ask(question).failure().message(), "job not found");
}

// ---- policies

schema::Job limited(const std::string& id, std::int64_t max, const std::string& namespace_) {
    schema::Job job = make_job(id);
    job.set_namespace_(namespace_);
    schema::TaskGroup& group = *job.mutable_task_groups(0);
    group.mutable_scaling()->set_type("horizontal");
    group.mutable_scaling()->set_enabled(true);
    group.mutable_scaling()->set_max(max);
    schema::ScalingPolicy& task = *group.mutable_tasks(0)->add_scaling_policies();
    task.set_type("vertical_cpu");
    task.set_enabled(true);
    return job;
}

std::vector<schema::ScalingPolicy> policies(const Scaled& world, const std::string& job = {},
                                            const std::string& type = {},
                                            std::string_view namespace_ = "default") {
    schema::Query question;
    question.mutable_list_scaling_policies()->set_job_id(job);
    question.mutable_list_scaling_policies()->set_type(type);
    const schema::Response answer = world.ask(question, namespace_);
    const auto& found = answer.scaling_policies().policies();
    return {found.begin(), found.end()};
}

TEST(ScalingPolicies, AreThoseOfTheJobsAndListedByJobTypeAndNamespace) {
    Scaled world;
    world.register_job(limited("a", 5, "default"));
    world.register_job(limited("b", 5, "default"));
    world.register_job(limited("a", 5, "other"));
    world.register_job(make_job("plain"));
    EXPECT_EQ(policies(world).size(), 4U);
    EXPECT_EQ(policies(world, {}, {}, "*").size(), 6U);
    EXPECT_EQ(policies(world, "a").size(), 2U);
    EXPECT_EQ(policies(world, {}, "vertical").size(), 2U);
    EXPECT_EQ(policies(world, "a", "horizontal", "*").size(), 2U);
    EXPECT_EQ(policies(world, "plain").size(), 0U);
}

TEST(ScalingPolicies, KeepTheirIdsWhileTheyChangeAndAreOffWhileTheJobIsStopped) {
    Scaled world;
    world.register_job(limited("a", 5, "default"));
    const schema::ScalingPolicy first = policies(world, "a", "horizontal").at(0);
    const auto find = [&] {
        schema::Query question;
        question.set_scaling_policy(Uuid::from_text(first.id())->raw());
        return world.ask(question);
    };
    EXPECT_TRUE(find().scaling_policy().enabled());
    world.register_job(limited("a", 9, "default"));
    EXPECT_EQ(find().scaling_policy().max(), 9);
    EXPECT_EQ(find().scaling_policy().create_index(), 10U);
    EXPECT_EQ(find().index(), 11U);
    world.deregister(false);
    EXPECT_FALSE(find().scaling_policy().enabled());
    EXPECT_EQ(find().index(), 12U);
    world.register_job(make_job("a"));
    EXPECT_EQ(find().failure().message(), "policy not found");
    EXPECT_EQ(find().index(), 13U);
}

// Whoever is made from another job has its parent's blocks, and policies of its own.
TEST(ScalingPolicies, OfAChildAimAtTheChild) {
    Scaled world;
    schema::Job parent = limited("a", 5, "default");
    schema::StringPair& target = *parent.mutable_task_groups(0)->mutable_scaling()->add_target();
    target.set_key("Job");
    target.set_value("a");
    schema::Job child = parent;
    child.set_id("a/dispatch-1");
    world.register_job(parent);
    world.register_job(child);
    ASSERT_EQ(policies(world, "a/dispatch-1", "horizontal").size(), 1U);
    EXPECT_EQ(policies(world, "a", "horizontal").size(), 1U);
}

}  // namespace
}  // namespace drover::state
