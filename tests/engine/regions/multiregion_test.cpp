// Tests a region's copy of a multiregion job, and what the scheduler does before the region's turn.
#include "engine/jobspec/multiregion.hpp"

#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include "tests/engine/scheduler/harness.hpp"

namespace drover::scheduler::testing {
namespace {

schema::Job job_from_text(const std::string& text) {
    schema::Job job;
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &job)) << text;
    return job;
}

TEST(Multiregion, a_copy_has_its_regions_values_and_passes_none_on) {
    const schema::Job written = job_from_text(R"(
        datacenters: "*"  meta { key: "a" value: "job" }  meta { key: "c" value: "job" }
        task_groups { name: "counted" count: 0 }  task_groups { name: "fixed" count: 4 }
        multiregion {
          regions { name: "east" count: 4 datacenters: "e1" node_pool: "gpu"
                    meta { key: "a" value: "east" }  meta { key: "b" value: "east" } }
          regions { name: "west" }
        })");
    const auto& regions = written.multiregion().regions();
    const schema::Job east = jobspec::job_for_region(written, regions[0]);
    EXPECT_EQ(east.datacenters(0) + east.node_pool() + east.meta(0).value(), "e1gpueast");
    EXPECT_EQ(east.task_groups(0).count(), 4);
    const schema::Job west = jobspec::job_for_region(written, regions[1]);
    EXPECT_EQ(west.task_groups(0).count(), 1);
    EXPECT_EQ(west.task_groups(1).count(), 4);
    EXPECT_EQ(
        jobspec::job_for_region(jobspec::job_for_all_regions(east, east), regions[1]).DebugString(),
        west.DebugString());
}

TEST(Multiregion, an_invalid_block_is_refused_with_its_value) {
    for (const auto& [block, words] : std::vector<std::pair<std::string, std::string>>{
             {"", "0 region blocks"},
             {"regions {}", "no name"},
             {"regions { name: 'a' } regions { name: 'a' }", "\"a\" is listed twice"},
             {"regions { name: 'a' count: -1 }", "count -1"},
             {"regions { name: 'a' } strategy { max_parallel: -2 }", "max_parallel is -2"},
             {"regions { name: 'a' } strategy { on_failure: 'x' }", "on_failure is \"x\""}}) {
        const auto checked =
            jobspec::check_multiregion(job_from_text("multiregion {" + block + "}"));
        ASSERT_FALSE(checked) << block;
        EXPECT_TRUE(checked.error().message.contains(words)) << block;
    }
}

TEST(Multiregion, a_region_keeps_its_allocations_until_its_turn) {
    using Edit = void (*)(schema::TaskGroup&);
    for (const Edit edit : std::initializer_list<Edit>{
             [](auto&) {}, [](auto& group) { group.set_count(1); },
             [](auto& group) { group.set_count(5); }, [](auto& group) { group.set_name("other"); },
             [](auto& group) { group.mutable_tasks(0)->set_user("other"); }}) {
        Harness harness;
        harness.add_nodes(3);
        schema::Job job = make_job("api", 3);
        set_update(job, 5);
        harness.run(job);
        harness.make_healthy("api");
        edit(group_of(job));
        job.MergeFrom(job_from_text(R"(region: "west" multiregion {
            strategy { max_parallel: 1 } regions { name: "east" } regions { name: "west" }
            rollout { id: "0123456789abcdef" version: 7 } })"));
        harness.run(job);
        const auto latest = [&] { return harness.view().latest_deployment({"default", "api"}); };
        const auto versions_when = [&](const char* status) {
            schema::Entry entry;
            entry.mutable_change_deployment()->mutable_status()->set_deployment_id(latest()->id());
            entry.mutable_change_deployment()->mutable_status()->set_status(status);
            harness.apply(std::move(entry));
            harness.evaluate("api");
            std::string versions;
            for (const auto& row : harness.live("api"))
                versions += std::to_string(row->body.job_version());
            return versions;
        };
        EXPECT_EQ(latest()->status(), "pending");
        EXPECT_EQ(versions_when("pending"), "000");
        EXPECT_EQ(versions_when("running"),
                  std::string(static_cast<std::size_t>(group_of(job).count()), '7'));
        harness.make_healthy("api");
        harness.evaluate("api");
        EXPECT_EQ(latest()->status(), "blocked");
    }
}

}  // namespace
}  // namespace drover::scheduler::testing
