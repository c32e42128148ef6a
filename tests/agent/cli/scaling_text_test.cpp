// What the command line says of counts that were changed, and of who gave way to whom.
#include <gtest/gtest.h>

#include "agent/cli/jobs/preemptions.hpp"
#include "agent/cli/rows.hpp"

namespace drover::agent::cli {
namespace {

schema::JsonValue json(const std::string& text) { return *schema::parse_json(text); }

TEST(ScalingEvents, of_all_groups_are_one_list_with_the_newest_first) {
    const auto status = json(R"({"TaskGroups":{
"api":{"Events":[{"Count":3,"PreviousCount":1,"CreateIndex":20,"Message":"busy","EvalID":"e1"},
                 {"Count":1,"PreviousCount":2,"CreateIndex":5}]},
"db":{"Events":[{"Count":null,"PreviousCount":1,"CreateIndex":9,"Error":true,"Message":"lost"}]},
"web":{"Events":null}}})");
    EXPECT_EQ(scaling_event_rows(status, false),
              "Task Group  Count  PrevCount  Date\n"
              "api         3      1          <none>\n"
              "db          -      1          <none>\n"
              "api         1      2          <none>\n");
    const std::string all = scaling_event_rows(status, true);
    EXPECT_NE(all.find("db          -      1          true   lost"), std::string::npos) << all;
    EXPECT_EQ(scaling_event_rows(json(R"({"TaskGroups":{"web":{"Events":null}}})"), false),
              "No events found\n");
}

std::string plan_of(int count) {
    std::string list;
    for (int i = 0; i < count; ++i) {
        list += std::string{i == 0 ? "" : ","} +
                R"({"ID":"7d23a288-0000","JobID":"batch","Namespace":"default","JobType":"batch",
"TaskGroup":"g"})";
    }
    return R"({"Annotations":{"PreemptedAllocs":[)" + list + "]}}";
}

TEST(WouldPreempt, names_each_and_sums_many_up_by_job) {
    EXPECT_EQ(would_preempt(json(plan_of(0)), false), "");
    EXPECT_EQ(would_preempt(json(plan_of(1)), false),
              "Preemptions:\n"
              "Alloc ID  Job ID  Task Group\n"
              "7d23a288  batch   g\n");
    EXPECT_EQ(would_preempt(json(plan_of(11)), false),
              "Preemptions:\n"
              "Job ID  Namespace  Job Type  Preemptions\n"
              "batch   default    batch     11\n");
}

TEST(Preemptions, are_told_from_both_sides) {
    const JobOf job_of = [](const std::string& id) {
        return std::string{id == "aaaaaaaa-1" ? "other" : ""};
    };
    const auto allocations = json(R"([
{"ID":"11111111-1","JobID":"web","PreemptedByAllocation":"aaaaaaaa-1"},
{"ID":"22222222-1","JobID":"web","PreemptedByAllocation":"","PreemptedAllocations":["bbbbbbbb-1"]},
{"ID":"33333333-1","JobID":"web"}])");
    EXPECT_EQ(preemptions_of(allocations, job_of, false),
              "Preemptions\n"
              "Preempted  Of Job  By        Of Job\n"
              "11111111   web     aaaaaaaa  other\n"
              "bbbbbbbb   <none>  22222222  web\n");
    EXPECT_EQ(preemptions_of(json("[]"), job_of, false), "");
    EXPECT_EQ(allocation_and_job("aaaaaaaa-1", job_of, false), "aaaaaaaa (job other)");
    EXPECT_EQ(allocation_and_job("bbbbbbbb-1", job_of, false), "bbbbbbbb");
}

}  // namespace
}  // namespace drover::agent::cli
