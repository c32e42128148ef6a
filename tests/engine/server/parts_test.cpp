// Unit tests for the stateful parts of a server.
#include <gtest/gtest.h>

#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/server/snapshots/applied_state.hpp"
#include "engine/server/snapshots/own_snapshots.hpp"
#include "engine/server/tracking/parked_reads.hpp"
#include "engine/server/tracking/plan_tracker.hpp"
#include "engine/server/tracking/proposal_tracker.hpp"
#include "engine/server/tracking/read_indexes.hpp"
#include "engine/server/writes/jobs/job_dry_run.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

raft::Receipt receipt(std::uint64_t index, std::uint64_t term) {
    return {raft::Term{term}, raft::Index{index}};
}

raft::Entry entry(std::uint64_t index, std::uint64_t term) {
    return {raft::Term{term}, raft::Index{index}, raft::EntryKind::normal, {}};
}

TEST(ProposalTracker,
     an_entry_that_commits_in_its_term_proves_one_write_and_says_nothing_of_the_others) {
    ProposalTracker slots;
    slots.put(receipt(5, 2), nullptr, 50);
    slots.put(receipt(6, 2), nullptr, 60);
    const auto settled = slots.settle(entry(5, 2));
    EXPECT_EQ(settled.committed, 50U);
    EXPECT_TRUE(settled.never.empty());
}

TEST(ProposalTracker, an_entry_of_a_later_term_proves_that_older_writes_never_happen) {
    ProposalTracker slots;
    slots.put(receipt(5, 2), nullptr, 50);
    slots.put(receipt(6, 2), nullptr, 60);
    slots.put(receipt(7, 3), nullptr, 70);
    const auto settled = slots.settle(entry(5, 3));
    EXPECT_EQ(settled.committed, std::nullopt);
    EXPECT_EQ(settled.never, (std::vector<RequestKey>{50, 60}));
    EXPECT_EQ(slots.settle(entry(7, 3)).committed, 70U);
}

TEST(ProposalTracker, a_log_that_is_gone_proves_nothing_about_what_it_held) {
    ProposalTracker slots;
    slots.put(receipt(5, 2), nullptr, 50);
    slots.put(receipt(9, 2), nullptr, 90);
    EXPECT_EQ(slots.drop_through(8), std::vector<RequestKey>{50});
    EXPECT_EQ(slots.settle(entry(9, 2)).committed, 90U);
}

TEST(Requests, a_request_forwarded_twice_is_handled_once) {
    const PeerTicket passed_on{raft::RaftId{2}, Ticket{7}, raft::Term{3}};
    Requests requests{100};
    EXPECT_FALSE(requests.is_repeated(passed_on));
    const RequestKey key = requests.add({passed_on, nullptr});
    EXPECT_TRUE(requests.is_repeated(passed_on));
    requests.take_up(key);
    requests.erase(key);
    EXPECT_TRUE(requests.is_repeated(passed_on)) << "it was answered, and must not happen again";

    const RequestKey again = requests.add({passed_on, nullptr});
    requests.give_back(again);
    requests.erase(again);
    EXPECT_FALSE(requests.is_repeated(passed_on)) << "nothing came of it";
    EXPECT_FALSE(requests.is_repeated(Ticket{7})) << "a host's tickets are its own affair";
}

TEST(Requests, each_is_in_one_phase_until_it_is_answered) {
    Requests requests{100};
    const RequestKey first = requests.add({Ticket{1}, nullptr});
    const RequestKey second = requests.add({Ticket{2}, nullptr});
    EXPECT_EQ(requests.in_phase(Phase::held), (std::vector{first, second}));
    requests.move(second, Phase::parked);
    requests.move(first, Phase::parked);
    EXPECT_TRUE(requests.in_phase(Phase::held).empty());
    EXPECT_EQ(requests.in_phase(Phase::parked), (std::vector{first, second}));
    requests.erase(first);
    EXPECT_FALSE(requests.is(first, Phase::parked));
    EXPECT_EQ(requests.in_phase(Phase::parked), std::vector{second});
}

