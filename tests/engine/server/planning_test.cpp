// Followers that plan for their leader, and everything that can go wrong with it.
#include <gtest/gtest.h>

#include "engine/control/leader/leader.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/server/wire.hpp"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;

struct PlanningTest : ::testing::Test {
    std::uint32_t level = 0;
    std::uint32_t schedulers = 1;
    int asked = 0;
    bool answers_arrive = true;
    std::vector<PlanResponse> answers;
    std::optional<Cluster> cluster;

    // With one node for each of so many lanes, if there are workers for them.
    void begin(std::uint8_t nodes = 6) {
        cluster.emplace(Cluster::Options{3, [this](Config& config) {
                                             config.control.nodes_per_lane = 1;
                                             config.supported_level = level;
                                             auto self = *config.self;
                                             self.set_schedulers(schedulers);
                                             config.self =
                                                 std::make_shared<const schema::ServerInfo>(self);
                                         }});
        cluster->filter([this](std::size_t, const PeerMessage& message) {
            if (std::holds_alternative<PlanRequest>(message)) ++asked;
            const auto* answer = std::get_if<PlanResponse>(&message);
            if (answer == nullptr) return true;
            answers.push_back(*answer);
            return answers_arrive;
        });
        cluster->elect();
        cluster->run_for(2s);  // every server is known, and the level
        for (std::uint8_t number = 1; number <= nodes; ++number) {
            cluster->call(0, register_node(number, 4000));
            cluster->call(0, node_status(number, "ready"));
        }
    }
    // All in one moment: more than the leader can plan at once.
    void ask_for_jobs(int from = 0) {
        const std::size_t leader = cluster->elect();
        for (int job = from; job < from + jobs; ++job) {
            cluster->ask(leader, register_job(service_job(name(job), 2)));
        }
    }
    static std::string name(int job) { return "job-" + std::to_string(job); }
    std::size_t placed(int from = 0) {
        std::size_t count = 0;
        const Server& leader = cluster->server(cluster->elect());
        for (int job = from; job < from + jobs; ++job) {
            count += live_allocations(leader, name(job)).size();
        }
        return count;
    }
    static constexpr int jobs = 12;
};

TEST_F(PlanningTest, followers_plan_what_the_leader_has_no_time_for) {
    begin();
    ask_for_jobs();
    cluster->run_for(2s);
    EXPECT_EQ(placed(), 2U * jobs);
    EXPECT_GE(asked, 2);
    EXPECT_EQ(answers.size(), static_cast<std::size_t>(asked));
    EXPECT_TRUE(cluster->digests_equal());
}

TEST_F(PlanningTest, a_server_without_schedulers_plans_for_itself_alone) {
    schedulers = 0;
    begin();
    ask_for_jobs();
    cluster->run_for(2s);
    EXPECT_EQ(placed(), 2U * jobs);
    EXPECT_EQ(asked, 0);
}

TEST_F(PlanningTest, a_leader_with_several_schedulers_uses_them_too) {
    schedulers = 3;
    begin(9);
    ask_for_jobs();
    cluster->run_for(2s);
    EXPECT_EQ(placed(), 2U * jobs);
    EXPECT_GE(asked, 2);
}

TEST_F(PlanningTest, nobody_is_asked_who_may_run_a_release_that_does_not_know_how) {
    level = 1;
    begin();
    ask_for_jobs();
    cluster->run_for(2s);
    EXPECT_EQ(placed(), 2U * jobs);
    EXPECT_EQ(asked, 0);
}

TEST_F(PlanningTest, the_leader_plans_what_followers_do_not_answer) {
    begin();
    answers_arrive = false;
    ask_for_jobs();
    cluster->run_for(1s);
    EXPECT_LT(placed(), 2U * jobs);
    cluster->run_for(5s);
    EXPECT_EQ(placed(), 2U * jobs);
    const int before = asked;
    ask_for_jobs(jobs);
    cluster->run_for(1s);
    EXPECT_EQ(placed(jobs), 2U * jobs) << "whoever kept silent is not asked again so soon";
    EXPECT_EQ(asked, before);
}

