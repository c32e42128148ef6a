// Tests a node's late reports and registrations, and the evaluations that a registration triggers.
#include <gtest/gtest.h>

#include <initializer_list>

#include "engine/control/evaluations/plan_check.hpp"
#include "engine/schema/objects/allocation_ends.hpp"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

// A cluster with one server at `level`, one node, and one allocation of a job of `type`.
struct OneAllocation {
    explicit OneAllocation(std::uint32_t level, const char* type = "batch")
        : cluster{{1, [level](Config& config) { config.supported_level = level; }}} {
        cluster.elect();
        cluster.call(0, register_node(1));
        cluster.call(0, node_status(1, "ready"));
        schema::Job job = service_job("work", 1);
        job.set_type(type);
        cluster.call(0, register_job(job));
        cluster.run_for(std::chrono::seconds{1});
        placed = cluster.call(0, read_allocations("work")).allocations().allocations(0);
    }

    [[nodiscard]] schema::Request with(const char* status, std::uint64_t sequence,
                                       std::initializer_list<const char*> events = {}) const {
        schema::Request request = report(placed, status);
        auto& one = *request.mutable_update_allocations()->mutable_allocations(0);
        one.set_report_sequence(sequence);
        auto& task = *one.add_task_states();
        task.set_task("server");
        for (const char* type : events) {
            auto& event = *task.add_events();
            event.set_type(type);
            event.set_time(task.events_size());
        }
        return request;
    }
    std::optional<Errc> send(const schema::Request& request) {
        return failure_of(cluster.call(0, request));
    }
    [[nodiscard]] const state::StateView& view() { return cluster.server(0).view(); }
    [[nodiscard]] schema::Allocation stored() {
        return view().allocation(state::to_uuid(placed.id()))->body.unpack();
    }

    Cluster cluster;
    schema::Allocation placed;
};

TEST(ReportOrder, a_lower_sequence_is_refused_and_a_node_without_sequences_is_heard) {
    OneAllocation world{4};
    EXPECT_EQ(world.send(world.with("running", 7)), std::nullopt);
    EXPECT_EQ(world.send(world.with("pending", 6)), Errc::timed_out);
    EXPECT_EQ(world.stored().client_status(), "running");
    EXPECT_EQ(world.send(world.with("pending", 0)), std::nullopt) << "it went back to 0.3.0";
    EXPECT_EQ(world.stored().client_status(), "pending");
    EXPECT_EQ(world.stored().report_sequence(), 7U);
}

TEST(ReportOrder, an_end_is_final_at_every_level) {
    for (const std::uint32_t level : {3U, 4U}) {
        OneAllocation world{level};
        world.send(world.with("failed", 7));
        EXPECT_EQ(world.send(world.with("running", 0)), std::nullopt);
        EXPECT_EQ(world.send(world.with("complete", 8)), std::nullopt);
        EXPECT_EQ(world.send(world.with("running", 9)), Errc::timed_out) << "its agent must pull";
        EXPECT_EQ(world.stored().client_status(), "failed") << level;
        EXPECT_EQ(world.stored().report_sequence(), level == 4 ? 7U : 0U);
    }
}

TEST(ReportOrder, without_a_stored_sequence_the_events_decide_also_within_one_commit) {
    for (const std::uint32_t level : {3U, 4U}) {
        OneAllocation world{level};
        world.cluster.stall_disk(0);
        world.cluster.ask(0, world.with("running", 0, {"Received", "Started"}));
        const Ticket late = world.cluster.ask(0, world.with("pending", 0, {"Received"}));
        world.cluster.run_for(std::chrono::seconds{1});
        world.cluster.release_disk(0);
        ASSERT_TRUE(world.cluster.run_until([&] { return !!world.cluster.answer_to(late); }));
        EXPECT_EQ(world.stored().client_status(), "running") << level;
        world.send(world.with("pending", 0, {"Received", "Started", "Restarting"}));
        EXPECT_EQ(world.stored().client_status(), "pending") << level;
    }
}