TEST(Requests, a_later_term_proves_that_a_forwarded_write_never_happens) {
    Requests requests{100};
    const auto pass_on = [&](std::uint64_t term, bool fate_hidden) {
        const RequestKey key = requests.add({Ticket{term}, nullptr});
        requests.at(key).forwarded_in = raft::Term{term};
        requests.at(key).fate_hidden = fate_hidden;
        requests.move(key, Phase::forwarded);
        return key;
    };
    const RequestKey old = pass_on(2, false);
    pass_on(1, true);
    pass_on(3, false);
    EXPECT_TRUE(requests.disproved_by(raft::Term{2}).empty());
    EXPECT_EQ(requests.disproved_by(raft::Term{3}), std::vector{old});
    EXPECT_TRUE(requests.disproved_by(raft::Term{3}).empty()) << "the first entry has said it";
}

TEST(ParkedReads, a_read_is_woken_once_by_each_change_of_what_it_reads) {
    ParkedReads reads;
    reads.park(5, {state::watch_any(state::Table::settings)});
    reads.park(6, {state::watch_any(state::Table::jobs)});
    state::Changes changes;
    changes.settings = true;
    reads.changed(changes);
    EXPECT_EQ(reads.take_woken(), std::set<RequestKey>{5});
    EXPECT_TRUE(reads.take_woken().empty());
    reads.forget(5);
    reads.changed(changes);
    EXPECT_TRUE(reads.take_woken().empty());
    EXPECT_EQ(reads.size(), 1U);
}

TEST(AppliedState, the_view_follows_the_state_and_a_copy_of_it_does_not) {
    AppliedState state{state::State{}, {}, nullptr};
    const state::StateView before = state.view();
    state.apply_empty(1);
    EXPECT_EQ(before.applied_index(), 0U);
    EXPECT_EQ(state.view().applied_index(), 1U);
    state.keep({{"of_a_later_release", {"record"}}});
    const SaveSnapshot file = state.snapshot({raft::Index{1}, raft::Term{1}, {}}, "0.3.0");
    ASSERT_EQ(file.kept->size(), 1U);
    EXPECT_EQ(file.kept->front().name, "of_a_later_release");
    EXPECT_EQ(file.view.applied_index(), 1U);
}

TEST(JobDryRun, a_job_is_tried_on_a_copy_of_the_state) {
    const state::StateView view = state::State{}.view();
    Prng prng{1};
    schema::Request request;
    const auto attempt = [&] {
        return dry_run_job(view, {}, Config{}, 7, request, {WallTime{1}, prng});
    };
    EXPECT_FALSE(attempt());
    *request.mutable_plan_job()->mutable_job() = service_job("web", 2);
    const auto trial = attempt();
    ASSERT_TRUE(trial) << trial.error().message;
    const state::JobKey key{"default", "web"};
    EXPECT_TRUE(trial->after.job(key));
    EXPECT_FALSE(view.job(key));
    EXPECT_TRUE(trial->evaluation->annotate_plan());
    EXPECT_EQ(trial->purpose.request, 7U);
    EXPECT_FALSE(trial->purpose.previous);
}

TEST(ReadIndexes, reads_of_one_step_share_a_request_and_accept_any_later_response) {
    ReadIndexes reads{100};
    EXPECT_TRUE(reads.open_request());
    EXPECT_EQ(reads.join(1), 101U);
    EXPECT_FALSE(reads.open_request());
    EXPECT_EQ(reads.join(2), 101U);
    EXPECT_EQ(reads.take_request(), 101U);
    EXPECT_TRUE(reads.open_request());
    EXPECT_EQ(reads.join(3), 102U);

    EXPECT_TRUE(reads.confirm({raft::Index{7}, 103}).empty());  // from before a restart
    EXPECT_EQ(reads.confirm({raft::Index{7}, 102}), (std::vector<RequestKey>{1, 2, 3}));
    EXPECT_EQ(reads.take_ready(6), std::nullopt);
    reads.forget_confirmed(2, 7);
    EXPECT_EQ(reads.take_ready(7), 1U);
    EXPECT_EQ(reads.take_ready(7), 3U);
    EXPECT_EQ(reads.take_ready(7), std::nullopt);
}

