// Tests how downtime is counted and judged: on written records, on a deliberately slow cluster, and
// on the engines of earlier releases.
#include <gtest/gtest.h>

#include <algorithm>

#include "engine/state/features.hpp"
#include "sim/tools/downtime/report.hpp"
#include "sim/tools/upgrade_proof/report.hpp"
#include "sim/world/releases/releases.hpp"
#include "tests/long_form.hpp"
#include "tests/sim/world/releases/sanitized.hpp"

namespace drover::sim::downtime {
namespace {

using namespace std::chrono_literals;

constexpr Duration record_end = 200s;

Instance main_only(std::uint64_t index, std::uint64_t revision, Duration start,
                   Duration stop_order = not_yet, Duration end = not_yet) {
    return {index, revision, {{"main", start, end}}, stop_order};
}

Shortage lacking(Measure measure, const Job& job, const JobRecord& record) {
    return shortage_of(job, record, measure, record_end);
}

// The job is stopped at 10 s and run again at 11 s. Its first task ends at 40 s.
JobRecord stop_and_run(Duration next_start) {
    return {{{0s, 1, 1}, {10s, 0, 0}, {11s, 1, 2}},
            {main_only(0, 1, 0s, 10s, 40s), main_only(0, 2, next_start)}};
}

TEST(Downtime, a_running_holder_explains_a_wait_only_until_it_ends) {
    const Job job{.id = "web", .shutdown_delay = 30s};
    const Shortage at_once = lacking(Measure::instances, job, stop_and_run(11s));
    const Shortage waits = lacking(Measure::instances, job, stop_and_run(40s));
    const Shortage late = lacking(Measure::instances, job, stop_and_run(60s));
    EXPECT_EQ(at_once.total(), 0s);
    EXPECT_EQ(waits.total(), 29s);
    EXPECT_EQ(reason_for(at_once, waits), Reason::name_held);
    EXPECT_EQ(reason_for(waits, at_once), std::nullopt);
    EXPECT_EQ(reason_for(at_once, late), Reason::none);
    EXPECT_EQ(reason_for(waits, late), Reason::none);
    ASSERT_EQ(late.unexplained.size(), 1U);
    EXPECT_EQ(late.unexplained[0].from, 41s);
    EXPECT_EQ(late.unexplained[0].to, 60s);
}

TEST(Downtime, a_task_that_outlives_its_kill_timeout_explains_nothing) {
    const Job job{.id = "web", .kill_timeout = 5s};
    EXPECT_EQ(reason_for({}, lacking(Measure::instances, job, stop_and_run(40s))), Reason::none);
}

TEST(Downtime, a_restarted_agent_may_repeat_a_shutdown_delay) {
    const Job job{.id = "web", .shutdown_delay = 20s};
    JobRecord record = stop_and_run(40s);
    EXPECT_EQ(reason_for({}, lacking(Measure::instances, job, record)), Reason::none);
    record.instances[0].agent_starts = {0s, 20s};
    EXPECT_EQ(reason_for({}, lacking(Measure::instances, job, record)), Reason::name_held);
}

TEST(Downtime, the_holder_of_another_name_explains_nothing) {
    JobRecord record = stop_and_run(40s);
    record.instances[0].index = 1;
    const Job job{.id = "web", .shutdown_delay = 30s};
    EXPECT_EQ(reason_for({}, lacking(Measure::instances, job, record)), Reason::none);
}

TEST(Downtime, a_poststop_task_holds_the_name_only_within_its_attempts) {
    const Job job{.id = "web", .shutdown_delay = 30s};
    JobRecord record = stop_and_run(100s);
    auto& processes = record.instances[0].processes;
    processes.insert(processes.end(), {{"poststop", 40s, 50s}, {"poststop", 51s, 100s}});
    EXPECT_EQ(reason_for({}, lacking(Measure::instances, job, record)), Reason::name_held);
    processes.back().end = 60s;
    processes.push_back({"poststop", 61s, 100s});
    EXPECT_EQ(reason_for({}, lacking(Measure::instances, job, record)), Reason::none);
}

TEST(Downtime, a_prestart_task_counts_only_where_no_wait_has_moved_it) {
    const Job job{.id = "web", .shutdown_delay = 30s};
    const auto prestart = [&](Duration from, Duration to) {
        JobRecord record = stop_and_run(to);
        auto& processes = record.instances[1].processes;
        processes.insert(processes.begin(), {"prestart", from, to});
        return lacking(Measure::instances, job, record);
    };
    EXPECT_EQ(reason_for(prestart(11s, 26s), prestart(40s, 55s)), Reason::name_held);
    EXPECT_EQ(reason_for(prestart(11s, 26s), prestart(11s, 41s)), Reason::none);
}

TEST(Downtime, a_crashed_holder_explains_a_wait_only_until_its_node_is_down) {
    const Job job{.id = "web", .shutdown_delay = 90s};
    const auto crashed = [&](Duration next_start) {
        JobRecord record = stop_and_run(next_start);
        record.instances[0].crash = record.instances[0].processes[0].end = 11s;
        return lacking(Measure::instances, job, record);
    };
    EXPECT_EQ(reason_for({}, crashed(17s)), Reason::node_not_down);
    EXPECT_EQ(reason_for({}, crashed(30s)), Reason::none);
}

TEST(Downtime, the_loss_of_a_node_is_unavoidable_only_until_it_is_down) {
    JobRecord record{{{0s, 1, 1}}, {main_only(0, 1, 0s, not_yet, 10s), main_only(0, 1, 30s)}};
    record.instances[0].crash = 10s;
    const Shortage shortage = lacking(Measure::instances, {.id = "web"}, record);
    EXPECT_EQ(shortage.because(Reason::unavoidable), 7s);
    EXPECT_EQ(shortage.because(Reason::none), 13s);
}

TEST(Downtime, no_guarantee_delays_a_canary_or_a_surge) {
    const JobRecord record{
        {{0s, 1, 1}, {10s, 1, 2}, {20s, 1, 3}},
        {main_only(0, 1, 0s, 12s, 102s), main_only(0, 2, 10s, 104s, 194s), main_only(0, 3, 102s)}};
    for (const Job& job : {Job{.id = "web", .canary = 1, .shutdown_delay = 90s},
                           Job{.id = "web", .max_surge = 1, .shutdown_delay = 90s}}) {
        EXPECT_EQ(lacking(Measure::instances, job, record).total(), 0s);
        EXPECT_EQ(lacking(Measure::version, job, record).because(Reason::none), 82s);
    }
}

TEST(Downtime, the_budget_delays_an_update_only_while_it_is_used_up) {
    const JobRecord record{{{0s, 2, 1}, {10s, 2, 2}}, {main_only(0, 1, 0s), main_only(1, 2, 50s)}};
    const auto reason_with = [&](std::uint64_t max_parallel) {
        const Job job{.id = "web", .max_parallel = max_parallel};
        return reason_for({}, lacking(Measure::version, job, record));
    };
    EXPECT_EQ(reason_with(1), Reason::budget);
    EXPECT_EQ(reason_with(2), Reason::none);
}

Script one_update() {
    return {7,
            {{.id = "web",
              .kill_timeout = 5s,
              .first_run = 6s,
              .steps = "  - {at: 60s, do: register-job, job: web}\n"}}};
}

Runner slow_cluster() { return runner_of("HEAD", "world: {tasks: {start: 20s}}\n"); }

TEST(Downtime, a_cluster_that_starts_tasks_slowly_fails_the_comparison) {
    Comparison same{"0.5.0", "HEAD"}, slower = same;
    same.add(one_update(), runner_of("HEAD"), runner_of("HEAD"));
    EXPECT_TRUE(same.holds());
    EXPECT_GT(same.totals[0].after, 0s);
    EXPECT_LT(same.totals[0].after, 3s);

    slower.add(one_update(), runner_of("HEAD"), slow_cluster());
    EXPECT_FALSE(slower.holds());
    EXPECT_TRUE(slower.failed_runs.empty());
    EXPECT_EQ(row_of(slower).verdict, Class::liveness);
    const std::string text = report_text(slower, false);
    for (const char* part : {"FAIL seed 7: web is short of instances for 40.", "6.0s to 26.",
                             "sim downtime 0.5.0 HEAD --seeds 7..7", "Not judged: "})
        EXPECT_TRUE(text.contains(part)) << part << " is not in\n" << text;
    EXPECT_EQ(*report_json(slower).find("holds"), schema::JsonValue{false});
}

TEST(Downtime, a_difference_that_the_first_release_shows_too_is_chance) {
    const Runner sometimes_slow = [](const Script& script) {
        return (script.seed == one_update().seed ? runner_of("HEAD") : slow_cluster())(script);
    };
    Comparison comparison{"0.5.0", "HEAD"};
    comparison.add(one_update(), sometimes_slow, slow_cluster());
    EXPECT_TRUE(comparison.holds());
    EXPECT_EQ(comparison.chance_cases, measures.size());
}

TEST(Downtime, a_failed_check_fails_only_this_build_and_ends_no_run) {
    const Runner failing = runner_of("HEAD", "check: {always: ['alloc.running(web) == 0']}\n");
    EXPECT_EQ(failing(one_update()).end, script_length);
    Comparison old_fails{"0.5.0", "HEAD"}, new_fails = old_fails;
    old_fails.add(one_update(), failing, runner_of("HEAD"));
    new_fails.add(one_update(), runner_of("HEAD"), failing);
    EXPECT_TRUE(old_fails.holds());
    EXPECT_EQ(row_of(new_fails).verdict, Class::vacuous);
}

TEST(Downtime, a_run_that_ends_early_does_not_pass) {
    Comparison comparison{"0.5.0", "HEAD"};
    comparison.add(one_update(), runner_of("HEAD", "budget: {events: 100}\n"), runner_of("HEAD"));
    EXPECT_FALSE(comparison.holds());
    EXPECT_EQ(row_of(comparison).verdict, Class::vacuous);
}

TEST(Downtime, scripts_use_surges_only_where_both_releases_have_them) {
    const auto draws_surges = [](const Comparison& comparison) {
        return std::ranges::any_of(draw_script(1, comparison.level()).jobs, &Job::max_surge);
    };
    EXPECT_TRUE(draws_surges({"0.5.0", "HEAD"}));
    EXPECT_FALSE(draws_surges({"0.4.0", "HEAD"}));
}

// Returns nothing if an engine is not built, or cannot be loaded.
std::optional<Comparison> compare_releases(Comparison comparison, std::uint64_t seeds) {
    if (sanitized) return std::nullopt;
    Releases::all().search_in({DROVER_BUILT_RELEASES});
    for (const std::string& release : {comparison.from, comparison.to}) {
        if (release != "HEAD" && !Releases::all().find(release)) return std::nullopt;
    }
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) comparison.add_seed(seed);
    return comparison;
}

TEST(Downtime, finds_the_canary_that_waits_under_release_0_5_0) {
    const auto comparison = compare_releases({"0.4.0", "0.5.0"}, 1);
    if (!comparison) GTEST_SKIP() << "run `make engine` for the releases 0.4.0 and 0.5.0";
    EXPECT_TRUE(std::ranges::any_of(comparison->cases, [](const Case& one) {
        return one.reason == Reason::none && one.measure == Measure::version &&
               one.job.canary > 0 && !one.job.does_poststop_fail;
    })) << report_text(*comparison, true);
    EXPECT_GT(comparison->count(Reason::name_held), 0U);
}

TEST(Downtime, is_no_longer_than_under_release_0_5_0) {
    const auto comparison =
        compare_releases({"0.5.0", "HEAD"}, quick_or_long<std::uint64_t>(2, 20));
    if (!comparison) GTEST_SKIP() << "run `make engine RELEASE=0.5.0`";
    EXPECT_TRUE(comparison->holds()) << report_text(*comparison, false);
}

}  // namespace
}  // namespace drover::sim::downtime
