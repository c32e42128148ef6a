// Tests list queries that are repeated, answered in batches, or sent with the index of a cached
// result.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "engine/policy/caller.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/state/query/query.hpp"
#include "tests/engine/state/entries.hpp"
#include "tests/engine/state/fixture.hpp"
#include "tests/engine/state/random_entries.hpp"

namespace drover::state {
namespace {

using namespace testing;

std::vector<schema::Query> all_lists() {
    std::vector<schema::Query> lists(9);
    lists[0].mutable_list_jobs();
    lists[1].mutable_list_nodes();
    lists[2].mutable_list_allocations();
    lists[3].mutable_list_evaluations();
    lists[4].mutable_list_deployments();
    lists[5].mutable_list_node_pools();
    lists[6].mutable_list_namespaces();
    lists[7].set_node_pool_nodes("all");
    lists[8].set_node_pool_jobs("default");
    return lists;
}

// A caller with the current index is told "unchanged", so every change must raise the index.
RC_GTEST_PROP(List, EveryChangeRaisesTheIndex, (std::uint64_t seed)) {
    static const std::vector<schema::Query> lists = all_lists();
    Dice dice{seed};
    World world;
    world.apply(entries::level_change(2));
    std::vector<schema::Response> before(lists.size());
    for (int step = 0; step < 80; ++step) {
        const schema::Entry entry = entry_of_any_kind(dice, world.state);
        world.apply(entry);
        for (std::size_t i = 0; i < lists.size(); ++i) {
            schema::Response after = world.ask(lists[i], "*");
            if (after.index() == before[i].index() &&
                after.SerializeAsString() != before[i].SerializeAsString()) {
                RC_LOG() << lists[i].DebugString() << "changed by " << entry.DebugString();
                RC_FAIL("the answer is another one, and has the same index");
            }
            before[i] = std::move(after);
        }
    }
}

TEST(List, a_response_in_an_arena_has_the_same_rows_and_outlives_the_state) {
    std::vector<schema::Query> questions(4);
    questions[0].set_job("job-7");
    questions[1].mutable_list_jobs();
    questions[2] = questions[3] = questions[1];
    questions[2].set_reverse(true);
    questions[3].set_filter(R"(ID matches "[05]$")");
    for (const schema::Query& question : questions) {
        google::protobuf::Arena arena;
        auto& borrowing = *google::protobuf::Arena::CreateMessage<schema::Response>(&arena);
        schema::Response copying;
        {
            World world;
            for (int i = 0; i < 40; ++i) world.register_job(make_job("job-" + std::to_string(i)));
            query(world.state.view(), "default", question, borrowing);
            query(world.state.view(), "default", question, copying);
        }
        EXPECT_EQ(borrowing.DebugString(), copying.DebugString());
        const schema::JobList& list = borrowing.jobs();
        EXPECT_TRUE(borrowing.job().id() == "job-7" || list.jobs_size() >= 8);
        ASSERT_EQ(list.summaries_size(), list.jobs_size());
        for (int i = 0; i < list.jobs_size(); ++i)
            EXPECT_EQ(list.summaries(i).job_id(), list.jobs(i).id());
    }
}

TEST(List, is_reported_unchanged_for_a_current_index) {
    World world;
    world.apply(entries::level_change(2));
    world.register_job(make_job("a"));
    for (schema::Query question : all_lists()) {
        ASSERT_TRUE(is_list(question));
        question.set_known_index(world.ask(question, "*").index());
        EXPECT_TRUE(world.ask(question, "*").unchanged()) << question.DebugString();
    }
    schema::Query jobs;
    jobs.mutable_list_jobs();
    jobs.set_known_index(world.ask(jobs, "*").index());
    world.register_job(make_job("b"));
    EXPECT_FALSE(world.ask(jobs, "*").unchanged());
    EXPECT_EQ(world.ask(jobs, "*").jobs().jobs_size(), 2);
}

TEST(List, a_batch_ends_after_turn_size_rows_whether_they_match_or_not) {
    World world;
    for (int i = 0; i < 10; ++i) world.register_job(make_job("job-" + std::to_string(i)));
    schema::Query list;
    list.mutable_list_jobs();
    list.set_filter("ID == \"job-7\"");
    list.set_turn_size(4);
    int turns = 0, found = 0;
    do {
        const schema::Response page = world.ask(list, "*");
        list.set_next_token(page.next_token());
        found += page.jobs().jobs_size();
        ++turns;
    } while (!list.next_token().empty() && turns < 10);
    EXPECT_EQ(turns, 3);
    EXPECT_EQ(found, 1);
}

TEST(List, returns_job_stubs) {
    World world;
    schema::Job job = make_job("a");
    job.add_meta()->set_key("owner");
    world.register_job(job);
    schema::Query list;
    list.mutable_list_jobs();
    list.mutable_job_stubs();
    const schema::Job shown = world.ask(list, "*").jobs().jobs(0);
    EXPECT_EQ(shown.id(), "a");
    EXPECT_EQ(shown.type(), job.type());
    EXPECT_EQ(shown.task_groups_size(), 0);
    EXPECT_EQ(shown.meta_size(), 0);
    list.mutable_job_stubs()->set_meta(true);
    EXPECT_EQ(world.ask(list, "*").jobs().jobs(0).meta_size(), 1);
}

TEST(List, KnownRowsAreLeftOutOnlyForWhoMayReadThem) {
    World world;
    schema::Entry entry;
    entry.mutable_register_job()->mutable_job()->set_namespace_("default");
    entry.mutable_register_job()->mutable_job()->set_id("web");
    world.apply(entry);
    schema::Query list = all_lists()[0];
    list.mutable_job_stubs();
    list.mutable_known_rows();
    *list.mutable_known_rows() = world.ask(list, "*").rows();
    EXPECT_EQ(world.ask(list, "*").jobs().jobs_size(), 0);

    const std::vector policies{
        acl::parse_stored_policy(R"(namespace "*" { capabilities = ["list-jobs"] })").value()};
    const acl::Caller lister{acl::Caller::Kind::token,
                             "",
                             {},
                             std::make_shared<const acl::Permissions>(policies, std::nullopt)};
    schema::Response response;
    query(world.state.view(), "*", list, response, &lister);
    ASSERT_EQ(response.jobs().jobs_size(), 1);
    EXPECT_EQ(response.rows().hashes(0), 0U);
}

}  // namespace
}  // namespace drover::state
