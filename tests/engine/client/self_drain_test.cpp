// Tests how long a node that shuts down waits for its own drain.
#include "engine/client/handover/self_drain.hpp"

#include <gtest/gtest.h>

#include "engine/schema/request.pb.h"

namespace drover::client {
namespace {

using std::chrono::seconds;

// Answers every request at once, until the drain has an outcome. Returns the time that has passed.
template <class Respond>
Duration run_drain(SelfDrain& drain, Respond respond) {
    Duration passed{};
    while (!drain.outcome() && passed < std::chrono::hours{1}) {
        const std::optional<schema::Response> response = respond(drain.request(), passed);
        passed += drain.answered(Instant{} + passed, response ? &*response : nullptr);
    }
    return passed;
}

// The drain ends after 3 s, and its last task stops after `stops_after`.
auto draining_cluster(Duration stops_after) {
    return [stops_after](const schema::Request& request, Duration passed) {
        schema::Response response;
        if (request.query().has_node() && passed < seconds{3})
            response.mutable_node()->mutable_drain_strategy();
        if (request.query().has_node_allocations()) {
            schema::Allocation& allocation = *response.mutable_allocations()->add_allocations();
            allocation.set_desired_status("stop");
            allocation.set_client_status(passed < stops_after ? "running" : "complete");
        }
        return response;
    };
}

TEST(SelfDrain, ends_when_the_drained_tasks_have_stopped) {
    SelfDrain drain{{}, {}, {}};
    EXPECT_EQ(run_drain(drain, draining_cluster(seconds{7})), seconds{7});
    EXPECT_TRUE(drain.outcome().value_or(fail(Errc::internal, "")));
}

TEST(SelfDrain, gives_up_five_seconds_after_its_deadline) {
    SelfDrain drain{{}, {}, {.deadline = seconds{20}}};
    EXPECT_EQ(run_drain(drain, draining_cluster(seconds{600})), seconds{26});
    const Result<void> outcome = drain.outcome().value_or(Result<void>{});
    ASSERT_FALSE(outcome);
    EXPECT_EQ(outcome.error().message, "the drain did not finish within its deadline of 20s");
}

// The node's only allocation has ended, and its replacement is pending for 40 s.
auto migrating_cluster(bool has_data) {
    return [has_data](const schema::Request& request, Duration passed) {
        schema::Response response;
        if (request.query().has_node_allocations()) {
            schema::AllocationList& list = *response.mutable_allocations();
            list.add_allocations()->set_next_allocation(std::string(16, 'n'));
            list.add_jobs()->add_task_groups()->mutable_ephemeral_disk()->set_migrate(has_data);
        } else if (request.query().has_allocation()) {
            schema::Allocation& replacement = *response.mutable_allocation();
            replacement.set_desired_status("run");
            replacement.set_client_status(passed < seconds{40} ? "pending" : "running");
        }
        return response;
    };
}

TEST(SelfDrain, stays_until_its_data_has_been_fetched_or_the_deadline_passes) {
    SelfDrain with_data{{}, {}, {}};
    EXPECT_EQ(run_drain(with_data, migrating_cluster(true)), seconds{40});
    SelfDrain without_data{{}, {}, {}};
    EXPECT_EQ(run_drain(without_data, migrating_cluster(false)), seconds{0});
    SelfDrain hurried{{}, {}, {.deadline = seconds{20}}};
    EXPECT_EQ(run_drain(hurried, migrating_cluster(true)), seconds{26});
}

TEST(SelfDrain, outlasts_an_election_but_not_an_outage) {
    for (const Duration outage : {seconds{8}, seconds{60}}) {
        SelfDrain drain{{}, {}, {}};
        const Duration passed = run_drain(drain, [&](const schema::Request&, Duration now) {
            return now < outage ? std::nullopt : std::optional{schema::Response{}};
        });
        EXPECT_EQ(passed, std::min<Duration>(outage, seconds{10}));
        EXPECT_EQ(drain.has_started(), outage < seconds{10});
    }
}

}  // namespace
}  // namespace drover::client
