// Node pools and namespaces: who may be named, who is there without an entry, and who may go.
#include <gtest/gtest.h>

#include "engine/schema/job.pb.h"
#include "engine/schema/namespace.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/node_pool.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/state/query/query.hpp"
#include "engine/state/rules/names.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"
#include "tests/engine/state/entries.hpp"
#include "tests/engine/state/fixture.hpp"

namespace drover::state {
namespace {

using namespace testing;

schema::Entry pool(const std::string& name) {
    schema::Entry entry;
    entry.mutable_change_node_pool()->mutable_pool()->set_name(name);
    return entry;
}

schema::Entry no_pool(const std::string& name) {
    schema::Entry entry;
    entry.mutable_change_node_pool()->set_remove(name);
    return entry;
}

schema::Entry space(const std::string& name) {
    schema::Entry entry;
    entry.mutable_change_namespace()->mutable_namespace_()->set_name(name);
    return entry;
}

schema::Entry no_space(const std::string& name) {
    schema::Entry entry;
    entry.mutable_change_namespace()->set_remove(name);
    return entry;
}

schema::Entry registration(const std::string& id, const std::string& in_pool,
                           const std::string& in_space = "default") {
    schema::Entry entry;
    schema::Job& job = *entry.mutable_register_job()->mutable_job();
    job = make_job(id);
    job.set_node_pool(in_pool);
    job.set_namespace_(in_space);
    return entry;
}

schema::Entry node(std::uint32_t number, const std::string& in_pool, bool create) {
    schema::Entry entry;
    schema::Node& row = *entry.mutable_register_node()->mutable_node();
    row.set_id(node_id(number).raw());
    row.set_name("node-" + std::to_string(number));
    row.set_node_pool(in_pool);
    entry.mutable_register_node()->set_create_node_pool(create);
    return entry;
}

std::vector<std::string> pools(const State& state) {
    std::vector<std::string> names;
    for (const auto& row : all_node_pools(state.view().tables())) names.push_back(row->name());
    return names;
}

std::string refusal(World& world, schema::Entry entry) {
    const Digest before = world.state.digest();
    const ApplyResult result = world.apply(std::move(entry));
    EXPECT_EQ(result.outcome, Applied::refused);
    EXPECT_EQ(world.state.digest(), before);
    return result.error.message;
}

TEST(Names, what_is_built_in_is_there_without_an_entry_and_in_no_snapshot) {
    World world;
    EXPECT_EQ(pools(world.state), (std::vector<std::string>{"all", "default"}));
    EXPECT_EQ(all_namespaces(world.state.view().tables()).size(), 1U);
    EXPECT_EQ(world.state.digest(), Digest{});
    world.register_job(make_job("a"));
    for (const SnapshotSection& section : write_snapshot(world.state.view())) {
        EXPECT_NE(section.name, "node_pools");
        EXPECT_NE(section.name, "namespaces");
    }
}

TEST(Names, below_the_level_any_name_will_do_and_exists_from_then_on) {
    World world;
    world.must(registration("a", "gpu", "team"));
    world.must(node(1, "fast", false));
    EXPECT_EQ(pools(world.state), (std::vector<std::string>{"all", "default"}));
    world.must(entries::level_change(2));
    EXPECT_EQ(pools(world.state), (std::vector<std::string>{"all", "default", "fast", "gpu"}));
    EXPECT_TRUE(find_namespace(world.state.view().tables(), "team"));
    EXPECT_TRUE(world.state.view().node(node_id(1))->events_size() == 1) << "it waits for nothing";
    world.must(registration("b", "gpu", "team"));
}

TEST(Names, a_job_needs_its_pool_and_its_namespace) {
    World world;
    world.must(entries::level_change(2));
    EXPECT_NE(refusal(world, registration("a", "gpu")).find("node pool \"gpu\", which does not"),
              std::string::npos);
    EXPECT_NE(refusal(world, registration("a", "all", "team")).find("namespace \"team\", which"),
              std::string::npos);
    world.must(pool("gpu"));
    world.must(space("team"));
    world.must(registration("a", "gpu", "team"));
    world.must(registration("b", "all"));
}

TEST(Names, a_pool_goes_once_no_node_is_in_it_and_no_job_needs_it) {
    World world;
    world.must(entries::level_change(2));
    world.must(pool("gpu"));
    world.must(registration("a", "gpu"));
    EXPECT_NE(refusal(world, no_pool("gpu")).find("job \"a\""), std::string::npos);
    world.must(entries::job_stop("a"));
    world.must(node(1, "gpu", false));
    EXPECT_NE(refusal(world, no_pool("gpu")).find("node \"node-1\""), std::string::npos);
    world.must(node(1, "default", false));
    world.must(no_pool("gpu"));
    EXPECT_FALSE(find_node_pool(world.state.view().tables(), "gpu"));
    EXPECT_NE(refusal(world, registration("a", "gpu")).find("does not exist"), std::string::npos)
        << "the stopped job cannot come back there";
    refusal(world, no_pool("gpu"));
    for (const char* built_in : {"all", "default"}) {
        refusal(world, no_pool(built_in));
        refusal(world, pool(built_in));
    }
}

TEST(Names, a_namespace_goes_once_nothing_runs_in_it) {
    World world;
    world.must(entries::level_change(2));
    world.must(space("team"));
    world.must(space("teams"));
    world.must(registration("a", "default", "teams"));
    world.must(no_space("team"));
    EXPECT_NE(refusal(world, no_space("teams")).find("job \"a\""), std::string::npos);
    // Its job is purged before anybody has stopped its allocations.
    schema::Entry place;
    schema::Plan& plan = *place.mutable_apply_plan()->mutable_plan();
    *plan.mutable_job() = *world.state.view().job({"teams", "a"});
    schema::Allocation allocation = make_allocation(1, "a");
    allocation.set_namespace_("teams");
    *plan.add_placements()->add_allocations() = allocation;
    world.must(place);
    world.must(entries::job_purge("a", "teams"));
    EXPECT_NE(refusal(world, no_space("teams")).find("allocations of job \"a\""),
              std::string::npos);
    world.stop(1);
    world.must(no_space("teams"));
    refusal(world, no_space("default"));
}

TEST(Names, the_default_namespace_may_be_changed_and_stays) {
    World world;
    world.must(entries::level_change(2));
    schema::Entry change = space("default");
    change.mutable_change_namespace()->mutable_namespace_()->set_description("ours");
    world.must(change);
    const auto all = all_namespaces(world.state.view().tables());
    ASSERT_EQ(all.size(), 1U);
    EXPECT_EQ(all[0]->description(), "ours");
    EXPECT_EQ(all[0]->create_index(), 1U);
    EXPECT_EQ(all[0]->modify_index(), world.state.applied_index());
    refusal(world, no_space("default"));
}

TEST(Names, a_node_brings_its_pool_along_or_waits_for_it) {
    World world;
    world.must(entries::level_change(2));
    world.must(node(1, "fast", true));
    EXPECT_TRUE(find_node_pool(world.state.view().tables(), "fast"));
    world.must(node(2, "slow", false));
    EXPECT_FALSE(find_node_pool(world.state.view().tables(), "slow"));
    const NodePtr waiting = world.state.view().node(node_id(2));
    EXPECT_EQ(waiting->events(waiting->events_size() - 1).message(), "Node waiting for pool");
}

TEST(Names, pools_and_namespaces_outlive_a_snapshot) {
    World world;
    world.must(entries::level_change(2));
    schema::Entry described = pool("gpu");
    described.mutable_change_node_pool()->mutable_pool()->set_description("cards");
    world.must(described);
    world.must(space("team"));
    const auto restored = read_snapshot(write_snapshot(world.state.view()));
    ASSERT_TRUE(restored.has_value());
    EXPECT_EQ(restored->digest(), world.state.digest());
    EXPECT_EQ(find_node_pool(restored->view().tables(), "gpu")->description(), "cards");
    EXPECT_TRUE(find_namespace(restored->view().tables(), "team"));
}

schema::Entry restoration(const State& of) {
    schema::Entry entry;
    for (const SnapshotSection& section : write_snapshot(of.view())) {
        auto& told = *entry.mutable_restore_state()->add_sections();
        told.set_name(section.name);
        for (const std::string& record : section.records) told.add_records(record);
    }
    return entry;
}

TEST(Names, a_file_from_below_the_level_brings_the_names_that_it_uses) {
    World older;
    older.must(registration("a", "gpu", "team"));
    World world;
    world.must(entries::level_change(2));
    world.must(pool("gone"));
    world.must(restoration(older.state));
    EXPECT_EQ(pools(world.state), (std::vector<std::string>{"all", "default", "gpu"}));
    EXPECT_TRUE(find_namespace(world.state.view().tables(), "team"));
}

// A release of that level could not read them.
TEST(Names, a_state_restored_below_the_level_writes_no_tables_of_it) {
    World world;
    world.must(registration("a", "gpu"));
    world.must(restoration(World{world}.state));
    for (const SnapshotSection& section : write_snapshot(world.state.view())) {
        for (const char* later : {"periodic_launches", "node_pools", "namespaces"}) {
            EXPECT_NE(section.name, later);
        }
    }
}

TEST(Names, a_pool_decides_about_algorithm_and_memory_and_nothing_else) {
    World world;
    world.must(entries::level_change(2));
    schema::Entry change;
    auto& cluster = *change.mutable_change_scheduler_configuration()->mutable_configuration();
    cluster.set_scheduler_algorithm("binpack");
    cluster.set_memory_oversubscription_enabled(true);
    cluster.set_pause_eval_broker(true);
    world.must(change);
    schema::Entry own = pool("own");
    auto& wanted =
        *own.mutable_change_node_pool()->mutable_pool()->mutable_scheduler_configuration();
    wanted.set_scheduler_algorithm("spread");
    world.must(own);
    wanted.clear_scheduler_algorithm();
    wanted.set_memory_oversubscription_enabled(false);
    own.mutable_change_node_pool()->mutable_pool()->set_name("strict");
    world.must(own);
    const StateView view = world.state.view();
    const auto spread = effective_scheduler_configuration(view, "own");
    EXPECT_EQ(spread.scheduler_algorithm(), "spread");
    EXPECT_TRUE(spread.memory_oversubscription_enabled());
    EXPECT_TRUE(spread.pause_eval_broker());
    const auto strict = effective_scheduler_configuration(view, "strict");
    EXPECT_EQ(strict.scheduler_algorithm(), "binpack");
    EXPECT_FALSE(strict.memory_oversubscription_enabled());
    EXPECT_EQ(effective_scheduler_configuration(view, "default").scheduler_algorithm(), "binpack");
}

// ---- read

TEST(Names, lists_come_in_pages_both_ways) {
    World world;
    world.must(entries::level_change(2));
    for (const char* name : {"gpu", "edge", "e"}) world.must(pool(name));
    for (const bool reverse : {false, true}) {
        schema::Query query;
        query.mutable_list_node_pools();
        query.set_per_page(2);
        query.set_reverse(reverse);
        std::vector<std::string> names;
        do {
            const auto page = world.ask(query);
            EXPECT_LE(page.node_pools().pools_size(), 2);
            for (const auto& one : page.node_pools().pools()) names.push_back(one.name());
            query.set_next_token(page.next_token());
        } while (!query.next_token().empty());
        if (reverse) std::reverse(names.begin(), names.end());
        EXPECT_EQ(names, (std::vector<std::string>{"all", "default", "e", "edge", "gpu"}));
    }
    schema::Query query;
    query.mutable_list_node_pools();
    query.set_prefix("e");
    EXPECT_EQ(world.ask(query).node_pools().pools_size(), 2);
    query.set_filter("Name != edge");
    EXPECT_EQ(world.ask(query).node_pools().pools_size(), 1);
}

TEST(Names, a_pool_knows_its_nodes_and_who_asks_for_it) {
    World world;
    world.must(entries::level_change(2));
    world.must(node(1, "gpu", true));
    world.must(node(2, "default", true));
    world.must(registration("a", "gpu"));
    world.must(registration("b", "all"));
    world.must(registration("c", "default"));
    const auto nodes = [&](const std::string& name) {
        schema::Query query;
        query.set_node_pool_nodes(name);
        return world.ask(query);
    };
    const auto jobs = [&](const std::string& name) {
        schema::Query query;
        query.set_node_pool_jobs(name);
        return world.ask(query);
    };
    ASSERT_EQ(nodes("gpu").nodes().nodes_size(), 1);
    EXPECT_EQ(nodes("gpu").nodes().nodes(0).name(), "node-1");
    EXPECT_EQ(nodes("all").nodes().nodes_size(), 2);
    ASSERT_EQ(jobs("gpu").jobs().jobs_size(), 1);
    EXPECT_EQ(jobs("gpu").jobs().jobs(0).id(), "a");
    ASSERT_EQ(jobs("all").jobs().jobs_size(), 1);
    EXPECT_EQ(jobs("all").jobs().jobs(0).id(), "b");
    schema::Query one;
    one.set_node_pool_nodes("all");
    one.set_filter("Name == node-2");
    EXPECT_EQ(world.ask(one).nodes().nodes_size(), 1);
    EXPECT_EQ(nodes("none").failure().message(), "node pool not found");
    EXPECT_EQ(jobs("none").failure().message(), "node pool not found");
}

TEST(Names, a_reader_of_one_wakes_for_that_one_alone) {
    World world;
    world.must(entries::level_change(2));
    Watchers watchers;
    const auto watch = [&](Watchers::Waiter waiter, const auto& fill) {
        schema::Query query;
        fill(query);
        watchers.add(waiter, watch_keys("default", query));
    };
    watch(1, [](schema::Query& query) { query.set_node_pool("gpu"); });
    watch(2, [](schema::Query& query) { query.mutable_list_node_pools(); });
    watch(3, [](schema::Query& query) { query.set_namespace_("team"); });
    watch(4, [](schema::Query& query) { query.set_node_pool("other"); });
    using Woken = std::vector<Watchers::Waiter>;
    EXPECT_EQ(watchers.woken(world.apply(pool("gpu")).changes), (Woken{1, 2}));
    EXPECT_EQ(watchers.woken(world.apply(space("team")).changes), (Woken{3}));
    EXPECT_EQ(watchers.woken(world.apply(no_pool("gpu")).changes), (Woken{1, 2}));
    EXPECT_EQ(watchers.woken(world.apply(no_space("team")).changes), (Woken{3}));
    schema::Query gone;
    gone.set_node_pool("gpu");
    EXPECT_EQ(watch_index(world.state.view(), "default", gone), world.state.applied_index() - 1);
}

}  // namespace
}  // namespace drover::state