TEST(ReportOrder, health_counts_only_for_the_deployment_that_it_names) {
    for (const std::uint32_t level : {3U, 4U}) {
        OneAllocation world{level, "service"};
        ASSERT_FALSE(world.placed.deployment_id().empty());
        schema::Request request = world.with("running", 1);
        auto& one = *request.mutable_update_allocations()->mutable_allocations(0);
        one.set_deployment_id(node_id(9).raw());
        world.send(request);
        EXPECT_FALSE(world.stored().deployment_status().has_healthy()) << level;
        one.set_deployment_id(world.placed.deployment_id());
        one.set_report_sequence(2);
        world.send(request);
        EXPECT_TRUE(world.stored().deployment_status().healthy()) << level;
    }
}

TEST(ReportOrder, a_plan_does_not_mark_lost_what_has_ended_meanwhile) {
    OneAllocation world{3};
    world.send(world.with("failed", 1));
    schema::Plan plan;
    auto& stop = *plan.add_stops()->add_allocations();
    stop.set_id(world.placed.id());
    stop.set_client_status("lost");
    const auto checked = control::check_plan(world.view(), plan);
    EXPECT_EQ(checked.plan.stops(0).allocations(0).client_status(), "");
}

TEST(InterruptedWork, is_failed_unless_the_job_or_the_servers_ended_it) {
    const auto status = [](std::initializer_list<const char*> events, bool stopped) {
        OneAllocation world{3};
        if (stopped) world.send(deregister_job("work", false));
        world.cluster.run_for(std::chrono::seconds{1});
        world.send(world.with("complete", 0, events));
        return world.stored().client_status();
    };
    EXPECT_EQ(status({"Started", "Killing", "Terminated", "Killed"}, false), "failed");
    EXPECT_EQ(status({"Received", "Killed"}, false), "failed");
    EXPECT_EQ(status({"Started", "Killing", "Terminated", "Killed"}, true), "complete");
    EXPECT_EQ(status({"Failed Restoring Task", "Started", "Terminated"}, false), "complete");
    for (const char* cause : {"Leader Task Dead", "Main Tasks Dead", "Max Run Duration Exceeded"}) {
        EXPECT_EQ(status({"Started", cause, "Terminated", "Killed"}, false), "complete") << cause;
    }
}

TEST(RegistrationOrder, a_delayed_registration_does_not_undo_a_newer_one) {
    OneAllocation world{3};
    const auto at = [](const char* address, std::uint64_t known_index) {
        schema::Request request = register_node(1);
        request.mutable_register_node()->mutable_node()->set_http_addr(address);
        request.mutable_register_node()->mutable_node()->set_modify_index(known_index);
        return request;
    };
    const std::uint64_t before = world.view().applied_index();
    EXPECT_EQ(world.send(at("10.0.0.2:4646", before)), std::nullopt);
    const schema::Response refusal = world.cluster.call(0, at("10.0.0.1:4646", before));
    EXPECT_EQ(failure_of(refusal), Errc::timed_out);
    EXPECT_EQ(world.view().node(node_id(1))->http_addr(), "10.0.0.2:4646");
    EXPECT_EQ(world.send(at("10.0.0.2:4646", 1)), std::nullopt) << "it changes nothing";
    EXPECT_EQ(world.send(at("10.0.0.3:4646", world.view().applied_index())), std::nullopt);
    EXPECT_EQ(world.send(at("10.0.0.4:4646", 0)), std::nullopt) << "an agent of 0.3.0";
}

TEST(RegistrationOrder, evaluates_the_system_jobs_that_the_node_lacks) {
    for (const bool quarantined : {false, true}) {
        OneAllocation world{4, "system"};
        const auto evaluations = [&] {
            return world.cluster.call(0, register_node(1)).node_written().evaluation_ids_size();
        };
        // Finish the deployment first. During it, a failure would be evaluated even without a
        // registration.
        world.send(world.with("running", 0));
        world.cluster.run_for(std::chrono::seconds{5});
        EXPECT_EQ(evaluations(), 0);
        schema::Request failure = world.with("failed", 1);
        if (quarantined) {
            failure.mutable_update_allocations()->mutable_allocations(0)->set_client_description(
                std::string{schema::quarantine_prefix} + "the agent crashed twice");
        }
        world.send(failure);
        world.cluster.run_for(std::chrono::seconds{5});
        ASSERT_TRUE(world.stored().next_allocation().empty());
        EXPECT_EQ(evaluations(), quarantined ? 0 : 1);
    }
}

}  // namespace
}  // namespace drover::server
