// The model judges large and imported clusters, and a result names what it has left out.
#include <gtest/gtest.h>

#include "sim/checks/decisions/commit.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/tools/coverage/check_coverage.hpp"
#include "tests/sim/scenario/import/snapshots.hpp"

namespace drover::sim {
namespace {

const std::string short_chaos = "phases: [{name: chaos, for: 20s}]\n";

Tally tally_of(const std::string& text, ImportedStatePtr state = {}) {
    const RunReport report = run(scenario_with(text + short_chaos, std::move(state)), 1, nullptr);
    EXPECT_EQ(report.verdict, Class::pass) << report.message;
    return report.coverage.checks;
}

void expect_judged_decisions(const Tally& tally) {
    for (const CheckName check :
         std::initializer_list<CheckName>{"preference", "grant", "explanation", "records", "due",
                                          "serving", "task-start", "disruption-budget"})
        EXPECT_GT(tally.cases(check.form()), 0U) << check.text();
}

TEST(Sampling, nothing_is_left_out_of_a_few_jobs_on_any_number_of_nodes) {
    for (const std::string nodes : {"6", "33", "150"}) {
        const Tally tally = tally_of("cluster: {servers: 1, nodes: [{count: " + nodes +
                                     "}]}\nload: [{job: {id: web, count: 3, at: 4s}}]\n"
                                     "timeline: [{at: 12s, do: register-job, job: web}]\n");
        expect_judged_decisions(tally);
        EXPECT_EQ(omissions_as_text(tally), "") << nodes;
    }
}

TEST(Sampling, an_imported_cluster_is_judged) {
    const Tally tally =
        tally_of("cluster: {state: x}\ntimeline: [{at: 10s, do: register-job, job: web}]\n",
                 import_state(parse_backup(shop_snapshot()).value()));
    expect_judged_decisions(tally);
    EXPECT_EQ(tally.share(omission_named("plans")).omitted, 0U);
    EXPECT_EQ(tally.share(omission_named("imported-tasks")).omitted, 11U);
}

// An import begins at the time of its snapshot, which is no step of a clock.
TEST(Sampling, an_import_has_no_excuse_for_late_work) {
    const Scenario scenario = scenario_with("cluster: {state: x}\n" + short_chaos,
                                            import_state(parse_backup(shop_snapshot()).value()));
    const auto expect_exact_clocks = [](World& world) {
        EXPECT_EQ(clock_error_of(world), Duration{});
    };
    EXPECT_EQ(run(scenario, 1, RunOptions{.at_end = expect_exact_clocks}).verdict, Class::pass);
}

TEST(Sampling, a_bulk_load_is_sampled_but_a_small_job_beside_it_is_judged) {
    const Tally tally = tally_of(R"(
large: true
cluster: {servers: 1, nodes: [{count: 70, cpu: 32, mem: 125GiB}]}
load:
  - job: {id: bulk, count: 210, copies: 10, at: 4s, disk: 10MiB, update: {max_parallel: 0}}
  - job: {id: web, count: 3, at: 5s}
timeline: [{at: 12s, do: register-job, job: web}]
)");
    const Tally::Share plans = tally.share(omission_named("plans"));
    EXPECT_GT(plans.omitted, 0U);
    EXPECT_LT(plans.omitted, 20U);
    // Only `web` is updated, one instance at a time.
    EXPECT_EQ(tally.cases(CheckName{"disruption-budget"}.form()), 3U);
    EXPECT_TRUE(omissions_as_text(tally).starts_with("sampled: constraints, count, "));
}

TEST(Sampling, a_result_names_a_check_that_the_scenario_switches_off) {
    const Tally tally = tally_of("cluster: {servers: 1}\ncheck: {digest: none}\n");
    EXPECT_EQ(omissions_as_text(tally),
              "off: digest\n  1 of 1 runs not judged. The scenario's section `check` switches it "
              "off.\n");
    EXPECT_TRUE(schema::print_json(omissions_as_json(tally)).contains(R"("status":"off")"));
}

}  // namespace
}  // namespace drover::sim
