// Tests replication without a network: the authority's read, the replica's plan and its entries.
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <set>

#include "engine/regions/replication_plan.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/query/query.hpp"
#include "engine/state/rules/global_rows.hpp"
#include "tests/engine/state/entries.hpp"
#include "tests/engine/state/random_entries.hpp"

namespace drover::regions {
namespace {

struct TestRegion {
    TestRegion() { apply(entries::level_change(state::newest_level)); }

    bool apply(schema::Entry entry) {
        entry.set_type(static_cast<std::uint32_t>(entry.body_case()));
        return machine.apply(machine.applied_index() + 1, entry).outcome == state::Applied::done;
    }

    void put_policy(const std::string& name, const std::string& rules = {}) {
        schema::Entry entry;
        entry.mutable_change_acl()->mutable_put_policy()->set_name(name);
        entry.mutable_change_acl()->mutable_put_policy()->set_rules(rules);
        ASSERT_TRUE(apply(entry));
    }

    // Returns the entries that it has applied.
    std::vector<schema::Entry> follow(const TestRegion& authority, bool without_acl = false) {
        schema::Query query;
        query.set_min_index(position);
        query.mutable_replication()->set_without_acl(without_acl);
        schema::Response response;
        state::query(authority.machine.view(), "default", query, response);
        position = response.replication().position();
        std::vector<schema::Entry> entries;
        for (auto& batch : plan_replication(machine.view(), response.replication()).batches) {
            if (const auto row = machine.view().find<state::OwnRegion>(state::OnlyRow::only))
                *batch.mutable_region() = *row;
            batch.mutable_region()->mutable_authority()->set_region("east");
            *entries.emplace_back().mutable_change_region() = std::move(batch);
            EXPECT_TRUE(apply(entries.back()));
        }
        return entries;
    }

    [[nodiscard]] std::set<std::string> global_rows() const {
        std::set<std::string> rows;
        const state::StateView view = machine.view();
        state::for_each_global_kind([&]<class Kind>(Kind) {
            for (const auto& stored : view.tables().of<Kind>().all()) {
                auto row = *stored;
                row.clear_create_index();
                row.clear_modify_index();
                if (state::is_global_row(row))
                    rows.insert(std::string{Kind::name} + " " + row.ShortDebugString());
            }
        });
        return rows;
    }

    state::State machine;
    std::uint64_t position{};
};

RC_GTEST_PROP(Replication, AReplicaEqualsItsAuthorityAfterEachRound, (std::uint64_t seed)) {
    state::testing::Dice dice{seed};
    TestRegion authority, replica;
    replica.put_policy("from before");
    for (int step = 0; step < 200; ++step) {
        schema::Entry entry = state::testing::entry_of_any_kind(dice, authority.machine);
        if (entry.change_acl().has_put_auth_method())
            entry.mutable_change_acl()->mutable_put_auth_method()->set_modify_time(step);
        if (entry.change_acl().has_put_token()) {
            schema::AclToken& token = *entry.mutable_change_acl()->mutable_put_token();
            token.set_global(dice.below(4) != 0);
            token.set_secret_id(state::to_uuid(token.accessor_id()).text());
        }
        authority.apply(entry);
        if (dice.below(10) != 0) continue;
        replica.follow(authority);
        RC_ASSERT(replica.global_rows() == authority.global_rows());
    }
    replica.follow(authority);
    replica.position = 0;
    RC_ASSERT(replica.follow(authority).empty());
}

TEST(Replication, splits_a_large_update_and_sends_its_removals_first) {
    TestRegion authority, replica;
    replica.put_policy("obsolete");
    for (int i = 0; i < 30; ++i) authority.put_policy(std::to_string(i), std::string(100'000, '#'));
    const auto entries = replica.follow(authority);
    ASSERT_EQ(entries.size(), 5U);
    EXPECT_EQ(entries.front().change_region().removals_size(), 1);
    EXPECT_EQ(replica.global_rows().size(), 30U);
}

TEST(Replication, deletes_nothing_from_a_table_that_the_update_does_not_list) {
    TestRegion replica;
    replica.put_policy("kept");
    EXPECT_TRUE(replica.follow(TestRegion{}, true).empty());
}

TEST(Replication, refuses_a_late_batch_and_a_direct_write) {
    TestRegion authority, replica;
    authority.put_policy("ops");
    const schema::Entry late = replica.follow(authority).at(0);
    schema::Entry removal;
    removal.mutable_change_acl()->set_remove_policy("ops");
    EXPECT_FALSE(replica.apply(removal));
    ASSERT_TRUE(authority.apply(removal));
    replica.follow(authority);
    EXPECT_FALSE(replica.apply(late));
    EXPECT_TRUE(replica.global_rows().empty());
}

TEST(Replication, follows_a_restore_to_an_older_row) {
    TestRegion authority, replica;
    authority.put_policy("ops", "old");
    schema::Entry restore;
    for (const state::SnapshotSection& saved : state::write_snapshot(authority.machine.view())) {
        auto& section = *restore.mutable_restore_state()->add_sections();
        section.set_name(saved.name);
        section.mutable_records()->Add(saved.records.begin(), saved.records.end());
    }
    authority.put_policy("ops", "new");
    replica.follow(authority);
    ASSERT_TRUE(authority.apply(restore));
    replica.follow(authority);
    EXPECT_EQ(replica.machine.view().find<state::AclPolicies>("ops")->rules(), "old");
}

}  // namespace
}  // namespace drover::regions
