// Tests that the simulator gives no false pass and no false alarm: small scenarios whose verdict is
// the same for every seed.
#include <gtest/gtest.h>

#include <string>

#include "sim/run/run.hpp"
#include "sim/run/scenario_file.hpp"
#include "sim/run/sweep.hpp"

namespace drover::sim {
namespace {

constexpr std::uint64_t verdict_seeds = 3;

// `check` is empty if the run must pass. A passing run must also satisfy every `sometimes`
// condition.
void expect_verdict(const std::string& text, Class verdict, const std::string& check = {},
                    const std::string& words = {}) {
    SCOPED_TRACE(text);
    const auto scenario = read_scenario("format: sim/1\nname: verdict\n" + text, "verdict.yaml");
    ASSERT_TRUE(scenario) << scenario.error().message;
    for (std::uint64_t seed = 1; seed <= verdict_seeds; ++seed) {
        const RunReport report = run(*scenario, seed, nullptr);
        ASSERT_EQ(report.verdict, verdict) << "seed " << seed << ": " << report.message;
        EXPECT_EQ(report.check, check) << report.message;
        EXPECT_TRUE(report.message.contains(words)) << report.message;
        for (const bool seen : report.sometimes) EXPECT_TRUE(seen) << "seed " << seed;
    }
}

// Returns a scenario with three servers, three nodes, one job and a chaos phase of 20 seconds.
std::string small_cluster(const std::string& steps, const std::string& checks = {}) {
    return "cluster: {servers: 3, nodes: [{count: 3}]}\n"
           "load: [{job: {id: web, count: 3, at: 1s}}]\n"
           "phases: [{name: chaos, for: 20s}]\n"
           "timeline: [" +
           steps + "]\ncheck: {" + checks + "}\n";
}

void expect_unfinished(const std::string& steps, const std::string& words) {
    expect_verdict(small_cluster(steps), Class::vacuous, "timeline", words);
}

void expect_violated(const std::string& steps, const std::string& always) {
    expect_verdict(small_cluster(steps, "always: '" + always + "'"), Class::safety, "always");
}

void expect_passes(const std::string& steps, const std::string& checks) {
    expect_verdict(small_cluster(steps, checks), Class::pass);
}

TEST(UnfinishedStep, an_upgrade_that_outlasts_the_chaos_phase_fails_the_run) {
    expect_verdict(R"yaml(
cluster: {servers: {count: 3, level: 2}, nodes: [{count: 6}]}
timeline:
  - {id: servers, at: 20s, do: upgrade, target: server(all), level: 3, gap: 1m}
  - {id: agents, at: 30s, do: upgrade, target: node(all), release: HEAD, gap: 10s}
)yaml",
                   Class::vacuous, "timeline", "\"agents\" is not done: it reached 4 of 6 targets");
}

TEST(UnfinishedStep, fails_the_run_whatever_its_verb_and_moment) {
    expect_unfinished("{at: 5s, do: pause, target: servers, gap: 10s}", "2 of 3");
    expect_unfinished("{when: leader, do: kill, target: nodes, gap: 15s}", "2 of 3");
    expect_unfinished("{every: 8s, do: fail-checks, target: nodes, gap: 7s}", "2 of 3");
    expect_unfinished("{at: 20s, do: stop, target: leader}", "0 of 1");
    expect_unfinished("{at: 15s, do: crash-after-append, target: server(1)}", "must write");
}

TEST(UnfinishedStep, a_fault_that_meets_no_target_fails_the_run) {
    const std::string down = "{at: 8s, do: crash, target: servers, restart: 3s}, ";
    expect_unfinished(down + "{id: cut, at: 9s, do: partition, target: leader}", "happened: cut");
    expect_unfinished(down + "{at: 9s, do: pause, target: server(1)}", "no effect");
    expect_unfinished(down + "{at: 9s, do: finalize, target: server(1)}", "no effect");
    expect_unfinished(down + "{at: 9s, do: kill, target: [leader, node(1)]}", "did not exist");
    expect_unfinished("{at: 0s, do: change-templates, job: web}", "no effect");
}

TEST(UnfinishedStep, a_fault_site_that_never_fires_fails_the_sweep) {
    const auto sweep_with = [](const std::string& step) {
        const auto scenario = read_scenario(
            "format: sim/1\nname: site\n" + small_cluster("{at: 0s, do: force, " + step + "}"),
            "site.yaml");
        return sweep(scenario.value(), {1, verdict_seeds}, {}).failure;
    };
    const auto failure = sweep_with("site: drain-cut");
    ASSERT_TRUE(failure);
    EXPECT_EQ(failure->verdict, Class::vacuous);
    EXPECT_TRUE(failure->message.contains("has forced nothing")) << failure->message;
    EXPECT_FALSE(sweep_with("site: drain-cut, optional: true"));
    EXPECT_FALSE(sweep_with("site: plan-rejected, p: 100%"));
}

TEST(UnfinishedStep, a_drain_that_the_servers_refuse_names_their_reason) {
    expect_verdict(R"yaml(
cluster: {servers: {count: 1, level: 1}, nodes: [{count: 1}]}
timeline: [{at: 5s, do: drain, target: node(1)}]
phases: [{name: chaos, for: 10s}, {name: liveness, converge: 10s}]
)yaml",
                   Class::liveness, "converge", "this needs feature level 2");
}

TEST(RepeatedStep, is_done_with_its_first_whole_round) {
    expect_passes("{every: 9s, do: kill, target: nodes, gap: 2s}",
                  "eventually: count(node.agent.killed) == 5");
}

