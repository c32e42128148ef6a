// Random histories: whatever is applied, digests, derived indexes and counters equal what a rebuild
// from the rows gives; a snapshot gives the same state back; views stay what they were.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/namespace.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/node_pool.pb.h"
#include "engine/schema/periodic_launch.pb.h"
#include "engine/schema/scaling.pb.h"
#include "engine/schema/scheduler_configuration.pb.h"
#include "engine/state/node_work.hpp"
#include "engine/state/row_hash.hpp"
#include "engine/state/rules/names.hpp"
#include "tests/engine/state/entries.hpp"
#include "tests/engine/state/fixture.hpp"
#include "tests/engine/state/random_entries.hpp"

namespace drover::state {
namespace {

using namespace testing;

template <class Tree>
std::vector<std::string> dump(const Tree& tree, auto text) {
    std::vector<std::string> out;
    auto range = tree.all();
    for (auto at = range.begin(); at != range.end(); ++at) out.push_back(text(at.key(), *at));
    return out;
}

std::string key_text(const OwnedKey<Uuid>& key) { return key.owner.text() + key.id.text(); }
std::string key_text(const OwnedKey<JobKey>& key) { return key.owner.id + key.id.text(); }
std::string key_text(const OwnedKey<std::uint64_t>& key) {
    return std::to_string(key.owner) + key.id.text();
}
std::string key_text(const DeploymentPlace& key) {
    return key.owner.id + " " + std::to_string(key.create_index) + key.id.text();
}

// Jobs without their numbers, which depend on how the state came to be.
std::vector<std::string> dump_jobs_in_use(const Derived& derived) {
    Uuid greatest;
    greatest.bytes.fill(0xff);
    return dump(derived.jobs_in_use, [&](const JobKey& key, const JobInUse& job) {
        std::string text = key.namespace_ + "/" + key.id + " " + std::to_string(job.stored) + " " +
                           std::to_string(job.live);
        const auto ids =
            derived.allocations_by_job.between({job.number, Uuid{}}, {job.number, greatest});
        for (auto at = ids.begin(); at != ids.end(); ++at) text += " " + at.key().id.text();
        return text;
    });
}

std::vector<std::vector<std::string>> dump(const Derived& derived) {
    auto keys = [](const auto& key, const auto&) { return key_text(key); };
    auto keys_and_bodies = [](const auto& key, const auto& row) {
        return key_text(key) + row->SerializeAsString();
    };
    auto allocations = [](const Uuid& node, const auto& work) {
        std::string text = node.text();
        for (const Uuid& id : work->ids()) text += id.text();
        return text;
    };
    auto usage = [](const Uuid& key, const Usage& row) {
        return key.text() + std::to_string(row.cpu_mhz) + "/" + std::to_string(row.memory_mb) +
               "/" + std::to_string(row.disk_mb) + "/" + std::to_string(row.allocations);
    };
    auto facts = [](const Uuid& key, const NodeFacts& row) {
        return key.text() + row.node->SerializeAsString() + (row.ready ? "ready" : "") +
               std::to_string(row.class_key) + "/" + std::to_string(row.capacity.cpu_mhz) + "/" +
               std::to_string(row.capacity.memory_mb) + "/" + std::to_string(row.capacity.disk_mb) +
               "/" + std::to_string(row.capacity.allocations);
    };
    auto policies = [](const Uuid& key, const auto& row) {
        return key.text() + row->SerializeAsString();
    };
    return {dump(derived.work_by_node, allocations),
            dump_jobs_in_use(derived),
            dump(derived.allocations_by_evaluation, keys),
            dump(derived.allocations_by_deployment, keys),
            dump(derived.evaluations_by_job, keys_and_bodies),
            dump(derived.waiting_by_job, keys_and_bodies),
            dump(derived.deployments_by_job, keys_and_bodies),
            dump(derived.active_deployments, keys),
            dump(derived.usage_by_node, usage),
            dump(derived.stopping_by_node, usage),
            dump(derived.ending_by_name, keys),
            dump(derived.node_facts, facts),
            dump(derived.scaling_policies, policies)};
}

Digest digest_of_rows(const Tables& tables) {
    Digest sum = feature_level_hash(tables.feature_level);
    sum += rehearsals_hash(tables.rehearsals);
    auto add = [&sum](Table table, const auto& tree) {
        for (const auto& row : tree.all()) sum += row_hash(table, *row);
    };
    for_each_plain_kind([&]<class Kind>(Kind) { add(Kind::table, tables.of<Kind>()); });
    if (const auto& row = tables.scheduler_configuration) sum += row_hash(Table::settings, *row);
    for (const AllocationPtr& row : tables.of<Allocations>().all()) {
        sum += row_hash(Table::allocations, row->body.unpack());
    }
    for (const AllocationJob& row : tables.of<AllocationJobs>().all()) {
        sum += row_hash(Table::allocation_jobs, *row.job);
    }
    return sum;
}

RC_GTEST_PROP(History, KeepsEverythingConsistent, (std::uint64_t seed)) {
    Dice dice{seed};
    World world;
    std::vector<std::pair<StateView, std::vector<SnapshotSection>>> kept;
    for (int step = 0; step < 120; ++step) {
        Digest before = world.state.digest();
        ApplyResult result = world.apply(random_entry(dice, world.state));
        RC_ASSERT(result.outcome == Applied::done || result.outcome == Applied::refused);
        if (result.outcome == Applied::refused) RC_ASSERT(world.state.digest() == before);
        if (step % 40 == 20) {
            kept.emplace_back(world.state.view(), write_snapshot(world.state.view()));
        }
    }
    StateView view = world.state.view();
    RC_ASSERT(view.digest() == digest_of_rows(view.tables()));
    RC_ASSERT(dump(view.tables().derived) == dump(rebuild_derived(view.tables())));
    for (const auto& [old_view, sections] : kept) {
        RC_ASSERT(write_snapshot(old_view) == sections);
    }
    std::uint64_t held = 0;
    for (const AllocationJob& row : view.tables().of<AllocationJobs>().all())
        held += row.allocations;
    RC_ASSERT(held == view.tables().of<Allocations>().size());
}

// A twin gets the same entries, and is never assigned to.
RC_GTEST_PROP(History, TheCurrentViewFollowsAndItsCopiesStay, (std::uint64_t seed)) {
    Dice dice{seed};
    World world;
    World twin;
    const StateView& current = world.state.current();
    std::vector<std::pair<StateView, std::vector<SnapshotSection>>> kept;
    for (int step = 0; step < 60; ++step) {
        const schema::Entry entry = random_entry(dice, twin.state);
        twin.apply(entry);
        world.apply(entry);
        if (step % 5 == 0) world.state = State{world.state};
        if (step % 7 == 0) world.state = State::fork(current);
        RC_ASSERT(current.applied_index() == twin.state.applied_index());
        RC_ASSERT(current.digest() == twin.state.digest());
        if (step % 9 > 1) continue;
        kept.emplace_back(current, write_snapshot(current));
        RC_ASSERT(kept.back().first.digest() == twin.state.digest());
    }
    const State moved = std::move(world.state);
    RC_ASSERT(write_snapshot(moved.current()) == write_snapshot(twin.state.view()));
    for (const auto& [copy, sections] : kept) RC_ASSERT(write_snapshot(copy) == sections);
}

// A name at one version of a job at most, and children counted as they stand.
void check_jobs(const StateView& view) {
    std::map<std::string, schema::JobChildrenSummary> children;
    for (const JobPtr& job : view.jobs()) {
        std::set<std::string> tags;
        for (const JobPtr& version : view.job_versions(key_of(*job))) {
            if (version->has_version_tag()) {
                RC_ASSERT(tags.insert(version->version_tag().name()).second);
            }
        }
        auto& counted = children[job->parent_id()];
        if (job->status() == "pending") counted.set_pending(counted.pending() + 1);
        if (job->status() == "running") counted.set_running(counted.running() + 1);
        if (job->status() == "dead") counted.set_dead(counted.dead() + 1);
    }
    const JobSummaryPtr parent = view.job_summary(job_key("a"));
    if (!parent || !parent->has_children()) return;
    RC_ASSERT(parent->children().SerializeAsString() == children["a"].SerializeAsString());
}

// Whatever is deleted when, no job that may run and no node names what does not exist.
RC_GTEST_PROP(History, WhatIsInUseExists, (std::uint64_t seed)) {
    Dice dice{seed};
    World world;
    world.apply(entries::level_change(2));
    for (int step = 0; step < 120; ++step) {
        schema::Entry entry =
            dice.below(2) == 0 ? random_name(dice) : random_entry(dice, world.state);
        // An evaluation alone would bring a job back to life whose pool has gone.
        if (entry.has_upsert_evaluations() || entry.has_apply_plan()) continue;
        if (entry.has_register_job()) {
            schema::Job& job = *entry.mutable_register_job()->mutable_job();
            job.set_node_pool(dice.one_of({"", "all", "x", "y"}));
            job.set_namespace_(dice.one_of({"default", "x", "y"}));
        }
        if (entry.has_register_node()) {
            entry.mutable_register_node()->mutable_node()->set_node_pool(dice.one_of({"x", "y"}));
            entry.mutable_register_node()->set_create_node_pool(true);
        }
        world.apply(entry);
        const StateView view = world.state.view();
        for (const JobPtr& job : view.jobs()) {
            RC_ASSERT(job->status() == "dead" || check_names(view.tables(), *job).has_value());
        }
        for (const NodePtr& node : view.nodes()) {
            RC_ASSERT(may_name_pool(view.tables(), node->node_pool()));
        }
    }
}

// The parent is there from the first entry to the last: a child of nobody is counted by nobody.
RC_GTEST_PROP(History, ChildrenAreCountedAsTheyStand, (std::uint64_t seed)) {
    Dice dice{seed};
    World world;
    world.apply(entries::level_change(2));
    schema::Job parent = make_job("a");
    parent.mutable_parameterized_job();
    world.register_job(parent);
    for (int step = 0; step < 120; ++step) {
        const schema::Entry entry = random_entry(dice, world.state);
        const bool about_parent =
            entry.register_job().job().id() == "a" || entry.deregister_job().job_id() == "a" ||
            (!entry.reap().jobs().empty() && entry.reap().jobs(0).job_id() == "a");
        if (!about_parent) world.apply(entry);
        check_jobs(world.state.view());
    }
    RC_ASSERT(world.state.view().job_summary(job_key("a"))->has_children());
}

RC_GTEST_PROP(History, TheDigestMayBePutOff, (std::uint64_t seed)) {
    Dice dice{seed};
    World world;
    State later;
    for (int step = 0; step < 120; ++step) {
        if (step % 30 == 0) later.put_off_digest();
        schema::Entry entry = random_entry(dice, world.state);
        const ApplyResult result = world.apply(entry);
        entry.set_wall_ns(world.wall_ns);
        RC_ASSERT(later.apply(world.state.applied_index(), entry).outcome == result.outcome);
        if (step % 30 < 25) continue;
        later.settle_digest();
        RC_ASSERT(later.digest() == world.state.digest());
    }
    RC_ASSERT(write_snapshot(later.view()) == write_snapshot(world.state.view()));
}

RC_GTEST_PROP(Snapshot, GivesTheSameStateBack, (std::uint64_t seed)) {
    Dice dice{seed};
    World world;
    for (int step = 0; step < 80; ++step) world.apply(random_entry(dice, world.state));
    auto sections = write_snapshot(world.state.view());
    auto restored = read_snapshot(sections);
    RC_ASSERT(restored.has_value());
    RC_ASSERT(restored->digest() == world.state.digest());
    RC_ASSERT(restored->applied_index() == world.state.applied_index());
    RC_ASSERT(write_snapshot(restored->view()) == sections);
    StateView before = world.state.view();
    StateView after = restored->view();
    RC_ASSERT(dump(after.tables().derived) == dump(before.tables().derived));
    RC_ASSERT(after.tables().last_index == before.tables().last_index);
    // And the two go on as one.
    for (int step = 0; step < 40; ++step) {
        schema::Entry entry = random_entry(dice, world.state);
        entry.set_wall_ns(1'800'000'000'000'000'000 + step);
        std::uint64_t index = world.state.applied_index() + 1;
        RC_ASSERT(world.state.apply(index, entry).outcome == restored->apply(index, entry).outcome);
        RC_ASSERT(world.state.digest() == restored->digest());
    }
}

RC_GTEST_PROP(Copy, OfAStateIsAWorldOfItsOwn, (std::uint64_t seed)) {
    Dice dice{seed};
    World world;
    for (int step = 0; step < 60; ++step) world.apply(random_entry(dice, world.state));
    State copy = world.state;
    State fork = State::fork(world.state.view());
    auto sections = write_snapshot(world.state.view());
    for (int step = 0; step < 60; ++step) world.apply(random_entry(dice, world.state));
    RC_ASSERT(write_snapshot(copy.view()) == sections);
    RC_ASSERT(write_snapshot(fork.view()) == sections);
}

TEST(Snapshot, DamageIsNamed) {
    World world;
    world.register_node(1);
    world.register_job(make_job("a"), 1);
    world.place(make_allocation(1, "a"));
    const auto sections = write_snapshot(world.state.view());
    auto message = [](std::vector<SnapshotSection> damaged) {
        auto state = read_snapshot(damaged);
        return state ? std::string{"accepted"} : state.error().message;
    };
    auto find = [](std::vector<SnapshotSection>& all, const std::string& name) {
        return std::find_if(all.begin(), all.end(),
                            [&name](const auto& one) { return one.name == name; });
    };
    auto copy = sections;
    copy.pop_back();
    EXPECT_EQ(message(copy), "snapshot section \"servers\": is missing");
    copy = sections;
    copy.push_back({"queues", {}});
    EXPECT_EQ(message(copy),
              "snapshot section \"queues\" is not known to this release: restore it with the "
              "release that wrote it");
    copy = sections;
    find(copy, "nodes")->records[0] = "\xff\xff";
    EXPECT_EQ(message(copy), "snapshot section \"nodes\": record 0 is malformed");
    copy = sections;
    find(copy, "jobs")->records.clear();
    EXPECT_EQ(message(copy),
              "snapshot section \"jobs\": does not have the digest that was written with it");
    copy = sections;
    find(copy, "allocation_jobs")->records.clear();
    EXPECT_EQ(message(copy), "snapshot section \"allocations\": record 0 is malformed");
    EXPECT_EQ(message(sections), "accepted");
}

TEST(Snapshot, AFieldThatThisReleaseDoesNotKnowSurvivesStateAndSnapshot) {
    World world;
    world.register_node(1);
    schema::Job job = make_job("a");
    job.GetReflection()->MutableUnknownFields(&job)->AddVarint(1999, 42);
    world.register_job(job, 1);
    schema::Allocation allocation = make_allocation(1, "a");
    allocation.GetReflection()->MutableUnknownFields(&allocation)->AddVarint(1999, 43);
    world.place(allocation);
    world.report(1, "running");
    auto restored = read_snapshot(write_snapshot(world.state.view()));
    ASSERT_TRUE(restored);
    JobPtr kept = restored->view().job(job_key("a"));
    EXPECT_EQ(kept->GetReflection()->GetUnknownFields(*kept).field(0).varint(), 42U);
    AllocationPtr row = restored->view().allocation(allocation_id(1));
    const schema::Allocation body = row->body.unpack();
    EXPECT_EQ(body.GetReflection()->GetUnknownFields(body).field(0).varint(), 43U);
    EXPECT_EQ(row->body.client_status(), "running");
}

}  // namespace
}  // namespace drover::state
