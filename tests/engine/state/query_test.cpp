// Reads: what they answer, in which pages, at which index, and what wakes a blocked reader.
#include "engine/state/query/query.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "engine/base/prng.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/request.pb.h"
#include "tests/engine/state/entries.hpp"
#include "tests/engine/state/fixture.hpp"

namespace drover::state {
namespace {

using namespace testing;

std::vector<std::string> job_ids(const schema::Response& response) {
    std::vector<std::string> ids;
    for (const schema::Job& job : response.jobs().jobs()) ids.push_back(job.id());
    return ids;
}

using Ids = std::vector<std::string>;

struct Jobs : World {
    Jobs() {
        for (const char* id : {"web", "api", "api/v2", "batch"}) register_job(make_job(id));
        schema::Job other = make_job("web");
        other.set_namespace_("other");
        register_job(other);
    }
};

TEST(QueryJobs, ListsByNamespaceAndPrefix) {
    Jobs world;
    schema::Query list;
    list.mutable_list_jobs();
    EXPECT_EQ(job_ids(world.ask(list)), (Ids{"api", "api/v2", "batch", "web"}));
    EXPECT_EQ(job_ids(world.ask(list, "*")), (Ids{"api", "api/v2", "batch", "web", "web"}));
    EXPECT_EQ(job_ids(world.ask(list, "nobody")), Ids{});
    list.set_prefix("api");
    EXPECT_EQ(job_ids(world.ask(list)), (Ids{"api", "api/v2"}));
    list.set_reverse(true);
    EXPECT_EQ(job_ids(world.ask(list)), (Ids{"api/v2", "api"}));
}

TEST(QueryJobs, PagesJoinToTheWholeListInBothDirections) {
    Jobs world;
    for (bool reverse : {false, true}) {
        for (int size = 1; size < 7; ++size) {
            schema::Query list;
            list.mutable_list_jobs();
            list.set_reverse(reverse);
            Ids whole = job_ids(world.ask(list, "*"));
            list.set_per_page(size);
            Ids joined;
            do {
                schema::Response page = world.ask(list, "*");
                for (const std::string& id : job_ids(page)) joined.push_back(id);
                list.set_next_token(page.next_token());
                ASSERT_LE(joined.size(), whole.size());
            } while (!list.next_token().empty());
            EXPECT_EQ(joined, whole) << "pages of " << size << (reverse ? " backwards" : "");
        }
    }
}

TEST(QueryJobs, AnUnknownJobIsAFailureWithAnIndexToWaitFrom) {
    Jobs world;
    schema::Query one;
    one.set_job("nothing");
    schema::Response response = world.ask(one);
    EXPECT_EQ(response.failure().code(), static_cast<std::uint32_t>(Errc::not_found));
    EXPECT_EQ(response.failure().message(), "job not found");
    EXPECT_EQ(response.index(), world.state.view().table_index(Table::jobs));
}

TEST(QueryJobs, VersionsComeNewestFirst) {
    Jobs world;
    world.register_job(make_job("web", 5));
    schema::Query versions;
    versions.set_job_versions("web");
    schema::Response response = world.ask(versions);
    ASSERT_EQ(response.jobs().jobs_size(), 2);
    EXPECT_EQ(response.jobs().jobs(0).version(), 1U);
}

TEST(Query, ListsHoldWhatIsInTheNamespace) {
    Jobs world;
    world.evaluate(make_evaluation(1, "web"));
    schema::Evaluation other = make_evaluation(2, "web");
    other.set_namespace_("other");
    world.evaluate(other);
    schema::Query list;
    list.mutable_list_evaluations();
    ASSERT_EQ(world.ask(list).evaluations().evaluations_size(), 1);
    EXPECT_EQ(world.ask(list).evaluations().evaluations(0).id(), evaluation_id(1).raw());
    EXPECT_EQ(world.ask(list, "other").evaluations().evaluations(0).id(), other.id());
    EXPECT_EQ(world.ask(list, "*").evaluations().evaluations_size(), 2);
}

TEST(Query, ListsAreFilteredPageByPage) {
    Jobs world;
    for (std::uint32_t number = 1; number <= 9; ++number) {
        world.evaluate(make_evaluation(number, number % 3 == 0 ? "web" : "api"));
    }
    schema::Query list;
    list.mutable_list_evaluations();
    list.set_filter("JobID == \"web\" and Status == pending");
    list.set_per_page(2);
    schema::Response first = world.ask(list);
    EXPECT_EQ(first.evaluations().evaluations_size(), 2);
    list.set_next_token(first.next_token());
    schema::Response last = world.ask(list);
    ASSERT_EQ(last.evaluations().evaluations_size(), 1);
    EXPECT_EQ(last.evaluations().evaluations(0).job_id(), "web");
    EXPECT_TRUE(last.next_token().empty());
    schema::Query jobs;
    jobs.mutable_list_jobs();
    jobs.set_filter("ID matches \"^w\"");
    const schema::Response found = world.ask(jobs);
    for (const auto& job : found.jobs().jobs()) EXPECT_TRUE(job.id().starts_with("w"));
    EXPECT_FALSE(found.jobs().jobs().empty());
}

TEST(Query, AFilterThatCannotBeAnsweredIsRefusedNotIgnored) {
    Jobs world;
    schema::Query list;
    list.mutable_list_jobs();
    list.set_filter("Colour == red");
    EXPECT_EQ(world.ask(list).failure().code(), static_cast<std::uint32_t>(Errc::invalid_argument));
    schema::Query one;
    one.set_job("web");
    one.set_filter("ID == web");
    EXPECT_EQ(world.ask(one).failure().code(), static_cast<std::uint32_t>(Errc::unsupported));
}

struct Placed : World {
    Placed() {
        register_node(1);
        register_node(2);
        register_job(make_job("a", 3), 1);
        for (std::uint32_t i = 1; i <= 40; ++i) place(make_allocation(i, "a", 1 + i % 2));
    }
};

TEST(QueryAllocations, ListsComeWithTheDistinctJobs) {
    Placed world;
    schema::Query below;
    below.mutable_job_allocations()->set_job_id("a");
    schema::Response response = world.ask(below);
    EXPECT_EQ(response.allocations().allocations_size(), 40);
    EXPECT_EQ(response.allocations().jobs_size(), 1);
    EXPECT_FALSE(response.allocations().allocations(0).has_job());
    EXPECT_EQ(response.index(), world.state.applied_index());
}

TEST(QueryAllocations, OneAllocationEmbedsItsJob) {
    Placed world;
    schema::Query one;
    one.set_allocation(allocation_id(3).raw());
    EXPECT_EQ(world.ask(one).allocation().job().id(), "a");
}

// They are stored without their texts (engine/schema/objects/task_events.hpp).
TEST(QueryAllocations, EventsOfTasksAreShownWithTheirTexts) {
    Placed world;
    schema::Allocation report;
    report.add_task_states()->add_events()->set_type("Started");
    world.report(3, "running", report);
    schema::Query one, list;
    one.set_allocation(allocation_id(3).raw());
    list.mutable_job_allocations()->set_job_id("a");
    std::vector<schema::Allocation> answers{world.ask(one).allocation()};
    const schema::Response response = world.ask(list);
    for (const auto& listed : response.allocations().allocations()) {
        if (listed.id() == one.allocation()) answers.push_back(listed);
    }
    ASSERT_EQ(answers.size(), 2U);
    for (const auto& shown : answers) {
        ASSERT_EQ(shown.task_states_size(), 1);
        EXPECT_EQ(shown.task_states(0).events(0).display_message(), "Task started by client");
    }
}

TEST(QueryAllocations, PrefixesOfTheTextFormFindThem) {
    Placed world;
    std::string text = allocation_id(7).text();
    schema::Query list;
    list.mutable_list_allocations();
    for (std::size_t length : {8U, 13U, 36U}) {
        list.set_prefix(text.substr(0, length));
        schema::Response response = world.ask(list);
        ASSERT_EQ(response.allocations().allocations_size(), 1) << list.prefix();
        EXPECT_EQ(response.allocations().allocations(0).id(), allocation_id(7).raw());
    }
    list.set_prefix("");
    list.set_per_page(7);
    int seen = 0;
    do {
        schema::Response page = world.ask(list);
        seen += page.allocations().allocations_size();
        list.set_next_token(page.next_token());
    } while (!list.next_token().empty());
    EXPECT_EQ(seen, 40);
}

// Ids as they are minted: their text begins with what is random in them.
struct Minted : World {
    Minted() {
        register_node(1);
        register_job(make_job("a", 3), 1);
        Prng prng{7};
        for (std::uint32_t i = 1; i <= 300; ++i) {
            auto allocation = make_allocation(i, "a", 1);
            const Uuid id = Uuid::mint(WallTime{std::int64_t{1'700'000'000'000'000'000} + i}, prng);
            allocation.set_id(id.raw());
            place(std::move(allocation));
            texts.insert(id.text());
        }
    }
    std::set<std::string> texts;
};

TEST(QueryAllocations, ListsByAPrefixAreInTheOrderOfTheTextPageByPage) {
    Minted world;
    for (const char* prefix : {"a", "3f", "0", "c1", "f"}) {
        for (const bool reverse : {false, true}) {
            std::vector<std::string> expected;
            for (const auto& text : world.texts) {
                if (text.starts_with(prefix)) expected.push_back(text);
            }
            if (reverse) std::reverse(expected.begin(), expected.end());
            schema::Query list;
            list.mutable_list_allocations();
            list.set_prefix(prefix);
            list.set_reverse(reverse);
            list.set_per_page(4);
            std::vector<std::string> shown;
            do {
                const schema::Response page = world.ask(list);
                EXPECT_LE(page.allocations().allocations_size(), 4);
                for (const auto& row : page.allocations().allocations()) {
                    shown.push_back(to_uuid(row.id()).text());
                }
                list.set_next_token(page.next_token());
            } while (!list.next_token().empty());
            EXPECT_EQ(shown, expected) << prefix << (reverse ? " in reverse" : "");
        }
    }
}

TEST(QueryAllocations, AnEarlierJobOfTheSameNameIsShownOnlyOnRequest) {
    Placed world;
    world.must(entries::job_purge("a"));
    world.register_job(make_job("a"));
    schema::Query below;
    below.mutable_job_allocations()->set_job_id("a");
    EXPECT_EQ(world.ask(below).allocations().allocations_size(), 0);
    below.mutable_job_allocations()->set_all(true);
    EXPECT_EQ(world.ask(below).allocations().allocations_size(), 40);
}

TEST(QueryNodeWork, MovesWithTheServersWishesAndNotWithTheClientsReports) {
    Placed world;
    schema::Query work;
    work.mutable_node_work()->set_node_id(node_id(1).raw());
    std::uint64_t before = world.ask(work).index();
    EXPECT_EQ(world.ask(work).allocations().allocations_size(), 20);
    world.report(2, "running");
    EXPECT_EQ(world.ask(work).index(), before);
    world.stop(2);
    EXPECT_EQ(world.ask(work).index(), world.state.applied_index());
    work.mutable_node_work()->set_node_id(node_id(9).raw());
    EXPECT_EQ(world.ask(work).failure().message(), "node not found");
}

TEST(QueryNodeWork, TellsThoseWhoKnowTheRestOfChangesOnly) {
    Placed world;
    schema::Query work;
    work.mutable_node_work()->set_node_id(node_id(1).raw());
    work.mutable_node_work()->set_known_index(world.ask(work).index());
    EXPECT_EQ(world.ask(work).allocations().allocations_size(), 20) << "not before level 2";
    world.must(entries::level_change(2));
    schema::Response news = world.ask(work);
    EXPECT_EQ(news.allocations().allocations_size(), 0);
    EXPECT_TRUE(news.allocations().changes_only());
    EXPECT_EQ(news.allocations().total(), 20U);
    world.report(2, "running");
    EXPECT_EQ(world.ask(work).allocations().allocations_size(), 0) << "it said so itself";
    world.stop(2);
    news = world.ask(work);
    ASSERT_EQ(news.allocations().allocations_size(), 1);
    EXPECT_EQ(news.allocations().allocations(0).id(), allocation_id(2).raw());
    EXPECT_EQ(news.allocations().jobs_size(), 1);
    EXPECT_EQ(news.allocations().total(), 20U);
}

TEST(Query, WhatIsNotInTheStateIsNotAnsweredHere) {
    World world;
    schema::Query question;
    question.mutable_leader();
    EXPECT_EQ(world.ask(question).failure().code(), static_cast<std::uint32_t>(Errc::unsupported));
}

TEST(Watch, AWriteWakesOnlyTheReadersItConcerns) {
    Placed world;
    Watchers watchers;
    std::vector<schema::Query> questions(6);
    questions[0].mutable_node_work()->set_node_id(node_id(1).raw());
    questions[1].mutable_node_work()->set_node_id(node_id(2).raw());
    questions[2].set_job("a");
    questions[3].set_allocation(allocation_id(2).raw());
    questions[4].mutable_list_allocations();
    questions[5].mutable_list_nodes();
    for (std::size_t i = 0; i < questions.size(); ++i) {
        watchers.add(i, watch_keys("default", questions[i]));
    }
    const schema::Entry report = entries::client_report(allocation_id(2), "running");
    world.apply(report);  // also the node's first report
    ApplyResult result = world.apply(report);
    EXPECT_EQ(watchers.woken(result.changes), (std::vector<std::uint64_t>{3, 4}));
    watchers.remove(3);
    EXPECT_EQ(watchers.woken(result.changes), (std::vector<std::uint64_t>{4}));
    EXPECT_EQ(watchers.size(), 5U);
    // What a node said itself is no work for it; what the servers want of it is.
    schema::Entry wish;
    auto& one = *wish.mutable_transition_allocations()->add_transitions();
    one.set_allocation_id(allocation_id(2).raw());
    one.mutable_transition()->set_migrate(true);
    result = world.apply(wish);
    EXPECT_EQ(watchers.woken(result.changes), (std::vector<std::uint64_t>{0, 4}));
}

TEST(Watch, EveryQueryThatIsAnsweredHereCanBeWaitedFor) {
    const auto* kinds = schema::Query::descriptor()->FindOneofByName("kind");
    const auto ours = [](const std::string& kind) {
        return kind != "raft_configuration" && kind != "raft_state" && kind != "leader" &&
               kind != "upgrade_status" && kind != "snapshot" && kind != "members" &&
               kind != "autopilot_configuration" && kind != "gauges";
    };
    for (int i = 0; i < kinds->field_count(); ++i) {
        const auto* field = kinds->field(i);
        schema::Query question;
        if (field->message_type() != nullptr) {
            question.GetReflection()->MutableMessage(&question, field);
        } else {
            question.GetReflection()->SetString(&question, field, "x");
        }
        EXPECT_NE(watch_keys("default", question).empty(), ours(field->name())) << field->name();
        EXPECT_GE(watch_index(StateView{}, "default", question), 1U) << field->name();
    }
}

}  // namespace
}  // namespace drover::state
