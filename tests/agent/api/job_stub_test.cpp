// The stubs of jobs and allocations are serialized by hand. These tests check that they match the
// schema's codec.
#include <gtest/gtest.h>

#include "agent/api/json/shapes.hpp"
#include "agent/api/json/stubs.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent {
namespace {

schema::JsonValue job_stub(const schema::Job& job, const schema::JobSummary* summary, bool meta) {
    schema::JobList list;
    *list.add_jobs() = job;
    if (summary != nullptr) *list.add_summaries() = *summary;
    schema::JsonPrinter out;
    for (int row = 0; row < list.jobs_size(); ++row)
        print_listed_job(list, row, meta, out.separate());
    return schema::parse_json(out.take()).value();
}

void expect_members_of(const google::protobuf::Message& message, const schema::JsonValue& shown) {
    for (const auto& [name, value] : *shown.object()) {
        if (name == "Periodic" || name == "ParameterizedJob" || name == "JobSummary" ||
            name == "JobType" || name == "JobVersion")
            continue;
        EXPECT_EQ(schema::print_json(value),
                  schema::print_json(schema::to_json_member(message, name)))
            << name;
    }
}

TEST(JobStub, shows_each_member_as_the_codec_does) {
    schema::Job job;
    job.set_id("a");
    job.set_namespace_("default");
    job.set_name("b");
    job.set_type("batch");
    job.set_priority(7);
    job.set_node_pool("p");  // stored jobs have all defaults filled in
    job.set_stop(true);
    job.set_submit_time(5);
    job.set_create_index(3);
    expect_members_of(job, job_stub(job, nullptr, true));
    job.add_datacenters("dc1");
    job.mutable_multiregion()->add_regions()->set_name("eu");
    job.mutable_periodic();
    job.add_meta()->set_key("k");
    schema::JobSummary summary;
    summary.set_job_id("a");
    const schema::JsonValue childless = job_stub(job, &summary, true);
    summary.mutable_children();  // serialized as zeros, never as null
    EXPECT_EQ(schema::print_json(*childless.find("JobSummary")),
              schema::print_json(schema::to_json_value(summary)));
    for (const char* group : {"z", "b"}) {
        auto& counts = *summary.add_summary();
        counts.set_group(group);
        counts.set_running(2);
        counts.set_lost(1);
    }
    summary.mutable_children()->set_dead(4);
    const schema::JsonValue stub = job_stub(job, &summary, true);
    expect_members_of(job, stub);
    EXPECT_EQ(schema::print_json(*stub.find("JobSummary")),
              schema::print_json(schema::to_json_value(summary)));
    EXPECT_TRUE(*stub.find("Periodic")->boolean());
    EXPECT_FALSE(*stub.find("ParameterizedJob")->boolean());
}

TEST(AllocationStub, shows_each_member_as_the_codec_does) {
    schema::Allocation allocation;
    expect_members_of(allocation, allocation_stub(allocation, true));
    allocation.set_id(std::string(16, 'a'));
    allocation.set_name("a \"name\"");
    allocation.set_next_allocation(std::string(16, 'b'));
    allocation.add_preempted_allocations(std::string(16, 'c'));
    allocation.mutable_desired_transition()->set_migrate(true);
    allocation.mutable_deployment_status()->set_healthy(false);
    allocation.mutable_reschedule_tracker()->add_events()->set_delay(5);
    allocation.set_modify_time(-1);
    for (const char* task : {"z", "b"}) {
        auto& state = *allocation.add_task_states();
        state.set_task(task);
        state.add_events()->set_type("Started");
    }
    expect_members_of(allocation, allocation_stub(allocation, true));
    EXPECT_TRUE(allocation_stub(allocation, false).find("TaskStates")->is_null());
}

TEST(JobStub, a_dispatched_child_is_not_parameterized) {
    schema::Job job;
    job.mutable_parameterized_job();
    EXPECT_TRUE(*job_stub(job, nullptr, false).find("ParameterizedJob")->boolean());
    job.set_dispatched(true);
    EXPECT_FALSE(*job_stub(job, nullptr, false).find("ParameterizedJob")->boolean());
}

TEST(WholeAllocation, its_resources_hold_the_networks_of_tasks_and_group) {
    schema::Allocation allocation;
    auto& given = *allocation.mutable_allocated_resources();
    given.add_tasks()->add_networks()->add_dynamic_ports()->set_label("of_task");
    given.mutable_shared()->add_networks()->add_dynamic_ports()->set_label("of_group");
    const schema::JsonValue whole = whole_allocation(allocation, nullptr);
    const std::string networks = schema::print_json(*whole.find("Resources")->find("Networks"));
    EXPECT_TRUE(networks.contains("of_task"));
    EXPECT_TRUE(networks.contains("of_group"));
}

}  // namespace
}  // namespace drover::agent
