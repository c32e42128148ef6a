// Tests what happens to a running task when its templates change.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

void change(ScriptedHost& host, Duration splay, bool restart, std::vector<std::string> signals) {
    const TaskKey key{id_of(1), "web", host.last<StartTask>().key.attempt};
    host.happened.emplace_back(TaskFilesChanged{key, splay, restart, std::move(signals)});
}

TEST(ChangedFiles, many_changes_within_the_splay_are_one_restart) {
    ScriptedHost host;
    host.place_and_run(1, {});
    for (int i = 0; i < 5; ++i) {
        change(host, seconds{5}, true, {});
        host.advance(std::chrono::milliseconds{1});
    }
    host.advance(seconds{10});
    EXPECT_EQ(host.count<StartTask>(), 2);
    EXPECT_TRUE(host.runs(1, "web"));
    EXPECT_EQ(host.task_state(1, "web").restarts(), 1U);
}

TEST(ChangedFiles, a_restart_makes_signals_needless) {
    ScriptedHost host;
    host.place_and_run(1, {});
    change(host, seconds{5}, false, {"SIGHUP"});
    change(host, seconds{5}, true, {});
    host.advance(seconds{10});
    EXPECT_EQ(host.count<SignalTasks>(), 0);
    EXPECT_EQ(host.count<StartTask>(), 2);
}

TEST(ChangedFiles, each_signal_is_sent_once) {
    ScriptedHost host;
    host.place_and_run(1, {});
    change(host, seconds{5}, false, {"SIGHUP"});
    change(host, seconds{5}, false, {"SIGHUP", "SIGUSR1"});
    host.advance(seconds{10});
    EXPECT_EQ(host.count<SignalTasks>(), 2);
    EXPECT_EQ(host.count<StartTask>(), 1);
}

ScriptPtr reload_script(bool fail_on_error) {
    auto script = std::make_shared<schema::ChangeScript>();
    script->set_command("reload");
    script->set_fail_on_error(fail_on_error);
    return script;
}

TEST(ChangedFiles, a_script_waits_for_the_splay_and_runs_once) {
    ScriptedHost host;
    host.place_and_run(1, {});
    const TaskKey key = host.last<StartTask>().key;
    for (int i = 0; i < 2; ++i)
        host.happened.emplace_back(
            TaskFilesChanged{key, minutes{5}, false, {}, {reload_script(false)}});
    host.advance(std::chrono::milliseconds{10});
    EXPECT_EQ(host.count<RunScripts>(), 0);
    host.advance(minutes{5});
    ASSERT_EQ(host.count<RunScripts>(), 1);
    EXPECT_EQ(host.last<RunScripts>().scripts.size(), 1U);
}

TEST(ChangedFiles, a_failed_script_is_reported_and_fails_its_task_only_with_fail_on_error) {
    ScriptedHost host;
    host.place_and_run(1, {});
    const TaskKey key = host.last<StartTask>().key;
    host.happened.emplace_back(ScriptEnded{key, reload_script(false), "it ended with exit code 3"});
    host.advance(seconds{2});
    EXPECT_TRUE(host.runs(1, "web"));
    const schema::TaskState state = host.task_state(1, "web");
    EXPECT_EQ(state.events().rbegin()->display_message(),
              "change_script reload failed: it ended with exit code 3");
    host.happened.emplace_back(ScriptEnded{key, reload_script(true), "it ended with exit code 3"});
    host.advance(minutes{1});
    EXPECT_EQ(host.task_state(1, "web").state(), "dead");
    EXPECT_TRUE(host.task_state(1, "web").failed());
    EXPECT_EQ(host.count<StartTask>(), 1);
}

TEST(ChangedFiles, a_task_that_a_script_has_failed_stays_failed_when_its_agent_restarts) {
    ScriptedHost host;
    JobSpec spec;
    spec.tasks.front().shutdown_delay = minutes{5};
    host.place_and_run(1, spec);
    host.happened.emplace_back(ScriptEnded{host.last<StartTask>().key, reload_script(true), "no"});
    host.advance(seconds{1});
    ASSERT_TRUE(host.runs(1, "web"));
    host.restart_agent();
    host.advance(minutes{10});
    EXPECT_FALSE(host.runs(1, "web"));
    EXPECT_TRUE(host.task_state(1, "web").failed());
}

TEST(ChangedFiles, an_agent_that_dies_within_the_splay_restarts_the_task_afterwards) {
    ScriptedHost host;
    host.place_and_run(1, {});
    change(host, minutes{5}, true, {});
    host.advance(std::chrono::milliseconds{10});
    ASSERT_EQ(host.count<StartTask>(), 1);
    host.restart_agent();
    host.advance(seconds{20});
    EXPECT_EQ(host.count<StartTask>(), 2);
    EXPECT_TRUE(host.runs(1, "web"));
}

TEST(ChangedFiles, a_task_that_ends_meanwhile_is_not_restarted_twice) {
    ScriptedHost host;
    host.place_and_run(1, {});
    change(host, seconds{5}, true, {});
    host.advance(std::chrono::milliseconds{1});
    host.exit(1, "web", {.exit_code = 1});
    host.advance(minutes{1});
    EXPECT_EQ(host.count<StartTask>(), 2);
}

}  // namespace
}  // namespace drover::client