TEST(StepWithGap, has_its_mark_and_its_successors_at_its_last_target) {
    expect_passes(
        "{id: roll, at: 5s, do: kill, target: nodes, gap: 3s},"
        "{id: during, after: roll.started + 4s, do: heal}, {id: next, after: roll + 1s, do: heal}",
        "always: ['mark(step.roll) == (count(node.agent.killed) == 3)',"
        " 'mark(step.roll.started) == mark(node.agent.killed)',"
        " 'mark(step.next) -> mark(step.roll)'],"
        "sometimes: ['mark(step.during) && count(node.agent.killed) == 2']");
}

TEST(StepWithGap, a_delay_that_earlier_releases_counted_from_the_first_target_still_fits) {
    expect_passes(
        "{id: roll, at: 5s, do: kill, target: nodes, gap: 3s},"
        "{id: next, after: roll + 12s, do: heal}",
        "always: 'mark(step.next) -> mark(step.roll)'");
    expect_unfinished(
        "{id: roll, at: 5s, do: kill, target: nodes, gap: 7s},"
        "{id: next, after: roll + 2s, do: heal}",
        "happened: next");
}

TEST(OverlappingFaults, a_short_disturbance_does_not_end_a_long_one) {
    const std::string dark = "{id: dark, at: 8s, do: loss, p: 100%, for: 10s}, ";
    for (const char* other :
         {"{at: 8100ms, do: delay, delay: 1ms, for: 100ms}",
          "{at: 8100ms, do: loss, p: 1%, for: 100ms}", "{at: 7s, do: loss, p: 1%, for: 1100ms}"}) {
        expect_violated(dark + other, "mark(step.dark) -> leader");
    }
}

TEST(OverlappingFaults, no_step_ends_the_disturbances_of_the_swarm) {
    // Without the swarm's delay, far fewer messages are slowed.
    expect_verdict(small_cluster("{at: 0s, do: loss, p: 1%, for: 1ms}, {at: 2ms, do: heal}",
                                 "eventually: count(network.slowed) > 100") +
                       "swarm: {families: delay, share: 100%}\n",
                   Class::pass);
}

TEST(OverlappingFaults, a_short_outage_does_not_end_a_long_one) {
    // Each machine is down from 8s to 16s.
    const auto expect_down = [](const std::string& steps, const std::string& up) {
        expect_passes(steps + ", {id: from, at: 8001ms, do: heal}, {id: to, at: 15999ms, do: heal}",
                      "always: 'mark(step.from) && !mark(step.to) -> " + up +
                          " == 2', eventually: '" + up + " == 3'");
    };
    const std::string node = "target: node(1), restart: ", server = "target: server(1), restart: ";
    for (const std::string verb : {"kill", "lose"})
        expect_down(
            "{at: 8s, do: kill, " + node + "8s}, {at: 9s, do: " + verb + ", " + node + "1s}",
            "nodes.up");
    expect_down(
        "{at: 8s, do: upgrade, level: 4, " + server + "8s}, {at: 9s, do: crash, " + server + "1s}",
        "servers.up");
}

TEST(Always, sees_a_violation_of_any_length) {
    expect_violated("{at: 10s, do: crash, target: servers, restart: 30ms}",
                    "count(server.crashed) > 0 -> servers.up == 3");
    expect_violated("{id: blink, at: 10s, do: kill, target: node(1), restart: 1ns}",
                    "mark(step.blink) -> nodes.up == 3");
    expect_violated("{id: blink, when: alloc.running(web) == 3, do: restart, target: leader}",
                    "mark(step.blink) -> servers.up == 3");
    expect_violated("{id: blink, at: 10s, do: loss, p: 100%, for: 300ms}",
                    "count(network.lost) == 0");
    expect_violated("", "job.exists(web) -> alloc.total(web) > 0");
}

TEST(Always, within_is_exact) {
    const std::string blink = "{id: blink, at: 10s, do: kill, target: node(1), restart: 30ms}";
    expect_violated(blink, "mark(step.blink) -> nodes.up == 3 within 29ms");
    expect_passes(blink, "always: 'mark(step.blink) -> nodes.up == 3 within 30ms'");
}

TEST(Sometimes, sees_a_condition_that_holds_only_briefly) {
    expect_passes("{id: blink, at: 10s, do: lose, target: 'holder(alloc=web[0])', restart: 1ms}",
                  "sometimes: ['mark(step.blink) && nodes.up == 2 && tasks.running(web) < 3'],"
                  "eventually: tasks.running(web) == 3");
}

TEST(Eventually, must_hold_in_the_end) {
    expect_verdict(small_cluster("{at: 19s, do: kill, target: node(1), restart: 2s}",
                                 "eventually: nodes.up == 2"),
                   Class::liveness, "eventually", "false in the end");
}

TEST(StoredJob, decides_how_many_allocations_must_run) {
    const auto expect_running = [](const std::string& job, const std::string& steps, int count) {
        expect_verdict(
            "cluster: {servers: 1, nodes: [{count: 2}]}\n"
            "load: [{job: {id: web, at: 1s, " +
                job + "}}]\ntimeline: [" + steps +
                "]\ncheck: {eventually: alloc.running(web) == " + std::to_string(count) + "}\n",
            Class::pass);
    };
    const std::string more = "{at: 20s, do: register-job, job: web, count: 4";
    expect_running("count: 2", more + "}, {at: 40s, do: revert-job, job: web, version: 0}", 2);
    expect_running("count: 2, restart_attempts: 0, update: {auto_revert: true}",
                   more + ", broken: true}", 2);
    expect_running("count: 2, groups: 2", "{at: 20s, do: scale-job, job: web, count: 3}", 5);
    expect_running("type: system, groups: 2", "", 4);
}

}  // namespace
}  // namespace drover::sim
