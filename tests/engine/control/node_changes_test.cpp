// The life of a node as servers see it, as tables: what it becomes, and who must be looked at
// again. nomad-semantics 4.4.
#include "engine/control/watchers/node_changes.hpp"

#include <gtest/gtest.h>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "tests/engine/scheduler/harness.hpp"

namespace drover::control {
namespace {

using namespace scheduler::testing;

TEST(NodeStatus, ready_is_granted_once_it_is_known_how_things_stand) {
    struct Row {
        const char* why;
        const char* stored;
        const char* asked;
        bool runs_something;
        bool has_reported;  // since its heartbeat was missed
        const char* granted;
    };
    const Row rows[]{
        {"nothing to tell", "initializing", "ready", false, false, "ready"},
        {"what became of its work?", "initializing", "ready", true, false, "initializing"},
        {"it has told", "initializing", "ready", true, true, "ready"},
        {"back from the dead, empty", "down", "ready", false, false, "ready"},
        {"back from the dead with work", "down", "ready", true, false, "initializing"},
        {"never straight from being away", "disconnected", "ready", false, true, "initializing"},
        {"as it was", "ready", "ready", true, false, "ready"},
        {"it says so itself", "ready", "down", true, false, "down"},
    };
    for (const Row& row : rows) {
        Harness harness;
        harness.add_nodes(1);
        if (row.runs_something) harness.run(make_job("web", 1));
        if (std::string{"initializing"} == row.stored) harness.set_status(1, "down");
        harness.set_status(1, row.stored);
        if (row.has_reported) {
            for (const auto& live : harness.live("web")) harness.report(live, "running");
        }
        auto node = *harness.view().node(node_id(1));
        if (row.has_reported && !row.runs_something) {
            node.set_last_alloc_update_index(node.last_missed_heartbeat_index() + 1);
        }
        EXPECT_EQ(granted_status(harness.view(), node, row.asked), row.granted) << row.why;
    }
}

TEST(NodeStatus, jobs_are_looked_at_again_where_it_matters_to_them) {
    struct Row {
        const char* from;
        const char* to;
        bool matters;
    };
    const Row rows[]{
        {"initializing", "ready", true}, {"down", "ready", true},
        {"ready", "ready", false},       {"ready", "down", true},
        {"initializing", "down", true},  {"disconnected", "down", true},
        {"down", "down", false},         {"ready", "disconnected", true},
        {"disconnected", "ready", true}, {"disconnected", "initializing", true},
        {"down", "initializing", false}, {"ready", "initializing", false},
    };
    for (const Row& row : rows) {
        EXPECT_EQ(status_change_matters(row.from, row.to), row.matters)
            << row.from << " to " << row.to;
    }
}

schema::Job patient(const std::string& id, std::int64_t lost_after) {
    auto job = make_job(id, 1);
    group_of(job).mutable_disconnect()->set_lost_after(lost_after);
    return job;
}

TEST(NodeStatus, a_silent_node_is_awaited_as_long_as_one_of_its_allocations) {
    Harness harness;
    harness.add_nodes(1);
    const auto becomes = [&](WallTime wall) {
        return status_after_missed_heartbeat(harness.view(), *harness.view().node(node_id(1)),
                                             wall);
    };
    harness.run(make_job("web", 1));
    harness.run_all("web");
    EXPECT_EQ(becomes(harness.wall), "down") << "nobody asked to wait for this one";
    harness.run(patient("db", minute.count()));
    harness.run_all("db");
    EXPECT_EQ(becomes(harness.wall), "disconnected");

    harness.set_status(1, "disconnected");
    harness.evaluate("db");
    ASSERT_EQ(harness.live("db").size(), 1U);
    ASSERT_EQ(harness.live("db")[0]->client_status, state::ClientStatus::unknown);
    EXPECT_EQ(becomes(harness.wall + 59 * second), "disconnected");
    EXPECT_EQ(becomes(harness.wall + minute), "down") << "its time is over";

    harness.set_status(1, "initializing");
    EXPECT_EQ(becomes(harness.wall), "down") << "it came back and has told nothing";
}

std::map<std::string, std::string> evaluated(const Harness& harness, std::uint32_t number) {
    Prng ids{1};
    const auto view = harness.view();
    const auto node = view.node(node_id(number));
    std::map<std::string, std::string> jobs;
    for (const auto& one : node_evaluations(view, *node, {harness.wall, ids})) {
        EXPECT_EQ(one.triggered_by(), "node-update");
        EXPECT_EQ(one.node_id(), node->id());
        EXPECT_EQ(one.node_modify_index(), node->modify_index());
        EXPECT_TRUE(jobs.emplace(one.job_id(), one.type()).second) << "one for each job";
    }
    return jobs;
}

using Types = std::map<std::string, std::string>;

TEST(NodeEvaluations, are_for_jobs_that_have_something_there_and_for_system_jobs_that_could) {
    Harness harness;
    harness.add_nodes(1);
    harness.run(make_job("web", 2));
    harness.run(make_job("once", 1, "batch"));
    harness.run(make_job("over", 1, "batch"));
    for (const auto& row : harness.live("over")) harness.report(row, "complete");
    harness.register_job(make_job("elsewhere", 1));  // a service without anything here
    harness.register_job(make_job("agent", 1, "system"));
    harness.register_job(make_job("sweep", 1, "sysbatch"));
    auto far = make_job("far", 1, "system");
    far.set_datacenters(0, "dc2");
    harness.register_job(far);
    auto apart = make_job("apart", 1, "system");
    apart.set_node_pool("gpu");
    harness.register_job(apart);
    auto wide = make_job("wide", 1, "system");
    wide.set_node_pool("all");
    harness.register_job(wide);
    EXPECT_EQ(evaluated(harness, 1), (Types{{"web", "service"},
                                            {"once", "batch"},
                                            {"agent", "system"},
                                            {"sweep", "sysbatch"},
                                            {"wide", "system"}}));
    harness.deregister("agent");
    harness.deregister("web", true);
    EXPECT_EQ(
        evaluated(harness, 1),
        (Types{{"web", "service"}, {"once", "batch"}, {"sweep", "sysbatch"}, {"wide", "system"}}))
        << "what is left of a purged job must still be stopped";
}

}  // namespace
}  // namespace drover::control
