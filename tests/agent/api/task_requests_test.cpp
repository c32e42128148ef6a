// Tests task restarts, signals and pauses, from the HTTP route down to the driver.
#include "tests/agent/api/dev_agent.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

const char* const job = R"({"Job":{"ID":"wishes","Type":"batch","TaskGroups":[{"Name":"g",
"RestartPolicy":{"Attempts":0,"Mode":"fail"},"Tasks":[
{"Name":"web","Driver":"mock_driver","Config":{"run_for":"1h","kill_after":"300ms"}},
{"Name":"log","Driver":"mock_driver","Config":{"run_for":"1h"}}]}]}})";

class TaskRequests : public testing::Test {
protected:
    void SetUp() override {
        ASSERT_TRUE(has_seen("web", "Started", 0) && has_seen("log", "Started", 0));
    }

    io::HttpResponse ask(const std::string& what, const std::string& body) {
        return agent_.send("PUT", "/v1/client/allocation/" + id_ + "/" + what, body);
    }
    // Waits until the task is running, has this event and has restarted `restarts` times.
    bool has_seen(const std::string& task, const std::string& event, int restarts) {
        return agent_.await("/v1/allocation/" + id_, [&](const JsonValue& allocation) {
            const JsonValue* const state = allocation.find("TaskStates")->find(task);
            if (state == nullptr || text_at(*state, "State") != "running") return false;
            bool seen = false;
            for (const auto& one : *state->find("Events")->array())
                seen = seen || text_at(one, "Type") == event;
            return seen && *state->find("Restarts")->integer() == restarts;
        });
    }

    DevAgent agent_;  // one for each test, because the tests count restarts
    const std::string id_ = agent_.run_allocation(job);
};

TEST_F(TaskRequests, a_signal_arrives_and_is_an_event) {
    const auto response = ask("signal", R"({"Task":"web","Signal":"SIGHUP"})");
    EXPECT_EQ(response.status, 200U) << response.body;
    EXPECT_TRUE(has_seen("web", "Signaling", 0));
}

TEST_F(TaskRequests, tasks_restart_though_their_policy_allows_none) {
    const auto one = ask("restart", R"({"TaskName":"log"})");
    EXPECT_EQ(one.status, 200U) << one.body;
    EXPECT_TRUE(has_seen("log", "Restart Signaled", 1));
    EXPECT_EQ(ask("restart", "").status, 200U);
    EXPECT_TRUE(has_seen("log", "Restart Signaled", 2));
    EXPECT_TRUE(has_seen("web", "Restart Signaled", 1));
}

TEST_F(TaskRequests, a_paused_task_stays_pending_until_it_is_resumed) {
    const std::string path = "/v1/client/allocation/" + id_ + "/pause";
    const auto schedule_state_of = [&](const std::string& task) {
        return text_at(agent_.get(path + "?task=" + task), "ScheduleState");
    };
    const auto reaches_state = [&](const std::string& wanted) {
        return agent_.await("/v1/allocation/" + id_, [&](const JsonValue& allocation) {
            return text_at(*allocation.find("TaskStates")->find("web"), "State") == wanted;
        });
    };
    EXPECT_EQ(schedule_state_of("web"), "");
    auto response = ask("pause", R"({"Task":"web","ScheduleState":"pause"})");
    EXPECT_EQ(response.status, 200U) << response.body;
    EXPECT_EQ(schedule_state_of("web"), "force_pause") << "told at once";
    EXPECT_EQ(schedule_state_of("log"), "") << "the other task is not meant";
    EXPECT_TRUE(reaches_state("pending"));
    response = agent_.send("POST", path, R"({"Task":"web","ScheduleState":"run"})");
    EXPECT_EQ(response.status, 200U) << response.body;
    EXPECT_EQ(schedule_state_of("web"), "force_run");
    EXPECT_TRUE(reaches_state("running"));
    EXPECT_EQ(ask("pause", R"({"ScheduleState":"scheduled"})").status, 200U);
    EXPECT_EQ(schedule_state_of("web"), "");
    const auto unnamed = agent_.send("GET", path);
    EXPECT_EQ(unnamed.status, 400U);
    EXPECT_TRUE(unnamed.body.contains("task must be set to one of the tasks: log, web"))
        << unnamed.body;
}

TEST_F(TaskRequests, a_task_that_is_resumed_while_it_stops_runs_again) {
    EXPECT_EQ(ask("pause", R"({"Task":"web","ScheduleState":"pause"})").status, 200U);
    EXPECT_EQ(ask("pause", R"({"Task":"web","ScheduleState":"run"})").status, 200U);
    EXPECT_TRUE(agent_.await("/v1/allocation/" + id_, [](const JsonValue& allocation) {
        const JsonValue& state = *allocation.find("TaskStates")->find("web");
        return text_at(state, "State") == "running" &&
               schema::print_json(state).contains("Terminated");
    }));
}

TEST_F(TaskRequests, errors_name_the_problem) {
    struct Row {
        const char* what;
        const char* body;
        unsigned status;
        const char* told;
    };
    const Row rows[]{
        {"restart", R"({"TaskName":"db"})", 404, "its tasks are: log, web"},
        {"restart", R"({"TaskName":"web","AllTasks":true})", 400, "exclude each other"},
        {"restart", R"({"AllTasks":"yes"})", 400, "AllTasks"},
        {"restart", "[]", 400, "JSON object"},
        {"signal", "", 400, "body is empty"},
        {"signal", R"({"Task":"web"})", 400, "Signal must be set"},
        {"signal", R"({"Task":"db","Signal":"SIGHUP"})", 404, "no task \"db\""},
        {"signal", R"({"Signal":"SIGNONSENSE"})", 400, "SIGNONSENSE"},
        {"pause", "", 400, "body is empty"},
        {"pause", R"({"Task":"web"})", 400, "Not a valid task schedule state"},
        {"pause", R"({"Task":"web","ScheduleState":"stop"})", 400, "write pause, run or scheduled"},
        {"pause", R"({"Task":"db","ScheduleState":"run"})", 404, "no task \"db\""},
    };
    for (const Row& row : rows) {
        const auto response = ask(row.what, row.body);
        EXPECT_EQ(response.status, row.status) << row.what << row.body << response.body;
        EXPECT_TRUE(response.body.contains(row.told)) << response.body;
    }
    EXPECT_EQ(agent_.send("GET", "/v1/client/allocation/" + id_ + "/signal").status, 405U);
    const std::string unknown = "/v1/client/allocation/0191e9b4-3df9-7000-8000-000000000000/";
    EXPECT_EQ(agent_.send("PUT", unknown + "restart").status, 404U);
}

}  // namespace
}  // namespace drover::agent
