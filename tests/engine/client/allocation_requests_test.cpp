// Tests operator requests to restart or signal a running task.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

using Types = std::vector<std::string>;

void ask_restart(ScriptedHost& host, const std::string& task, bool all = false) {
    host.happened.emplace_back(RestartAsked{AskId{7}, id_of(1), task, all});
    host.advance(seconds{1});
}
std::string refusal(const ScriptedHost& host) {
    EXPECT_EQ(host.last<Answer>().ask, AskId{7});
    const auto& refused = host.last<Answer>().refusal;
    return refused ? refused->message : "";
}
bool has(const std::string& text, const std::string& part) { return text.contains(part); }

TEST(AllocationRequests, a_manual_restart_does_not_count_against_the_restart_policy) {
    JobSpec spec;
    spec.attempts = 0;
    ScriptedHost host;
    host.place_and_run(1, spec);
    for (unsigned round = 1; round <= 3; ++round) {
        ask_restart(host, "web");
        EXPECT_EQ(refusal(host), "");
        EXPECT_TRUE(host.runs(1, "web"));
        EXPECT_EQ(host.count<StartTask>(), static_cast<int>(round) + 1);
        EXPECT_EQ(host.task_state(1, "web").restarts(), round);
    }
    const Types types = host.event_types(1, "web");
    const Types latest{"Restart Signaled", "Killing", "Terminated", "Restarting", "Started"};
    EXPECT_TRUE(std::equal(latest.rbegin(), latest.rend(), types.rbegin()));
    host.exit(1, "web", {.exit_code = 1});
    host.advance(seconds{1});
    EXPECT_EQ(host.reported(1), "failed") << "a failure of its own is judged by the policy";
}

TEST(AllocationRequests, a_task_that_waits_to_start_again_starts_at_once) {
    JobSpec spec;
    spec.delay = minutes{5};
    ScriptedHost host;
    host.place_and_run(1, spec);
    host.exit(1, "web", {.exit_code = 1});
    host.advance(seconds{1});
    EXPECT_FALSE(host.runs(1, "web"));
    ask_restart(host, "web");
    EXPECT_TRUE(host.runs(1, "web"));
}

TEST(AllocationRequests, an_agent_that_dies_during_a_restart_finishes_it) {
    JobSpec spec;
    spec.attempts = 0;
    for (const bool ends_meanwhile : {false, true}) {
        ScriptedHost host;
        host.place_and_run(1, spec);
        host.stops_at_once = false;
        ask_restart(host, "web");
        ASSERT_EQ(host.count<StopTask>(), 1);
        if (ends_meanwhile) host.exit(1, "web", {.exit_code = 130, .signal = 2});
        host.stops_at_once = true;
        host.restart_agent();
        host.advance(seconds{20});
        EXPECT_TRUE(host.runs(1, "web")) << ends_meanwhile;
        EXPECT_EQ(host.count<StartTask>(), 2);
        host.restart_agent();
        host.advance(seconds{20});
        EXPECT_EQ(host.count<StartTask>(), 2) << "and once is enough";
    }
}

TEST(AllocationRequests, a_stop_outranks_a_restart) {
    ScriptedHost host;
    host.place_and_run(1, {});
    host.stops_at_once = false;
    ask_restart(host, "web");
    host.want_stopped(1);
    host.publish();
    host.advance(seconds{1});
    host.exit(1, "web", {.exit_code = 130, .signal = 2});
    host.advance(seconds{5});
    EXPECT_EQ(host.reported(1), "complete");
    EXPECT_EQ(host.count<StartTask>(), 1);
    ask_restart(host, "web");
    EXPECT_TRUE(has(refusal(host), "is not running")) << refusal(host);
}

JobSpec with_preparation() {
    JobSpec spec;
    spec.tasks = {{.name = "prepare", .hook = "prestart"}, {.name = "web"}, {.name = "log"}};
    return spec;
}

TEST(AllocationRequests, a_restart_of_running_tasks_skips_ended_tasks) {
    ScriptedHost host;
    host.place_and_run(1, with_preparation());
    host.exit(1, "prepare");
    host.advance(seconds{1});
    ASSERT_TRUE(host.runs(1, "web") && host.runs(1, "log"));
    ask_restart(host, "");
    EXPECT_EQ(host.count<StartTask>(), 5);
    EXPECT_EQ(host.task_state(1, "prepare").state(), "dead");
    ask_restart(host, "prepare");
    EXPECT_TRUE(has(refusal(host), "-all-tasks")) << refusal(host);
    ask_restart(host, "db");
    EXPECT_TRUE(has(refusal(host), "its tasks are: log, prepare, web")) << refusal(host);
}

TEST(AllocationRequests, a_restart_of_all_tasks_begins_with_prestart_tasks) {
    ScriptedHost host;
    host.place_and_run(1, with_preparation());
    host.exit(1, "prepare");
    host.advance(seconds{1});
    host.stops_at_once = false;
    ask_restart(host, "", true);
    EXPECT_EQ(refusal(host), "");
    host.exit(1, "web", {.exit_code = 130, .signal = 2});
    host.advance(seconds{1});
    EXPECT_FALSE(host.runs(1, "prepare")) << "another one still runs";
    host.exit(1, "log", {.exit_code = 130, .signal = 2});
    host.advance(seconds{1});
    EXPECT_TRUE(host.runs(1, "prepare"));
    EXPECT_FALSE(host.runs(1, "web") || host.runs(1, "log"));
    host.exit(1, "prepare");
    host.advance(seconds{1});
    EXPECT_TRUE(host.runs(1, "web") && host.runs(1, "log"));
    EXPECT_EQ(host.reported(1), "running");
}

TEST(AllocationRequests, a_signal_reaches_running_tasks_and_records_an_event) {
    ScriptedHost host;
    host.place_and_run(1, with_preparation());
    host.exit(1, "prepare");
    host.advance(seconds{1});
    const auto ask = [&](const std::string& task) {
        host.happened.emplace_back(SignalAsked{AskId{7}, id_of(1), task, "SIGHUP"});
        host.advance(seconds{1});
    };
    ask("web");
    ASSERT_EQ(host.last<SignalTasks>().tasks.size(), 1U);
    EXPECT_EQ(host.last<SignalTasks>().tasks.front().first.task, "web");
    EXPECT_EQ(host.last<SignalTasks>().signal, "SIGHUP");
    EXPECT_EQ(host.event_types(1, "web").back(), "Signaling");
    EXPECT_EQ(host.event_types(1, "log").back(), "Started");
    ask("");
    EXPECT_EQ(host.last<SignalTasks>().tasks.size(), 2U);
    ask("prepare");
    EXPECT_TRUE(has(refusal(host), "\"prepare\" is not running"));
    host.happened.emplace_back(SignalAsked{AskId{7}, id_of(2), "", "SIGHUP"});
    host.advance(seconds{1});
    EXPECT_TRUE(has(refusal(host), "does not run allocation"));
}

}  // namespace
}  // namespace drover::client