TEST(OwnSnapshots, a_snapshot_is_due_after_so_many_entries_or_bytes_and_never_beside_another) {
    Config config;
    config.snapshot_threshold_entries = 10;
    config.snapshot_threshold_bytes = 1000;
    OwnSnapshots snapshots;
    snapshots.installed(raft::Index{100}, nullptr);
    EXPECT_FALSE(snapshots.due(config, 109));
    EXPECT_TRUE(snapshots.due(config, 110));
    snapshots.applied(1000);
    EXPECT_TRUE(snapshots.due(config, 101));

    snapshots.begin(WorkId{1}, {raft::Index{101}, raft::Term{1}, {}});
    snapshots.applied(999);
    EXPECT_FALSE(snapshots.due(config, 200));
    EXPECT_EQ(snapshots.saved(WorkId{2}, nullptr), std::nullopt);
    ASSERT_TRUE(snapshots.saved(WorkId{1}, nullptr));
    EXPECT_EQ(snapshots.index(), 101U);
    EXPECT_FALSE(snapshots.due(config, 102)) << "999 bytes came after those that the file holds";
    snapshots.applied(1);
    EXPECT_TRUE(snapshots.due(config, 102));
}

TEST(OwnSnapshots, a_snapshot_that_could_not_be_saved_is_tried_again_later) {
    Config config;
    config.snapshot_threshold_entries = 10;
    OwnSnapshots snapshots;
    snapshots.begin(WorkId{1}, {raft::Index{20}, raft::Term{1}, {}});
    EXPECT_EQ(snapshots.failed(WorkId{1}, 25).value().index, raft::Index{20});
    EXPECT_FALSE(snapshots.due(config, 24));
    EXPECT_TRUE(snapshots.due(config, 25));
}

TEST(PlanTracker, a_plan_request_waits_for_its_index_and_expires_with_its_term) {
    const auto work_request = [](std::uint64_t term, std::uint64_t work, std::uint64_t index) {
        PlanRequest request;
        request.term = raft::Term{term};
        request.work = work;
        request.index = raft::Index{index};
        return request;
    };
    PlanTracker desk;
    desk.ask(raft::RaftId{1}, work_request(4, 2, 30));
    desk.ask(raft::RaftId{1}, work_request(4, 1, 10));  // a late, older request
    EXPECT_TRUE(desk.take_due(raft::Term{4}, 29).empty());
    const auto due = desk.take_due(raft::Term{4}, 30);
    ASSERT_EQ(due.size(), 1U);
    EXPECT_EQ(due.front().request.work, 2U);
    desk.ask(raft::RaftId{1}, work_request(4, 3, 31));
    EXPECT_TRUE(desk.take_due(raft::Term{5}, 40).empty());
    EXPECT_TRUE(desk.take_due(raft::Term{4}, 40).empty()) << "it was forgotten with its term";
}

TEST(PlanTracker, stepping_down_drops_only_the_plans_of_lanes) {
    PlanTracker desk;
    desk.begin(WorkId{1}, PlanForLane{7});
    desk.begin(WorkId{2}, PlanForRequest{8, nullptr, "", {}});
    desk.forget_lanes();
    EXPECT_FALSE(desk.take(WorkId{1}));
    EXPECT_TRUE(desk.take(WorkId{2}));
    EXPECT_FALSE(desk.take(WorkId{2}));
}

}  // namespace
}  // namespace drover::server