TEST_F(PlanningTest, a_new_leader_plans_anew_and_hears_no_answers_to_the_one_before) {
    begin();
    answers_arrive = false;
    ask_for_jobs();
    cluster->run_for(1s);
    ASSERT_FALSE(answers.empty());
    cluster->crash(cluster->elect());
    const std::vector<PlanResponse> late = std::exchange(answers, {});
    answers_arrive = true;
    const std::size_t leader = cluster->elect();
    for (const PlanResponse& answer : late) cluster->deliver(1, leader, answer);
    cluster->run_for(1s);
    EXPECT_EQ(placed(), 2U * jobs);
    EXPECT_TRUE(cluster->digests_equal());
}

// It has the number of a plan that is awaited, and says that there is nothing to do.
TEST_F(PlanningTest, an_answer_to_the_leader_of_another_term_is_not_taken_for_one_to_this) {
    begin();
    answers_arrive = false;
    ask_for_jobs();
    cluster->run_for(100ms);
    ASSERT_FALSE(answers.empty());
    const std::size_t leader = cluster->elect();
    for (PlanResponse answer : std::exchange(answers, {})) {
        auto output = std::make_shared<schema::SchedulerOutput>(*answer.output);
        output->clear_plan();
        answer.term = raft::Term{answer.term.value() - 1};
        answer.output = std::move(output);
        cluster->deliver((leader + 1) % 3, leader, answer);
    }
    cluster->run_for(6s);
    EXPECT_EQ(placed(), 2U * jobs);
}

// What the leader had in mind when it asked is not there yet: the answer would be about an old
// state.
TEST_F(PlanningTest, a_follower_plans_once_it_has_applied_what_the_leader_had_in_mind) {
    begin();
    const std::size_t follower = cluster->follower(), leader = cluster->elect();
    const Server& server = cluster->server(follower);
    const std::uint64_t next = server.view().applied_index() + 1;
    auto evaluation = std::make_shared<schema::Evaluation>();
    evaluation->set_type("service");
    evaluation->set_triggered_by("job-register");
    const auto ask = [&](raft::Term term, std::uint64_t work) {
        cluster->deliver(leader, follower,
                         PlanRequest{term, work, raft::Index{next}, evaluation, {}, 1, 0, {}});
        cluster->run_for(100ms);
    };
    ask(server.raft().term(), 77);
    EXPECT_TRUE(answers.empty());
    cluster->call(0, register_node(100, 10));
    cluster->run_for(100ms);
    ASSERT_EQ(answers.size(), 1U);
    EXPECT_EQ(answers[0].work, 77U);
    EXPECT_GE(answers[0].output->plan().view_index(), next);
    ask(raft::Term{server.raft().term().value() - 1}, 78);
    EXPECT_EQ(answers.size(), 1U) << "whoever asked leads no more";
}

TEST(PlanMessages, arrive_as_they_were_sent) {
    auto evaluation = std::make_shared<schema::Evaluation>();
    evaluation->set_job_id("web");
    const PlanRequest sent{raft::Term{2}, 3, raft::Index{4}, evaluation, WallTime{5}, 6, 7, {1, 3}};
    const auto request = decode_peer_message(encode_peer_message(sent));
    ASSERT_TRUE(request.has_value());
    const auto& got = std::get<PlanRequest>(*request);
    EXPECT_EQ(
        std::tie(got.term, got.work, got.index, got.wall, got.seed, got.worker, got.nodes),
        std::tie(sent.term, sent.work, sent.index, sent.wall, sent.seed, sent.worker, sent.nodes));
    EXPECT_EQ(got.evaluation->job_id(), "web");
    auto output = std::make_shared<schema::SchedulerOutput>();
    output->mutable_plan()->set_view_index(9);
    const auto response =
        decode_peer_message(encode_peer_message(PlanResponse{raft::Term{2}, 3, output}));
    ASSERT_TRUE(response.has_value());
    const auto& answer = std::get<PlanResponse>(*response);
    EXPECT_EQ(answer.term, raft::Term{2});
    EXPECT_EQ(answer.work, 3U);
    EXPECT_EQ(answer.output->plan().view_index(), 9U);
}

}  // namespace
}  // namespace drover::server
