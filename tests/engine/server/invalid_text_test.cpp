// Tests that invalid UTF-8 never enters the log, and is repaired if earlier releases stored or sent
// it.
#include <gtest/gtest.h>

#include "engine/schema/job.pb.h"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/server/wire.hpp"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;

// Builds the state that a 0.3.0 leader held after applying entries with these job IDs.
state::State poisoned_state(const std::vector<std::string>& ids) {
    state::State state;
    for (const std::string& id : ids) {
        schema::Entry entry;
        schema::Job& job = *entry.mutable_register_job()->mutable_job();
        job = service_job(id, 0);
        job.set_namespace_("default");
        EXPECT_EQ(state.apply(state.applied_index() + 1, entry).outcome, state::Applied::done);
    }
    return state;
}

std::string file_of_state(const state::State& state) {
    SaveSnapshot save;
    save.view = state.view();
    save.meta.index = raft::Index{state.applied_index()};
    save.release = "0.3.0";
    return snapshot_file(save);
}

void expect_healthy(Cluster& cluster) {
    EXPECT_FALSE(cluster.call(cluster.elect(), register_job(service_job("ok", 0))).has_failure());
    cluster.run_for(1s);
    for (std::size_t i = 0; i < 3; ++i) EXPECT_EQ(cluster.halted(i), std::nullopt);
    EXPECT_TRUE(cluster.digests_equal());
}

TEST(InvalidText, a_request_is_rejected_by_leader_and_follower) {
    Cluster cluster;
    for (const std::size_t asked : {cluster.elect(), cluster.follower()}) {
        const auto response = cluster.call(asked, deregister_job("caf\xe9", false));
        EXPECT_EQ(failure_of(response), Errc::invalid_argument);
        EXPECT_TRUE(response.failure().message().starts_with("deregister_job.job_id is not"));
    }
    expect_healthy(cluster);
}

TEST(InvalidText, a_request_that_an_earlier_release_forwards_is_answered) {
    Cluster cluster;
    const std::size_t leader = cluster.elect();
    const auto request = std::make_shared<const schema::Request>(deregister_job("caf\xe9", false));
    const auto received =
        decode_peer_message(encode_peer_message(ForwardedRequest{Ticket{7}, request}));
    ASSERT_TRUE(received);
    std::optional<Errc> answer;
    cluster.filter([&](std::size_t, const PeerMessage& message) {
        const auto* const one = std::get_if<ForwardedResponse>(&message);
        if (one != nullptr && one->ticket == Ticket{7}) answer = failure_of(*one->response);
        return true;
    });
    cluster.deliver(cluster.follower(), leader, *received);
    cluster.run_for(1s);
    EXPECT_EQ(answer, Errc::invalid_argument);
    expect_healthy(cluster);
}

TEST(InvalidText, the_leader_repairs_its_own_work_and_goes_on) {
    Cluster cluster{{3, [](Config& config) { config.control.nodes_per_lane = 1; }}};
    // Corrupt the followers' plans with a string that is cut inside a character.
    bool was_poisoned = false;
    const std::size_t leader = cluster.elect();
    cluster.filter([&](std::size_t from, const PeerMessage& message) {
        const auto* const plan = std::get_if<PlanResponse>(&message);
        if (plan == nullptr) return true;
        auto output = std::make_shared<schema::SchedulerOutput>(*plan->output);
        output->mutable_evaluation()->set_status_description("cut\xd0");
        cluster.deliver(from, leader, PlanResponse{plan->term, plan->work, output});
        was_poisoned = true;
        return false;
    });
    cluster.run_for(2s);
    for (std::uint8_t node = 1; node <= 6; ++node) {
        cluster.call(leader, register_node(node, 4000));
        cluster.call(leader, node_status(node, "ready"));
    }
    for (int i = 0; i < 40; ++i)
        cluster.ask(leader, register_job(service_job("job-" + std::to_string(i), 1)));
    cluster.run_for(5s);
    ASSERT_TRUE(was_poisoned);
    int repaired = 0;
    const auto view = cluster.server(leader).view();
    for (const auto& row : view.tables().of<state::Evaluations>().all()) {
        EXPECT_NE(row->status(), "pending");
        repaired += row->status_description() == "cut\uFFFDD0" ? 1 : 0;
    }
    EXPECT_GT(repaired, 0);
    expect_healthy(cluster);
}

TEST(InvalidText, a_snapshot_is_repaired_with_its_keys_and_their_order) {
    const auto loaded = load_snapshot(file_of_state(poisoned_state({"\xe9", "\xe8", "日"})), {});
    ASSERT_TRUE(loaded) << loaded.error().message;
    EXPECT_EQ(loaded->state.digest(), poisoned_state({"\uFFFDE9", "\uFFFDE8", "日"}).digest());
}

TEST(InvalidText, a_snapshot_opens_where_a_repaired_key_exists_already) {
    const auto loaded = load_snapshot(file_of_state(poisoned_state({"\xe9", "\uFFFDE9"})), {});
    ASSERT_TRUE(loaded) << loaded.error().message;
    EXPECT_EQ(loaded->state.view().tables().of<state::Jobs>().size(), 1U);
}

TEST(InvalidText, a_repair_does_not_excuse_a_wrong_digest) {
    auto sections = state::write_snapshot(poisoned_state({"caf\xe9"}).view());
    for (state::SnapshotSection& section : sections) {
        if (section.name == "jobs") std::ranges::replace(section.records[0], '\xe9', '\xe8');
    }
    const auto read = state::read_snapshot(sections);
    ASSERT_FALSE(read);
    EXPECT_TRUE(read.error().message.contains("digest"));
}

TEST(InvalidText, a_restore_is_repaired_before_it_is_proposed) {
    Cluster cluster{{3, [](Config& config) { config.supported_level = 3; }}};
    schema::Request request;
    request.mutable_restore_snapshot()->set_file(file_of_state(poisoned_state({"caf\xe9"})));
    const auto response = cluster.call(cluster.elect(), request);
    ASSERT_TRUE(response.has_snapshot_restored()) << response.failure().message();
    expect_healthy(cluster);
    EXPECT_TRUE(cluster.server(0).view().job({"default", "caf\uFFFDE9"}));
}

TEST(InvalidText, a_restore_that_an_earlier_release_refused_stays_refused_in_its_log) {
    schema::Entry entry;
    for (const auto& section : state::write_snapshot(poisoned_state({"caf\xe9"}).view())) {
        auto& into = *entry.mutable_restore_state()->add_sections();
        into.set_name(section.name);
        for (const std::string& record : section.records) into.add_records(record);
    }
    EXPECT_EQ(state::State{}.apply(1, entry).outcome, state::Applied::refused);
}

}  // namespace
}  // namespace drover::server
