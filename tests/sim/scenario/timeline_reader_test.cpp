// Tests that the reader rejects steps and conditions that could never take effect, and that its
// errors name a remedy.
#include <gtest/gtest.h>

#include "sim/run/run.hpp"
#include "sim/run/scenario_file.hpp"

namespace drover::sim {
namespace {

const std::string head =
    "format: sim/1\nname: x\ncluster: {servers: 3, nodes: [{count: 2}, {pool: gpu}]}\n"
    "load: [{job: {id: web}}, {job: {id: tick, type: batch, cron: '* * * * *'}}]\n";

// The step begins in line 5, column 13.
Result<Scenario> read_step(const std::string& step) {
    return read_scenario(head + "timeline: [ {" + step + "}]\n", "step.yaml");
}

Result<Scenario> read_condition(const std::string& condition) {
    return read_scenario(head + "check: {sometimes: ['" + condition + "']}\n", "step.yaml");
}

struct Row {
    const char* text;
    const char* error;  // null if the text is valid
};

void expect(const Row& row, const Result<Scenario>& scenario) {
    const std::string error_text = scenario ? "" : scenario.error().message;
    if (row.error == nullptr) {
        EXPECT_EQ(error_text, "") << row.text;
    } else {
        EXPECT_TRUE(error_text.starts_with("step.yaml:5:")) << row.text << ": " << error_text;
        EXPECT_TRUE(error_text.contains(row.error)) << row.text << ": " << error_text;
    }
}

TEST(TimelineReader, a_key_that_the_verb_does_not_use_is_refused) {
    for (const Row& row : {
             Row{"at: 1s, do: crash, target: leader, deadline: 4s",
                 "5:49: timeline[1]: crash takes no key \"deadline\"; known here: after, at,"},
             Row{"at: 1s, do: heal, target: leader", "heal takes no key \"target\""},
             Row{"at: 1s, do: drain, target: node(1), dedline: 1s", "did you mean \"deadline\"?"},
             Row{"at: 1s, do: stop-job, job: web, count: 2", "takes no key \"count\""},
             Row{"at: 1s, do: crash, target: node(1), persist: all", "only servers have a disk"},
             Row{"at: 1s, do: crash, target: leader, for: 1s, restart: 1s", "write one"},
             Row{"at: 1s, do: crash, target: leader, for: 1s", nullptr},
             Row{"at: 1s, do: loss", "needs the key \"p\""},
             Row{"at: 1s, do: delay", "needs the key \"delay\""},
             Row{"at: 1s, do: scale-job, job: web", "needs the key \"count\""},
             Row{"at: 1s, do: upgrade, target: leader",
                 "upgrade needs a version: release: 0.2.0, level: 3"},
         }) {
        expect(row, read_step(row.text));
    }
}

TEST(TimelineReader, a_target_that_cannot_act_or_is_not_there_is_refused) {
    for (const Row& row : {
             Row{"at: 1s, do: lose, target: server(1)", "5:40: lose acts on nodes, and server(1)"},
             Row{"at: 1s, do: wipe, target: node(1)", "wipe acts on servers, and node(1)"},
             Row{"at: 1s, do: finalize, target: nodes", "finalize acts on servers"},
             Row{"at: 1s, do: crash, target: [node(3), leader]", nullptr},
             Row{"at: 1s, do: crash, target: node(4)", "there is no node 4"},
             Row{"at: 1s, do: crash, target: server(4)", "the cluster has 3 servers"},
             Row{"at: 1s, do: crash, target: follower(3)", "the cluster has 2 followers"},
             Row{"at: 1s, do: crash, target: node(pool=gpu; 1)", nullptr},
             Row{"at: 1s, do: crash, target: node(pool=cpu; 1)", "the pool \"cpu\" has no nodes"},
             Row{"at: 1s, do: lose, target: 'holder(alloc=wbe[0])'", "did you mean \"web\"?"},
             Row{"at: 1s, do: partition, from: leader, to: server(5)", "there is no server 5"},
         }) {
        expect(row, read_step(row.text));
    }
}

TEST(TimelineReader, a_condition_with_an_unknown_name_is_refused) {
    for (const Row& row : {
             Row{"mark(raft.snapshot.snet)", "did you mean \"raft.snapshot.sent\"?"},
             Row{"mark(job.scaled.refused) && count(server.crashed) > 1", nullptr},
             Row{"mark(server.crashed.refused)", "there is no mark"},
             Row{"mark(step.cut)", "there is no mark \"step.cut\" in this run"},
             Row{"mark(swarm.crash)", "there is no mark \"swarm.crash\" in this run"},
             Row{"alloc.running(wbe) == 1", "no job under load has the id \"wbe\""},
             Row{"job.exists(tick/periodic-1)", nullptr},
             Row{"job.exists(web/periodic-1)", "no job under load"},
             Row{"server.up(4)", "there is no server 4: the cluster has 3 servers"},
             Row{"server.up(leader)", "write the number of a server"},
             Row{"node.drained(3)", nullptr},
             Row{"node.drained(0)", "starting at 1"},
         }) {
        expect(row, read_condition(row.text));
    }
    expect({"when", "5:20: there is no mark \"step.b\""},
           read_step("when: mark(step.b), do: heal, id: a"));
    EXPECT_TRUE(read_step("at: 1s, do: heal, id: a}, {when: mark(step.a), do: heal"));
}

TEST(TimelineReader, a_step_or_job_after_the_chaos_phase_is_refused) {
    expect({"a step",
            "5:13: step \"late\" would never happen: the phase chaos ends after 60s; "
            "write phases: [{name: chaos, for: 61s}]"},
           read_step("id: late, at: 60500ms, do: heal"));
    const std::string start = "format: sim/1\nname: x\n";
    const auto job = read_scenario(start + "load: [{job: {id: a, at: 2m}}]\n", "job.yaml");
    ASSERT_FALSE(job);
    EXPECT_TRUE(job.error().message.starts_with("job.yaml:3:14: job \"a\" would never happen"));
    const auto twice =
        read_scenario(start + "load: [{job: {id: a}}, {job: {id: a}}]\n", "job.yaml");
    ASSERT_FALSE(twice);
    EXPECT_TRUE(
        twice.error().message.starts_with("job.yaml:3:30: two jobs under load have the id \"a\""));
}

TEST(TimelineReader, an_operator_that_the_check_does_not_support_is_refused) {
    expect({"a premise", "\"->\" is for check.always only"},
           read_condition("leader -> servers.up"));
    expect({"a time", "check.sometimes does not support \"within\""},
           read_condition("leader within 5s"));
}

TEST(JobCheck, reports_an_invalid_job_with_its_position) {
    const auto scenario = read_scenario(
        "format: sim/1\nname: x\nload: [{job: {id: good}}, {job: {id: bad, mem: 1MiB}}]\n",
        "job.yaml");
    ASSERT_TRUE(scenario) << scenario.error().message;
    const auto sound = check_jobs(*scenario);
    ASSERT_FALSE(sound);
    EXPECT_TRUE(sound.error().message.starts_with("job.yaml:3:33: load.job \"bad\" would be"))
        << sound.error().message;
    EXPECT_TRUE(sound.error().message.contains("memory")) << sound.error().message;
}

TEST(TimelineReader, an_expected_failure_of_an_unknown_check_is_refused) {
    const auto read = [](const std::string& expected) {
        return read_scenario(head + "expect: " + expected + "\n", "step.yaml");
    };
    EXPECT_TRUE(read("fail(class=safety; check=capacity)"));
    expect({"misspelt", "did you mean \"capacity\"?"}, read("fail(class=safety; check=capcity)"));
    expect({"of another class", "no check of the class liveness is called \"capacity\""},
           read("fail(class=liveness; check=capacity)"));
}

void expect_to_hold(const std::string& timeline, const std::string& condition) {
    const auto scenario =
        read_scenario(head + "timeline:\n" + timeline + "phases: [{name: chaos, for: 40s}]\n" +
                          "check: {always: ['" + condition + "']}\n",
                      "dead.yaml");
    ASSERT_TRUE(scenario) << scenario.error().message;
    const RunReport report = run(*scenario, 1, nullptr);
    EXPECT_EQ(report.verdict, Class::pass) << timeline << report.message;
}

TEST(Dead, machines_stay_down_for_the_configured_time) {
    const std::string dead = "mark(step.dead) && !mark(step.end) -> !server.up(3)";
    const std::string end = "  - {id: end, at: 29s, do: heal}\n";
    const std::string crash =
        "  - {id: dead, at: 5s, do: crash, target: server(3), restart: 25s}\n";
    expect_to_hold(crash + end + "  - {at: 6s, do: upgrade, target: server(all), level: 4}\n",
                   dead);
    expect_to_hold(crash + end + "  - {at: 6s, do: crash, target: server(3), restart: 1s}\n", dead);
    expect_to_hold(crash + end + "  - {at: 6s, do: move, target: server(3), restart: 1s}\n", dead);
    expect_to_hold("  - {id: dead, at: 5s, do: crash, target: server(3)}\n" + end +
                       "  - {at: 6s, do: upgrade, target: server(3), level: 4}\n",
                   dead);
    expect_to_hold("  - {id: dead, at: 5s, do: lose, target: node(1), restart: 25s}\n" + end +
                       "  - {at: 6s, do: crash, target: node(1), restart: 1s}\n",
                   "mark(step.dead) && !mark(step.end) -> nodes.up == 2");
}

TEST(Dead, a_step_that_restarts_a_machine_brings_it_back) {
    expect_to_hold(
        "  - {id: dead, at: 5s, do: crash, target: server(3)}\n"
        "  - {id: back, at: 10s, do: restart, target: server(3), restart: 1s}\n"
        "  - {id: later, after: back + 2s, do: heal}\n",
        "mark(step.later) -> server.up(3)");
}

}  // namespace
}  // namespace drover::sim
