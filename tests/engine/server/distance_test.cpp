// Tests high-latency links: an operation must finish within its round trips, however often it is
// retried.
#include <gtest/gtest.h>

#include "engine/schema/job.pb.h"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;

constexpr Duration round_trips[]{20ms, 300ms, 700ms};

// A cluster that elects a leader and then gets the given round-trip time.
struct Distant {
    explicit Distant(Duration round_trip, Cluster::Options options = {})
        : cluster{std::move(options)}, leader{cluster.elect()} {
        cluster.run_for(2s);
        cluster.set_round_trip(round_trip);
        cluster.run_for(10 * round_trip);
    }
    // Counts the followers' read-index requests.
    void count_questions() {
        cluster.filter([this](std::size_t, const PeerMessage& message) {
            const auto* raft = std::get_if<raft::Message>(&message);
            if (raft != nullptr)
                questions += std::holds_alternative<raft::MsgReadIndex>(raft->body);
            return true;
        });
    }

    Cluster cluster;
    std::size_t leader;
    int questions = 0;
};

TEST(Distance, every_server_answers_a_consistent_read_within_three_round_trips) {
    for (const Duration round_trip : round_trips) {
        SCOPED_TRACE(round_trip.count());
        Distant distant{round_trip};
        const auto written =
            distant.cluster.call(distant.leader, register_job(service_job("a", 1)));
        ASSERT_EQ(failure_of(written), std::nullopt);
        for (std::size_t server = 0; server < 3; ++server) {
            const Ticket ticket = distant.cluster.ask(server, read_job("a"));
            distant.cluster.run_for(3 * round_trip);
            const ResponsePtr answer = distant.cluster.answer_to(ticket);
            ASSERT_NE(answer, nullptr) << "server " << server;
            EXPECT_EQ(answer->job().id(), "a");
        }
        EXPECT_EQ(distant.cluster.leader(), distant.leader);
    }
}

TEST(Distance, every_server_takes_a_write_within_three_round_trips) {
    for (const Duration round_trip : round_trips) {
        SCOPED_TRACE(round_trip.count());
        Distant distant{round_trip};
        for (std::size_t server = 0; server < 3; ++server) {
            const Ticket ticket = distant.cluster.ask(
                server, register_job(service_job("job-" + std::to_string(server), 1)));
            distant.cluster.run_for(3 * round_trip);
            const ResponsePtr answer = distant.cluster.answer_to(ticket);
            ASSERT_NE(answer, nullptr) << "server " << server;
            EXPECT_EQ(failure_of(*answer), std::nullopt) << answer->failure().message();
        }
    }
}

TEST(Distance, a_lost_read_index_request_is_retried) {
    Distant distant{700ms};
    const std::size_t follower = distant.cluster.follower();
    const Ticket ticket = distant.cluster.ask(follower, read_job("a"));
    distant.cluster.cut_off(follower);
    distant.cluster.run_for(50ms);
    distant.cluster.reconnect();
    ASSERT_TRUE(distant.cluster.run_until(
        [&] { return distant.cluster.answer_to(ticket) != nullptr; }, 3s));
    EXPECT_EQ(failure_of(*distant.cluster.answer_to(ticket)), Errc::not_found);
}

TEST(Distance, waiting_reads_share_one_retry) {
    Distant distant{700ms};
    const std::size_t follower = distant.cluster.follower();
    distant.count_questions();
    for (int i = 0; i < 100; ++i) {
        (void)distant.cluster.ask(follower, read_job("a"));
        distant.cluster.run_for(4ms);
    }
    EXPECT_EQ(distant.questions, 100);
    distant.cluster.run_for(10s);
    EXPECT_LE(distant.questions, 103);
}

TEST(Distance, leadership_is_handed_over) {
    for (const Duration round_trip : {20ms, 300ms}) {
        SCOPED_TRACE(round_trip.count());
        Distant distant{round_trip};
        const std::size_t next = (distant.leader + 1) % 3;
        const auto response =
            distant.cluster.call(3 - distant.leader - next, transfer_to(next + 1));
        EXPECT_EQ(failure_of(response), std::nullopt) << response.failure().message();
        EXPECT_EQ(distant.cluster.leader(), next);
    }
}

TEST(Distance, a_fallen_leader_is_replaced) {
    for (const Duration round_trip : {20ms, 300ms, 500ms}) {
        SCOPED_TRACE(round_trip.count());
        Distant distant{round_trip};
        distant.cluster.crash(distant.leader);
        EXPECT_TRUE(
            distant.cluster.run_until([&] { return distant.cluster.leader().has_value(); }, 10s));
    }
}

TEST(Distance, a_server_that_fell_behind_is_sent_a_snapshot) {
    for (const Duration round_trip : round_trips) {
        SCOPED_TRACE(round_trip.count());
        Distant distant{round_trip, {3, [](Config& config) {
                                         config.snapshot_threshold_entries = 20;
                                         config.snapshot_trailing_entries = 5;
                                         config.snapshot_transfer.part_bytes = 1000;
                                     }}};
        const std::size_t behind = distant.cluster.follower();
        distant.cluster.crash(behind);
        for (int i = 0; i < 60; ++i) {
            (void)distant.cluster.ask(distant.leader,
                                      register_job(service_job("job-" + std::to_string(i), 0)));
            distant.cluster.run_for(10ms);
        }
        distant.cluster.run_for(5 * round_trip);
        distant.cluster.restart(behind);
        distant.cluster.run_for(20 * round_trip);
        EXPECT_EQ(distant.cluster.snapshots_installed(behind), 1);
        EXPECT_TRUE(distant.cluster.digests_equal());
    }
}

}  // namespace
}  // namespace drover::server
