// Tests that every write declares its view, and what each view does about entries in flight.
#include "engine/server/writes/write_view.hpp"

#include <gtest/gtest.h>

#include <type_traits>

#include "engine/control/leader/leader.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/state/features.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

// Declarations.every_write_has_one_row shows that no write lacks a row.
TEST(WriteView, a_row_cannot_leave_its_view_out) {
    EXPECT_TRUE((std::is_constructible_v<Write, Write::Body, AppliedView, Write::DraftFromState>));
    EXPECT_FALSE((std::is_constructible_v<Write, Write::Body>));
    EXPECT_FALSE((std::is_constructible_v<Write, Write::Body, Write::DraftFromState>));
    EXPECT_FALSE((std::is_constructible_v<Write, Write::Body, Write::DraftFromRequest>));
}

TEST(WriteView, a_draft_that_can_read_the_state_cannot_declare_no_view) {
    EXPECT_TRUE((std::is_constructible_v<Write, Write::Body, NoView, Write::DraftFromRequest>));
    EXPECT_FALSE((std::is_constructible_v<Write, Write::Body, NoView, Write::DraftFromState>));
    for (const auto writes : writes_by_subject) {
        for (const Write& one : writes()) {
            EXPECT_EQ(std::holds_alternative<NoView>(one.view), one.draft_from_request != nullptr)
                << "request field " << one.body;
        }
    }
}

// A leader whose entries are either applied at once, or stay in flight.
struct DraftingLeader {
    Result<LeaderDraft> draft(const schema::Request& request) {
        return draft_from_view(find_write(request)->view, request, acl::unchecked_caller(),
                               {config, state.current(), leader, {WallTime{1}, ids}});
    }
    control::EntryPtr entry_of(const schema::Request& request) {
        return draft(request).value().draft.entry;
    }
    void apply(const schema::Request& request) {
        ASSERT_EQ(state.apply(++index, *entry_of(request)).outcome, state::Applied::done);
    }
    void propose(control::EntryPtr entry) { leader.proposed(++index, std::move(entry)); }

    // The plan puts an allocation of the job "web" on node 1.
    void propose_placement() {
        const auto entry = control::new_entry({WallTime{1}, ids});
        schema::Plan& plan = *entry->mutable_apply_plan()->mutable_plan();
        *plan.mutable_job() = *state.current().job({"default", "web"});
        auto& placements = *plan.add_placements();
        placements.set_node_id(node_id(1).raw());
        schema::Allocation& allocation = *placements.add_allocations();
        allocation.set_id(Uuid::mint(WallTime{1}, ids).raw());
        allocation.set_namespace_("default");
        allocation.set_job_id("web");
        allocation.set_task_group(plan.job().task_groups(0).name());
        allocation.set_node_id(node_id(1).raw());
        allocation.set_desired_status("run");
        allocation.set_client_status("pending");
        control::seal(*entry);
        propose(entry);
    }

    Config config;
    state::State state;
    Prng ids{1};
    control::Leader leader{config.control, {}, Prng{2}, state.current(), {}};
    std::uint64_t index = 0;
};

TEST(WriteView, a_registration_that_preserves_resources_waits_for_a_change_of_its_job) {
    DraftingLeader leader;
    leader.apply(register_job(service_job("web", 1)));
    schema::Request preserving = register_job(service_job("web", 2));
    preserving.mutable_register_job()->set_preserve_resources(true);
    leader.propose(leader.entry_of(register_job(service_job("other", 1))));
    EXPECT_TRUE(leader.entry_of(preserving));
    leader.propose(leader.entry_of(register_job(service_job("web", 1, 200))));
    EXPECT_STREQ(leader.draft(preserving)->hold_reason, "the job is being changed; try again");
    EXPECT_TRUE(leader.entry_of(register_job(service_job("web", 2)))) << "it copies nothing";
}

TEST(WriteView, a_change_of_kind_waits_for_the_entries_that_give_its_job_work) {
    DraftingLeader leader;
    leader.apply(register_node(1));
    leader.apply(node_status(1, "ready"));
    leader.apply(register_job(service_job("web", 1)));
    schema::Job system = service_job("web", 1);
    system.set_type("system");
    EXPECT_TRUE(leader.entry_of(register_job(system)));
    leader.propose_placement();
    EXPECT_TRUE(leader.draft(register_job(system))->hold_reason);

    schema::Job batch = service_job("report", 1);
    batch.set_type("batch");
    schema::Job periodic = batch;
    periodic.mutable_periodic()->add_specs("@daily");
    EXPECT_TRUE(leader.entry_of(register_job(periodic)));
    leader.propose(leader.entry_of(register_job(batch)));
    EXPECT_TRUE(leader.draft(register_job(periodic))->hold_reason);
}

TEST(WriteView, the_repair_of_a_pool_does_not_undo_a_registration_in_flight) {
    DraftingLeader leader;
    const auto level = control::new_entry({WallTime{1}, leader.ids});
    level->mutable_change_feature_level()->set_level(state::names_level);
    control::seal(*level);
    schema::Request registration = register_node(1);
    registration.mutable_register_node()->mutable_node()->set_node_pool("edge");
    const control::EntryPtr without_pool = leader.entry_of(registration);
    ASSERT_EQ(leader.state.apply(++leader.index, *level).outcome, state::Applied::done);
    ASSERT_EQ(leader.state.apply(++leader.index, *without_pool).outcome, state::Applied::done);
    EXPECT_TRUE(leader.entry_of(node_status(1, "ready"))->has_register_node());

    registration.mutable_register_node()->mutable_node()->set_http_addr("10.1.1.1:4646");
    leader.propose(leader.entry_of(registration));
    EXPECT_FALSE(leader.entry_of(node_status(1, "ready")));
}

TEST(WriteView, a_purge_evaluates_the_job_of_a_plan_in_flight) {
    DraftingLeader leader;
    leader.apply(register_node(1));
    leader.apply(node_status(1, "ready"));
    leader.apply(register_job(service_job("web", 1)));
    schema::Request purge;
    purge.set_purge_node(node_id(1).raw());
    EXPECT_EQ(leader.entry_of(purge)->purge_node().evaluations_size(), 0);
    leader.propose_placement();
    EXPECT_EQ(leader.entry_of(purge)->purge_node().evaluations_size(), 1);
    leader.propose(leader.entry_of(purge));
    EXPECT_TRUE(leader.draft(purge)) << "the first purge may never commit";
}

TEST(WriteView, reports_are_ordered_by_their_node_and_heartbeats_are_not) {
    const auto sender_of = [](const schema::Request& request) {
        const std::string* const sender = ordered_sender(find_write(request)->view, request);
        return sender != nullptr ? *sender : "nobody";
    };
    schema::Allocation allocation;
    allocation.set_node_id(node_id(2).raw());
    EXPECT_EQ(sender_of(report(allocation, "running")), node_id(2).raw());
    EXPECT_EQ(sender_of(register_node(1)), node_id(1).raw());
    EXPECT_EQ(sender_of(node_status(1, "ready")), "nobody");
}

}  // namespace
}  // namespace drover::server
